#include "services/agent/server_watch.hpp"

#include <cerrno>
#include <system_error>
#include <utility>

#include "cluster/model/services.hpp"

namespace clusterkit {
namespace {

constexpr Duration kServerProbeInterval = std::chrono::milliseconds(200);
constexpr Duration kServerProbeTimeout = std::chrono::milliseconds(500);

bool needsWatch(const ClusterState& state, const NodeRecord& node) {
  if (!node.stopping || !isLive(node.status) || node.application != ApplicationStatus::Passing ||
      !announcesStarts(state, node))
    return false;
  const auto server = parseAddress(applicationAddress(state, node.spec.member));
  const auto daemon = parseAddress(node.spec.httpAddress);
  // The loopback address of another machine would lead to this one.
  return server && daemon && server->port != 0 && (!server->isLoopback() || daemon->isLoopback());
}

}  // namespace

ServerWatch::ServerWatch(EventLoop& loop, Coordinator& coordinator, Log& log, const CheckRules& rules,
                         Listener listener)
    : loop_(loop),
      coordinator_(coordinator),
      log_(log),
      listener_(std::move(listener)),
      names_(loop),
      scripts_(loop),
      timer_(loop, [this] { probeServers(); }) {
  configure(rules);
  coordinator_.addObserver(*this);
}

void ServerWatch::configure(const CheckRules& rules) {
  targets_ = std::make_shared<const TargetRules>(rules.targets);
}

void ServerWatch::stop() {
  leads_ = false;
  servers_.clear();
  timer_.cancel();
}

void ServerWatch::onState(const ClusterState& state, Events) {
  if (leads_ && std::exchange(topology_, state.topologyIndex) != state.topologyIndex) selectServers();
}

void ServerWatch::onRole(Role role, Term, MemberId) {
  leads_ = role == Role::Leader;
  selectServers();
}

void ServerWatch::selectServers() {
  const ClusterState& state = coordinator_.current();
  std::map<MemberId, Server> selected;
  for (const auto& entry : state.nodes)
    if (const MemberId node = entry.value->spec.member;
        leads_ && node != coordinator_.self() && needsWatch(state, *entry.value))
      selected.emplace(node, std::move(servers_[node]));
  servers_ = std::move(selected);
  if (std::erase_if(stopped_, [this](MemberId node) { return !servers_.contains(node); }) > 0)
    listener_(stopped_);
  if (!servers_.empty() && !timer_.pending()) timer_.startAfter({});
}

void ServerWatch::probeServers() {
  if (servers_.empty() || loop_.descriptors() == nullptr) return;
  const ProbeTools tools{loop_, *loop_.descriptors(), names_, scripts_, targets_, {}, CheckPace::Quick};
  for (auto& [node, server] : servers_) {
    if (std::exchange(server.connecting, true)) continue;
    CheckSpec check;
    check.kind = CheckKind::Tcp;
    check.target = applicationAddress(coordinator_.current(), node);
    check.timeout = kServerProbeTimeout;
    server.probe = startSocketProbe(
        tools, check, [this, member = node](const CheckResult& result) { record(member, result); });
  }
  timer_.startAfter(kServerProbeInterval);
}

void ServerWatch::record(MemberId node, const CheckResult& result) {
  Server& server = servers_.at(node);
  server.connecting = false;
  if (result.missed) return;
  if (result.status == CheckStatus::Passing) {
    server.hasAccepted = true;
    if (stopped_.erase(node) > 0) listener_(stopped_);
    return;
  }
  const bool refuses = result.output.ends_with(std::generic_category().message(ECONNREFUSED));
  if ((!refuses && !server.hasAccepted) || !stopped_.insert(node).second) return;
  log_.info("server_stopped", {{"node", coordinator_.current().nodeIdOf(node)}, {"reason", result.output}});
  listener_(stopped_);
}

}  // namespace clusterkit
