#include "host/ports/transport_port.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

#include "host/instance/plugin_call.hpp"
#include "host/ports/transport_inbox.hpp"
#include "host/ports/transport_plugin.hpp"
#include "host/ports/transport_proxy.hpp"

namespace clusterkit {

namespace {
constexpr std::uint8_t coreByte = static_cast<std::uint8_t>(Channel::Core);
}  // namespace

TransportPort::TransportPort(const ck_component& component, const ck_config& config, HostParts parts,
                             HostServices::FatalHandler onFatal)
    : parts_(parts),
      onFatal_(std::move(onFatal)),
      inbox_(std::make_unique<Inbox>(parts_.metrics)),
      plugin_(std::make_unique<Plugin>(*this, component, config)),
      active_(plugin_.get()),
      proxy_(std::make_unique<TransportProxy>(*this)),
      farewell_(parts_.loop, [this] { dropLeavers(); }) {}

TransportPort::~TransportPort() = default;

PluginInstance& TransportPort::instance() { return plugin_->instance; }

bool TransportPort::usable() const { return plugin_->phase == Plugin::Phase::Running && !failed_; }

TransportAddress TransportPort::start(MemberId local) {
  local_ = local;
  TransportAddress address = plugin_->start(local);
  declarePeers();  // those that were named before
  return address;
}

void TransportPort::stop(CallHandler done) {
  stopStandby([this, done = std::move(done)]() mutable {
    // A plugin that is to take over the port of the standby may not have started.
    const bool started =
        plugin_->phase != Plugin::Phase::Created && plugin_->phase != Plugin::Phase::StartFailed;
    if (!started) return parts_.tokens.answerLater(std::move(done), CallOutcome());
    plugin_->stop(std::move(done));
  });
}

Status TransportPort::send(const OutgoingMessage& message) {
  if (!usable()) return Status::Unavailable;
  if (message.to == local_ || !plugin_->declared.contains(message.to)) return Status::NotFound;
  if (message.bytes.size() > maxMessage()) return Status::Invalid;
  const ck_span parts[] = {span(message.bytes), {&coreByte, 1}};
  ck_message out{};
  out.size = sizeof out;
  out.lane = static_cast<std::uint32_t>(message.lane);
  out.to = message.to.value;
  out.expires_at = static_cast<std::uint64_t>(message.expires.time_since_epoch().count());
  out.parts_in = parts;
  out.part_count = std::size(parts);
  std::uint64_t accepted = 0;
  PluginCall call(plugin_->meters.send);
  const ck_status status = plugin_->table->send(plugin_->self, &out, 1, &accepted);
  if (accepted > 0) return Status::Ok;
  return status == CK_OK ? Status::Again : toStatus(status);
}

void TransportPort::onMessage(MessageHandler handler) { onMessage_ = std::move(handler); }
void TransportPort::onPeer(PeerHandler handler) { onPeer_ = std::move(handler); }
bool TransportPort::isUp(MemberId member) const { return plugin_->up.contains(member); }

std::string TransportPort::whyDown(MemberId member) const {
  const auto found = plugin_->whyDown.find(member);
  return found != plugin_->whyDown.end() ? found->second : std::string();
}

std::uint64_t TransportPort::maxMessage() const { return active().maxMessage(); }

Result<ck_peer_stats> TransportPort::stats(MemberId member) const {
  if (!usable()) return Failure{Status::Unavailable, "the transport does not run"};
  ck_peer_stats out{};
  out.size = sizeof out;
  const OnPluginStack onStack(plugin_->host.label(), "stats");
  const ck_status status = plugin_->table->stats(plugin_->self, member.value, &out);
  if (status != CK_OK) return Failure{toStatus(status), "the transport knows no such peer"};
  return out;
}

void TransportPort::addCandidate(Peer peer) {
  DeclaredPeer& known = candidates_[peer.member];
  DeclaredPeer wanted{std::move(peer)};
  if (known == wanted) return;  // whoever hears no leader is told of the same ones again and again
  known = std::move(wanted);
  declarePeers();
}

void TransportPort::listenTo(std::vector<Peer> members) {
  for (Peer& peer : members) candidates_[peer.member] = {std::move(peer), true};
  declarePeers();
}

void TransportPort::removeCandidate(MemberId member) {
  if (candidates_.erase(member) > 0) declarePeers();
}

void TransportPort::setMembers(std::span<const Member> members) {
  const MonotonicTime until = parts_.loop.now() + kFarewell;
  for (auto& [member, peer] : std::exchange(members_, {}))
    leavers_.insert_or_assign(member, Leaver{std::move(peer), until});
  learners_.clear();
  for (const Member& member : members) {
    if (member.kind == MemberKind::Learner) learners_.insert(member.peer.member);
    // A snapshot or an old entry may name the key that it had before: then what was told last counts on.
    const auto candidate = candidates_.find(member.peer.member);
    const auto before = leavers_.find(member.peer.member);
    const bool news = before != leavers_.end() && before->second.peer != member.peer;
    if (candidate != candidates_.end() && (news || candidate->second.peer == member.peer))
      candidates_.erase(candidate);
    members_.insert_or_assign(member.peer.member, member.peer);
    leavers_.erase(member.peer.member);
  }
  declarePeers();
  if (!leavers_.empty() && !farewell_.pending()) farewell_.startAt(until);
}

void TransportPort::dropLeavers() {
  const MonotonicTime now = parts_.loop.now();
  std::erase_if(leavers_, [&](const auto& entry) { return now >= entry.second.until; });
  declarePeers();
  if (leavers_.empty()) return;
  const auto next = std::min_element(leavers_.begin(), leavers_.end(), [](const auto& a, const auto& b) {
    return a.second.until < b.second.until;
  });
  farewell_.startAt(next->second.until);
}

// A changed endpoint, key or set is told to the plugin as a whole; an unchanged one is not told at all.
void TransportPort::declarePeers() {
  if (!usable()) return;
  std::map<MemberId, DeclaredPeer> wanted =
      candidates_;  // a member that has moved is tried where it says that it is
  for (const auto& [member, leaver] : leavers_) wanted.emplace(member, DeclaredPeer{leaver.peer});
  const bool votes = !learners_.contains(local_);
  for (const auto& [member, peer] : members_)
    wanted.emplace(member, DeclaredPeer{peer, !votes || learners_.contains(member)});
  // This node is no peer of its own, but a transport may want to know what the members know of it.
  if (!members_.contains(local_)) wanted.erase(local_);
  for (const auto& [member, addresses] : translations_)
    if (const auto found = wanted.find(member);
        found != wanted.end() && found->second.peer == addresses.first)
      found->second.peer = addresses.second;
  // After a refusal, the next change declares everything anew; until then the old peers stay.
  if (wanted == plugin_->declared || !plugin_->setPeers(wanted)) return;
  const std::map<MemberId, DeclaredPeer> before = std::exchange(plugin_->declared, std::move(wanted));
  // A transport need not report the end of a peer that it was told to drop.
  for (const auto& [member, peer] : before) {
    if (plugin_->declared.contains(member)) continue;
    peerChanged(member, false, "no peer any more");
    plugin_->whyDown.erase(member);
  }
}

void TransportPort::attach(TransportClient& client, const PluginName& user) {
  proxy_->attach(&client, &user);
  if (plugin_->up.empty()) return;
  // A consensus that replaces another one is started in this turn, and has missed these reports.
  parts_.loop.post(lifetime_.guard([this] {
    for (const MemberId member : std::set(plugin_->up))
      if (proxy_->client() != nullptr && isUp(member)) proxy_->client()->peer(member, true);
  }));
}
void TransportPort::detach() { proxy_->attach(nullptr, nullptr); }
const ck_transport_1* TransportPort::proxyTable() const { return &TransportProxy::table; }
void* TransportPort::proxySelf() { return proxy_.get(); }

void TransportPort::poison() {
  failed_ = true;
  parts_.tokens.cancelAll(plugin_->host.name());
}

void TransportPort::takeInbox() {
  std::vector<Inbox::Item> items;
  items.swap(inbox_->taken);  // keeps its capacity from turn to turn
  inbox_->take(items);
  for (Inbox::Item& item : items) {
    if (!usable()) break;
    if (item.source != plugin_.get() && item.what != Inbox::What::Message) {
      if (item.what != Inbox::What::Writable)
        standbyPeerChanged(item.member, item.what == Inbox::What::Up, item.reason());
      continue;
    }
    switch (item.what) {
      case Inbox::What::Message: deliver(item.member, item.lane, std::move(item.message)); break;
      case Inbox::What::Up: peerChanged(item.member, true, item.reason()); break;
      case Inbox::What::Down: peerChanged(item.member, false, item.reason()); break;
      case Inbox::What::Writable:
        if (proxy_->client() != nullptr) proxy_->client()->writable(item.member, item.lane);
        break;
    }
  }
  items.clear();
  items.swap(inbox_->taken);
}

void TransportPort::deliver(MemberId from, Lane lane, Buffer message) {
  const std::string_view bytes = message.bytes();
  const auto channel = bytes.empty() ? 0 : static_cast<std::uint8_t>(bytes.back());
  ck_buf whole = message.release();
  if (whole.size > 0)
    --whole.size;  // the mark is at the end, so the bytes keep their place and nothing is copied
  Buffer narrowed(whole);
  if (channel == static_cast<std::uint8_t>(Channel::Consensus)) {
    if (proxy_->client() != nullptr) proxy_->client()->message(from, lane, std::move(narrowed));
  } else if (channel == coreByte) {
    if (onMessage_) onMessage_(from, lane, std::move(narrowed));
  } else {
    inbox_->unmarked.add(1);
    parts_.log.debug("message_without_channel", {{"from", from}, {"bytes", bytes.size()}});
  }
}

// Once, although whoever tries to join is a peer anew with each try.
void TransportPort::logUnreachable(MemberId member, std::string_view why) {
  std::pair<MemberId, std::string> line(member, why);
  if (line == loggedLast_) return;
  parts_.log.warn("peer_unreachable", {{"member", member}, {"why", why}});
  loggedLast_ = std::move(line);
}

// A reason may come for a peer that was never up: a key that does not fit, an address that is none. Nobody
// else would say so.
void TransportPort::peerChanged(MemberId member, bool up, std::string_view why) {
  const bool changed = up ? plugin_->up.insert(member).second : plugin_->up.erase(member) > 0;
  const bool news = !up && !why.empty() && plugin_->declared.contains(member) && whyDown(member) != why;
  if (up)
    plugin_->whyDown.erase(member);
  else if (news)
    plugin_->whyDown[member] = why;
  if (!changed && news) logUnreachable(member, why);
  if (!changed) return;
  parts_.log.info(up ? "peer_up" : "peer_down", {{"member", member}, {"why", why}});
  tellPeer(member, up);
}

void TransportPort::tellPeer(MemberId member, bool up) {
  if (proxy_->client() != nullptr) proxy_->client()->peer(member, up);
  if (onPeer_) onPeer_(member, up);
}

}  // namespace clusterkit
