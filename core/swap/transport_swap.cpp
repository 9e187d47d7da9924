#include "swap/transport_swap.hpp"

#include <algorithm>
#include <utility>

#include "base/siphash.hpp"
#include "cluster/codec/command_codec.hpp"

namespace clusterkit {

namespace {

using namespace std::chrono_literals;

// The old transport still receives for this long, from nodes that have not applied the switch yet.
constexpr Duration kOldTransportLinger = 2s;
// A node follows the members that have switched after it has reached no leader for this long.
constexpr Duration kLeaderlessTimeout = 2s;
// After this long, it no longer waits for another member to switch first.
constexpr Duration kBrokenTransportTimeout = 10s;
constexpr Duration kSightingLifetime = 10s, kSwitchTimeout = 5s;
// The leader accepts a pause after it has been unable to propose the switch for this long.
constexpr Duration kBlockedTimeout = 5s;
constexpr Duration kPortTestInterval = 2s;
// This holds the largest log entry that a consensus can be configured for.
constexpr std::uint64_t kSufficientMessageBytes = (33u << 20) - 1;

Peer addressOfMember(const SwapMember& member) { return {member.member, member.endpoint, member.key}; }

}  // namespace

TransportSwap::TransportSwap(SwapParts parts, LeaderGate& gate, std::string plugin,
                             const TransportAddress& address, Hooks hooks)
    : parts_(parts),
      gate_(gate),
      hooks_(std::move(hooks)),
      former_(parts.stack.transport().instance().name().id),
      plugin_(std::move(plugin)),
      self_{parts.coordinator.self(), parts.coordinator.boot(), address.endpoint, address.publicKey},
      unfit_(whyUnfit()),
      problem_(whyNoSwitch(parts.coordinator)),
      reachedLeaderAt_(parts.loop.now()) {
  parts_.coordinator.addObserver(*this);
  PeerLink& link = parts_.coordinator.peers();
  link.on<TransportOffer>([this](MemberId from, const TransportOffer& offer) { onOffer(from, offer); });
  link.on<TransportPeers>([this](MemberId from, const TransportPeers& peers) {
    if (peers.plugin != plugin_) return;
    if (peers.members.empty() && parts_.coordinator.leading()) return orderSwitch();
    if (from != parts_.coordinator.membership()->leader) return;
    if (!peers.members.empty())
      peers_ = peers;
    else if (unfit_.empty())
      ordered_.startAfter(kSwapReportInterval);
  });
  tick_.startAfter({});
}

void TransportSwap::stop() {
  stage_ = Stage::Finished;
  tick_.cancel();
  linger_.cancel();
  ordered_.cancel();
}

bool TransportSwap::hasNewAddress(const NodeSpec& spec) const {
  return spec.transportAddress == self_.endpoint && spec.transportKey == self_.key;
}

std::string TransportSwap::whyUnfit() const {
  const NodeSpec present = hooks_.self();
  if (!present.transportKey.empty() && self_.key.empty())
    return "the new transport would not authenticate the nodes: set cluster.secret_file";
  if (hasNewAddress(present)) return "both transports advertise " + self_.endpoint;
  const TransportPort& port = parts_.stack.transport();
  if (port.standbyMaxMessage() < std::min(port.maxMessage(), kSufficientMessageBytes))
    return "the new transport takes only messages of " + std::to_string(port.standbyMaxMessage() + 1) +
           " bytes: raise its max_message, or lower that of the old one";
  return {};
}

void TransportSwap::tick() {
  tick_.startAfter(kSwapReportInterval);
  if (stage_ == Stage::Recording) return record();
  if (stage_ != Stage::Preparing) return;
  for (const auto& node : parts_.coordinator.current().nodes)
    if (parts_.stack.transport().isUp(node.value->spec.member)) met_.insert(node.value->spec.member);
  const MemberId leader = parts_.coordinator.membership()->leader;
  if (leader == self_.member || parts_.stack.transport().isUp(leader)) reachedLeaderAt_ = parts_.loop.now();
  std::string problem = unfit_.empty() ? whyNoSwitch(parts_.coordinator) : unfit_;
  if (leader != self_.member) blockedTicks_ = 0;
  if (problem.empty()) {
    problem = connect();
    const TransportOffer offer{plugin_, self_, peers_.version, problem.empty()};
    if (leader == self_.member) {
      onOffer(leader, offer);
      lead();
    } else if (leader) {
      (void)parts_.coordinator.peers().send(leader, Lane::Control, offer,
                                            parts_.loop.now() + kSwapReportLifetime);
    }
  }
  if (problem == problem_) return;
  problem_ = std::move(problem);
  if (!problem_.empty())
    parts_.log.info("plugin_change_waits", {{"kind", "transport"}, {"reason", problem_}});
  hooks_.changed();
}

// Connects the leader and the voters to all nodes. Returns what is not connected yet, or an empty text.
std::string TransportSwap::connect() {
  const auto membership = parts_.coordinator.membership();
  std::set<MemberId> hubs{membership->leader}, needed;
  for (const MemberId voter : membership->all(MemberKind::Voter)) hubs.insert(voter);
  std::vector<Peer> peers;
  for (const SwapMember& member : peers_.members) {
    // A peer without a key could be anybody.
    if (self_.key.empty() || !member.key.empty()) peers.push_back(addressOfMember(member));
    if (member.member != self_.member && member.boot != 0 &&
        (hubs.contains(self_.member) || hubs.contains(member.member)))
      needed.insert(member.member);
  }
  TransportPort& port = parts_.stack.transport();
  port.setStandbyPeers(peers, needed);
  std::vector<const SwapMember*> down;
  for (const SwapMember& member : peers_.members)
    if (needed.contains(member.member) && port.whyStandbyIsDown(member.member)) down.push_back(&member);
  testSecondPorts(down);
  if (down.empty()) return {};
  const SwapMember& first = *down.front();
  const std::string why = port.whyStandbyIsDown(first.member).value_or("");
  return "it does not reach " + std::string(parts_.coordinator.current().nodeIdOf(first.member)) + " at " +
         first.endpoint + (why.empty() ? "" : ": " + why);
}

void TransportSwap::onOffer(MemberId from, const TransportOffer& offer) {
  if (stage_ != Stage::Preparing || !parts_.coordinator.leading() || offer.plugin != plugin_ ||
      offer.self.member != from)
    return;
  offers_[from] = {offer, parts_.loop.now() + kSwapReportLifetime};
  if (from != self_.member && offer.version != peers_.version)
    (void)parts_.coordinator.peers().send(from, Lane::Log, peers_, parts_.loop.now() + kSwapReportLifetime);
}

void TransportSwap::lead() {
  const ClusterState& state = parts_.coordinator.current();
  const MonotonicTime now = parts_.loop.now();
  std::erase_if(offers_, [&](const auto& entry) {
    const NodeRecord* node = state.findNode(entry.first);
    const std::uint64_t boot = entry.second.offer.self.boot;
    if (boot == 0 && (now > entry.second.validUntil || parts_.stack.transport().isUp(entry.first)))
      return true;
    return node == nullptr || (boot != 0 && boot != node->spec.boot);
  });
  peers_ = {plugin_, 0, {}};
  for (const auto& [member, received] : offers_) peers_.members.push_back(received.offer.self);
  peers_.version = sipHash(state.facts->seed, fields::encode(peers_));
  const bool allConnected = std::all_of(offers_.begin(), offers_.end(), [&](const auto& entry) {
    const TransportOffer& offer = entry.second.offer;
    return offer.self.boot == 0 ||
           (offer.connected && offer.version == peers_.version && now <= entry.second.validUntil);
  });
  if (busy_ || ordered_.pending()) return;
  if (!allConnected || offers_.size() != state.nodes.size()) return considerPause(allConnected);
  busy_ = true;
  parts_.coordinator.propose(SwitchTransport{peers_.members}, {}, now + kSwitchTimeout,
                             lifetime_.guard([this](const WriteResult&) { busy_ = false; }), Route::HereOnly);
}

// A node that has run since this one started is probably restarting, and is waited for.
bool TransportSwap::allRunningNodesOffer(Duration slack) const {
  for (const auto& node : parts_.coordinator.current().nodes) {
    const MemberId member = node.value->spec.member;
    const auto found = offers_.find(member);
    if (found == offers_.end() ? isLive(node.value->status) || met_.contains(member)
                               : parts_.loop.now() > found->second.validUntil + slack)
      return false;
  }
  return true;
}

void TransportSwap::considerPause(bool allConnected) {
  blockedTicks_ = hooks_.mayPause && allRunningNodesOffer(kLeaderlessTimeout) ? blockedTicks_ + 1 : 0;
  if (allConnected) orderSwitch();
}

// A transport that fails at an open port has wrong options, and would fail at its own port, too. A test
// occupies a worker, so the members take turns.
void TransportSwap::testSecondPorts(const std::vector<const SwapMember*>& down) {
  constexpr auto kTicksPerTest = static_cast<unsigned>(kPortTestInterval / kSwapReportInterval);
  // A pause opens no port that the operator has chosen.
  if (!hooks_.mayPause || !hooks_.takeOwnPort || down.empty() || ++disconnectedTicks_ % kTicksPerTest != 0)
    return;
  const SwapMember& member = *down[disconnectedTicks_ / kTicksPerTest % down.size()];
  if (const NodeRecord* node = parts_.coordinator.current().findNode(member.member))
    hooks_.testSecondPort(node->spec.transportAddress, member.endpoint,
                          lifetime_.guard([this, member] { reportClosedPort(member); }));
}

// A follower asks for the order by sending the same message to the leader.
void TransportSwap::reportClosedPort(const SwapMember& member) {
  // The port is also closed if the member has just restarted without the new transport. Its offer expires
  // before the next test.
  if (std::exchange(closedAtBoot_[member.member], member.boot) != member.boot) return;
  const MemberId leader = parts_.coordinator.membership()->leader;
  if (leader == self_.member) return orderSwitch();
  if (leader && stage_ == Stage::Preparing)
    (void)parts_.coordinator.peers().send(leader, Lane::Control, TransportPeers{plugin_, 0, {}},
                                          parts_.loop.now() + kSwapReportLifetime);
}

// The order is an empty list of peers. A node that misses it follows the others; see sawSwitched().
void TransportSwap::orderSwitch() {
  if (stage_ != Stage::Preparing || !parts_.coordinator.leading() || !allRunningNodesOffer({})) return;
  if (busy_ || blockedTicks_ * kSwapReportInterval < kBlockedTimeout) return;
  blockedTicks_ = 0;
  for (const SwapMember& member : peers_.members)
    if (member.member != self_.member)
      (void)parts_.coordinator.peers().send(member.member, Lane::Control, TransportPeers{plugin_, 0, {}},
                                            parts_.loop.now() + kSwapReportLifetime);
  ordered_.startAfter(kSwapReportInterval);
}

// The state shows the switch even if it came with a snapshot. A record of an earlier run may be from the
// replay of an earlier switch.
void TransportSwap::onState(const ClusterState& state, Events) {
  if (stage_ != Stage::Preparing || !unfit_.empty()) return;
  const NodeRecord* own = state.findNode(self_.member);
  if (own == nullptr || own->spec.boot != self_.boot || !hasNewAddress(own->spec)) return;
  std::vector<Peer> addresses;
  for (const auto& node : state.nodes) {
    const NodeSpec& spec = node.value->spec;
    addresses.push_back({spec.member, spec.transportAddress, spec.transportKey});
  }
  // The consensus is on the stack, and the switch calls it.
  parts_.loop.post(lifetime_.guard([this, addresses] { switchTo(addresses); }));
}

void TransportSwap::sawSwitched(const Peer& peer) {
  if (stage_ != Stage::Preparing || (peer.publicKey.empty() && !self_.key.empty())) return;
  const MonotonicTime now = parts_.loop.now();
  offers_[peer.member] = {{plugin_, {peer.member, 0, peer.endpoint, peer.publicKey}},
                          now + kSightingLifetime};
  if (now - reachedLeaderAt_ >= kLeaderlessTimeout) switchWithoutCommand(&peer);
}

void TransportSwap::sawPreparing(MemberId member) {
  const MonotonicTime now = parts_.loop.now();
  // With an engine, its outage explains the lack of a leader.
  if (const auto engine = parts_.stack.consensus().engine(); engine && engine->stopsWrites())
    reachedLeaderAt_ = now;
  unreached_[member] = now + kSightingLifetime;
  std::erase_if(unreached_, [&](const auto& entry) {
    return now > entry.second || parts_.stack.transport().isUp(entry.first);
  });
  if (!unfit_.empty() || now - reachedLeaderAt_ < kBrokenTransportTimeout) return;
  const auto membership = parts_.coordinator.membership();
  const std::vector<MemberId> candidates = membership->mayLead();
  const auto willing = std::ranges::count_if(
      candidates, [this](MemberId one) { return one == self_.member || unreached_.contains(one); });
  // A node that does not vote connects only on demand, so it cannot tell whether the transport works.
  const bool mayLead = std::ranges::find(candidates, self_.member) != candidates.end();
  if (mayLead && 2 * static_cast<std::size_t>(willing) > candidates.size()) switchWithoutCommand();
}

// Nothing has shown that the second port is open, so the node leaves it.
void TransportSwap::switchWithoutCommand(const Peer* seen) {
  if (stage_ != Stage::Preparing) return;
  if (hooks_.takeOwnPort) {
    stage_ = Stage::Moving;
    return hooks_.takeOwnPort(lifetime_.guard([this](const TransportAddress& address) {
      self_.endpoint = address.endpoint;
      self_.key = address.publicKey;
      if (stage_ == Stage::Moving) switched();
    }));
  }
  std::vector<Peer> addresses;
  for (const SwapMember& member : peers_.members) addresses.push_back(addressOfMember(member));
  if (seen != nullptr) addresses.push_back(*seen);
  switchTo(std::move(addresses));
}

void TransportSwap::switchTo(std::vector<Peer> addresses) {
  if (stage_ != Stage::Preparing) return;
  stage_ = Stage::Moving;
  addresses.push_back(addressOfMember(self_));
  parts_.stack.transport().exchange(addresses);
  linger_.startAfter(kOldTransportLinger);
  switched();
}

void TransportSwap::switched() {
  stage_ = Stage::Recording;
  problem_.clear();
  parts_.log.info("transport_changed", {{"from", former_}, {"to", plugin_}, {"endpoint", self_.endpoint}});
  hooks_.switched();
  hooks_.changed();
}

// The consensus keeps addresses of its own, which a restarted node uses first.
void TransportSwap::record() {
  Coordinator& coordinator = parts_.coordinator;
  const NodeRecord* own = coordinator.current().findNode(self_.member);
  if (busy_ || own == nullptr || own->spec.boot != self_.boot) return;
  const auto membership = coordinator.membership();
  const bool consensusKnows = std::ranges::any_of(
      membership->members, [this](const Member& member) { return member.peer == addressOfMember(self_); });
  if (consensusKnows && hasNewAddress(own->spec)) {
    stage_ = Stage::Finished;
    tick_.cancel();
    return hooks_.changed();
  }
  busy_ = true;
  const MonotonicTime deadline = parts_.loop.now() + kSwitchTimeout;
  if (consensusKnows)
    return coordinator.propose(UpdateNode{hooks_.self()}, {}, deadline,
                               lifetime_.guard([this](const WriteResult&) { busy_ = false; }));
  Command command;
  command.origin = {self_.member, 0, 1};
  command.body = RejoinNode{hooks_.self(), {}};
  gate_.ask(AnnounceDuty{encodeCommand(command)}, deadline,
            lifetime_.guard([this](const Result<DutyResult>&) { busy_ = false; }));
}

}  // namespace clusterkit
