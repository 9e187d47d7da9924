#include "swap/transport_swap.hpp"
#include <algorithm>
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
// This holds the largest log entry that a consensus can be configured for.
constexpr std::uint64_t kSufficientMessageBytes = (33u << 20) - 1;

Peer addressOfMember(const SwapMember& member) { return {member.member, member.endpoint, member.key}; }

}  // namespace

TransportSwap::TransportSwap(SwapParts parts, LeaderGate& gate, std::string plugin,
                             const TransportAddress& address, Hooks hooks)
    : parts_(parts),
      gate_(gate),
      hooks_(std::move(hooks)),
      plugin_(std::move(plugin)),
      self_{parts.coordinator.self(), parts.coordinator.boot(), address.endpoint, address.publicKey},
      unfit_(whyUnfit()),
      problem_(whyNoSwitch(parts.coordinator)),
      reachedLeaderAt_(parts.loop.now()) {
  parts_.coordinator.addObserver(*this);
  PeerLink& link = parts_.coordinator.peers();
  link.on<TransportOffer>([this](MemberId from, const TransportOffer& offer) { onOffer(from, offer); });
  link.on<TransportPeers>([this](MemberId from, const TransportPeers& peers) {
    if (from == parts_.coordinator.membership()->leader && peers.plugin == plugin_) peers_ = peers;
  });
  tick_.startAfter({});
}

void TransportSwap::stop() {
  stage_ = Stage::Finished;
  tick_.cancel();
  linger_.cancel();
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
  const MemberId leader = parts_.coordinator.membership()->leader;
  if (leader == self_.member || parts_.stack.transport().isUp(leader)) reachedLeaderAt_ = parts_.loop.now();
  std::string problem = unfit_.empty() ? whyNoSwitch(parts_.coordinator) : unfit_;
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
  for (const SwapMember& member : peers_.members) {
    if (!needed.contains(member.member)) continue;
    if (const auto why = port.whyStandbyIsDown(member.member))
      return "it does not reach " + std::string(parts_.coordinator.current().nodeIdOf(member.member)) +
             " at " + member.endpoint + (why->empty() ? "" : ": " + *why);
  }
  return {};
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
  if (busy_ || !allConnected || offers_.size() != state.nodes.size()) return;
  busy_ = true;
  parts_.coordinator.propose(SwitchTransport{peers_.members}, {}, now + kSwitchTimeout,
                             lifetime_.guard([this](const WriteResult&) { busy_ = false; }), Route::HereOnly);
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
  if (now - reachedLeaderAt_ < kLeaderlessTimeout) return;
  std::vector<Peer> addresses;
  for (const SwapMember& member : peers_.members) addresses.push_back(addressOfMember(member));
  addresses.push_back(peer);
  switchTo(std::move(addresses));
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
  if (mayLead && 2 * static_cast<std::size_t>(willing) > candidates.size()) switchTo({});
}

void TransportSwap::switchTo(std::vector<Peer> addresses) {
  if (stage_ != Stage::Preparing) return;
  stage_ = Stage::Recording;
  problem_.clear();
  TransportPort& port = parts_.stack.transport();
  parts_.log.info("transport_changed",
                  {{"from", port.instance().name().id}, {"to", plugin_}, {"endpoint", self_.endpoint}});
  addresses.push_back(addressOfMember(self_));
  port.exchange(addresses);
  linger_.startAfter(kOldTransportLinger);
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
