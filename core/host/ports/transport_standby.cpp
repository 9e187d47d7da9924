// The second plugin of a TransportPort, while the cluster changes its transport.
#include <utility>

#include "host/ports/transport_plugin.hpp"
#include "host/ports/transport_proxy.hpp"

namespace clusterkit {

void TransportPort::addStandby(const ck_component& component, const ck_config& config) {
  standby_.reset();  // A component may allow only one instance.
  standby_ = std::make_unique<Plugin>(*this, component, config);
}

TransportAddress TransportPort::startStandby(MemberId local) { return standby_->start(local); }

std::uint64_t TransportPort::standbyMaxMessage() const { return standby_->maxMessage(); }

void TransportPort::setStandbyPeers(std::span<const Peer> peers, const std::set<MemberId>& connected) {
  std::map<MemberId, DeclaredPeer> wanted;
  for (const Peer& peer : peers) wanted[peer.member] = {peer, !connected.contains(peer.member)};
  if (standby_->phase != Plugin::Phase::Running || wanted == standby_->declared ||
      !standby_->setPeers(wanted))
    return;
  std::erase_if(standby_->up, [&](MemberId member) { return !wanted.contains(member); });
  standby_->declared = std::move(wanted);
}

std::optional<std::string> TransportPort::whyStandbyIsDown(MemberId member) const {
  if (standby_->up.contains(member)) return std::nullopt;
  const auto found = standby_->whyDown.find(member);
  return found != standby_->whyDown.end() ? found->second : std::string();
}

void TransportPort::standbyPeerChanged(MemberId member, bool up, std::string_view why) {
  if (up)
    standby_->up.insert(member);
  else
    standby_->up.erase(member);
  if (up)
    standby_->whyDown.erase(member);
  else if (!why.empty() && standby_->declared.contains(member))
    standby_->whyDown[member] = why;
}

void TransportPort::exchange(std::span<const Peer> addresses) {
  for (const Peer& peer : addresses) {
    if (const auto known = members_.find(peer.member); known != members_.end()) {
      translations_[peer.member] = {known->second, peer};
      candidates_.erase(peer.member);
    } else if (const auto candidate = candidates_.find(peer.member); candidate != candidates_.end()) {
      translations_[peer.member] = {candidate->second.peer, peer};
    }
  }
  std::swap(plugin_, standby_);
  active_ = plugin_.get();
  declarePeers();
  // Messages on the new path may overtake those on the old one, as they may after a reconnect.
  for (const MemberId member : std::set(standby_->up)) tellPeer(member, false);
  for (const MemberId member : std::set(plugin_->up)) tellPeer(member, true);
}

void TransportPort::stopStandby(Task then) {
  if (standby_ && !standby_->afterStop.empty()) return standby_->afterStop.push_back(std::move(then));
  if (!standby_ || standby_->phase != Plugin::Phase::Running) return then();
  standby_->afterStop.push_back(std::move(then));
  standby_->stop([this](const CallOutcome& outcome) {
    if (!outcome.ok()) parts_.log.warn("plugin_did_not_stop", {{"plugin", standby_->host.label()}});
    for (Task& task : std::exchange(standby_->afterStop, {})) task();
  });
}

}  // namespace clusterkit
