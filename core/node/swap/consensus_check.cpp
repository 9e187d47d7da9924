#include "node/swap/consensus_check.hpp"

#include <future>

#include "datadir/offline_host.hpp"
#include "host/ports/consensus_plugin.hpp"
#include "node/swap/engine_trial.hpp"
#include "runtime/line_log.hpp"

namespace clusterkit {

CallOutcome checkNextConsensus(const ChosenPlugins& plugins, ClusterId cluster) {
  const ChosenPlugin& consensus = plugins.consensus;
  NoLog log;
  std::promise<CallOutcome> probed;
  std::future<CallOutcome> result = probed.get_future();
  OfflineHost host(log);
  ConsensusPlugin plugin(consensus.component, consensus.options.config(), host.parts(), nullptr,
                         [](const Failure&) {});
  TrialKind trial = TrialKind::None;
  host.onLoop([&] { trial = plugin.trialKind(); });
  if (trial != TrialKind::None) {
    host.end();
    return EngineTrial(plugins, cluster, 0, trial).inspect();
  }
  host.onLoop([&] {
    plugin.probe(cluster, 0, CK_PROBE_REHEARSAL,
                 [&](const CallOutcome& outcome) { probed.set_value(failed(outcome.status, outcome.text)); });
  });
  const bool inTime = result.wait_for(std::chrono::seconds(30)) == std::future_status::ready;
  host.end();
  return inTime ? result.get() : failed(Status::Timeout, "the plugin did not check its options within 30 s");
}

}  // namespace clusterkit
