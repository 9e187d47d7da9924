// The steps by which a running node applies a reloaded configuration (see reload/reload.hpp).
#include "node/running_node.hpp"

#include <utility>

#include "datadir/secret_history.hpp"
#include "node/frontends/server_tls.hpp"
#include "node/reload/consensus_reload.hpp"
#include "node/settings_check.hpp"
#include "node/settings_view.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
// The cluster has this long to commit the node's new record.
constexpr Duration kRecordLimit = 10s;

// Lists the cluster-wide keys whose configured value differs from the cluster's, or has no effect.
std::vector<facade::ReloadView::ClusterKey> notUsed(const Settings& wanted, const Coordinator& coordinator) {
  const ClusterState& state = coordinator.current();
  std::vector<facade::ReloadView::ClusterKey> out;
  if (!state.exists()) return out;
  for (const FixedFact& fact : differingFacts(clusterFacts(wanted), *state.facts)) {
    if (!wanted.given.contains(fact.key)) continue;
    if (hasEffect(fact.key, coordinator))
      out.push_back({fact.key, fact.configured, fact.cluster, fact.reason});
    else
      out.push_back({fact.key, fact.configured, "", std::string("it has no effect: ") + kWhyNoEffect});
  }
  if (const auto access = differingAccess(wanted.cluster.access, accessModeOf(state));
      access && wanted.given.contains(access->key))
    out.push_back({access->key, access->configured, access->cluster, access->reason});
  if (!state.rebalancePolicy) return out;
  for (const FixedFact& setting : differingSettings(wanted.rebalance, *state.rebalancePolicy))
    out.push_back({setting.key, setting.configured, setting.cluster, setting.reason});
  return out;
}

void warnOfWeakerTls(const HttpSettings& before, const HttpSettings& after, Log& log) {
  constexpr auto kRequired = tls::ClientCertificates::Required;
  if (!before.tls.certificate.empty() && after.tls.certificate.empty())
    log.warn("tls_turned_off", {{"effect", "the HTTP port accepts unencrypted requests"}});
  else if (before.tlsClients == kRequired && after.tlsClients != kRequired)
    log.warn("tls_turned_off", {{"effect", "the HTTP port accepts clients without a certificate"}});
}

}  // namespace

// Runs on a worker thread. The settings cannot change meanwhile, because this reload holds the turn.
Reload::Prepared RunningNode::prepareReload() {
  Configuration fresh = extras_.source.read();
  Reload::Prepared out;
  out.view = changedKeys(settings_, plugins_, fresh);
  out.settings = settingsAfterReload(settings_, fresh.settings);
  out.settings.http.reservedPort = settings_.http.reservedPort;
  out.settings.filesWithSections = fresh.settings.filesWithSections;
  sinks_.prepare(out, fresh.plugins.sinks);
  out.tls = serverTls(out.settings, base_.log);
  prepareConsensusReload(plugins_, fresh.settings, out);
  out.wanted = std::move(fresh.settings);
  out.plugins = std::move(fresh.plugins.sinks);
  if (settings_.cluster.secrets.empty() && !out.settings.cluster.secrets.empty())
    markSecretLoaded(settings_.node.dataDir);
  out.process = extras_.source.prepareProcess(out.settings);
  return out;
}

// The node's record in the cluster is updated first, because it is the only step that can still be refused.
void RunningNode::takeReload(Reload::Prepared& prepared, facade::Callback<facade::ReloadView> done) {
  if (base_.isEnding())
    return done(facade::Failure{facade::FailureKind::Unavailable, "the node is stopping"});
  const NodeRecord* record = base_.coordinator.current().findNode(startup_.identity().member);
  if (record == nullptr && prepared.settings.cluster.seeds.empty() && !settings_.cluster.seeds.empty())
    return done(facade::Failure{
        facade::FailureKind::NotReady,
        "[cluster] seeds = '': this node has not joined yet; restart it to bootstrap a cluster"});
  const std::string refusal = checkConsensusReload(startup_.stack().consensus(), plugins_, prepared);
  if (!refusal.empty()) return done(facade::Failure{facade::FailureKind::Invalid, refusal});
  NodeSpec self = member_->describe(prepared.settings);
  if (self == member_->self()) return takeSettings(prepared, std::move(done));
  if (record == nullptr || record->spec.boot != self.boot)
    return done(
        facade::Failure{facade::FailureKind::NotReady,
                        "[node] and [service]: the cluster has yet to learn that this node runs; try again"});
  cluster().proposer.propose(UpdateNode{self}, {base_.loop.now() + kRecordLimit, std::nullopt, prepared.by},
                             lifetime_.guard([this, &prepared, self, done = std::move(done)](
                                                 const facade::Answer<Outcome>& response) {
                               if (!response) return done(response.failure());
                               const Outcome& outcome = response.value();
                               if (!outcome.applied())
                                 return done(facade::Failure{facade::FailureKind::Refused, outcome.message});
                               member_->described(self);
                               takeSettings(prepared, done);
                             }));
}

// Nothing can fail once the sinks are exchanged. A transport that has to begin encrypting does so at the next
// restart.
void RunningNode::takeSettings(Reload::Prepared& prepared, facade::Callback<facade::ReloadView> done) {
  sinks_.exchange(prepared, [this, &prepared, done = std::move(done)](std::vector<std::string> problems) {
    warnOfWeakerTls(settings_.http, prepared.settings.http, base_.log);
    settings_ = std::move(prepared.settings);
    plugins_.sinks = std::move(prepared.plugins);
    prepared.process();
    peers_.change(clientAccessOf(settings_.http), settings_.cluster.secrets);
    frontends_.reconfigure(std::move(prepared.tls));
    member_->reconfigure();
    sinks_.reconfigure();
    entry_->reconfigure();
    if ((prepared.consensus.options || prepared.formerConsensus.options) && !base_.isEnding()) {
      applyConsensusReload(startup_.stack().consensus(), plugins_, prepared, problems);
      startup_.folder().pluginsChanged();
    }
    prepared.view.cluster = notUsed(prepared.wanted, base_.coordinator);
    prepared.view.problems = std::move(problems);
    done(prepared.view);
  });
}

}  // namespace clusterkit
