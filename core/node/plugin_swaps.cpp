#include "node/plugin_swaps.hpp"

#include <utility>

#include "host/ports/consensus_plugin.hpp"
#include "node/swap/former_plugins.hpp"
#include "node/swap/peer_survey.hpp"

namespace clusterkit {

PluginSwaps::PluginSwaps(NodeBase& base, Startup& startup, LocalMember& member, const Settings& settings,
                         std::function<void()> onChange)
    : base_(base), startup_(startup), member_(member), settings_(settings), onChange_(std::move(onChange)) {}

void PluginSwaps::start() {
  const SwapParts parts = startup_.swapParts();
  startConsensusSwap(parts);
  if (startup_.plugins().changesTransport) startTransportSwap(parts);
}

void PluginSwaps::stop() {
  if (consensusSwap_) consensusSwap_->stop();
  if (trial_) trial_->cancel();
  if (transportSwap_) transportSwap_->stop();
}

void PluginSwaps::startConsensusSwap(const SwapParts& parts) {
  ConsensusSwap::Hooks hooks;
  hooks.obstacle = [this] { return whyNoNewLog(); };
  hooks.runTrial = [this](ClusterId nextLog, const Peer& self, CallHandler done) {
    runTrial(nextLog, self, std::move(done));
  };
  hooks.start = [this](const LogName& log) {
    startup_.consensusChanged(log, consensusSwap_->takesOverEngine());
    if (!base_.isEnding()) startup_.startConsensus(BootKind::Restart, startup_.identity().cluster);
  };
  hooks.changed = [this] { publish(); };
  hooks.fail = [this](int exitCode, const std::string& reason) { base_.fail(exitCode, reason); };
  consensusSwap_ =
      std::make_unique<ConsensusSwap>(parts, startup_.log(), startup_.plugins().changesConsensus, hooks);
}

void PluginSwaps::runTrial(ClusterId nextLog, const Peer& self, CallHandler done) {
  if (!trial_)
    trial_ = std::make_unique<EngineTrial>(startup_.plugins().chosen, startup_.identity().cluster,
                                           startup_.stack().transport().maxMessage(),
                                           startup_.stack().consensus().standby()->trialKind());
  trial_->probe(base_.loop, nextLog, self, std::move(done));
}

void PluginSwaps::startTransportSwap(const SwapParts& parts) {
  TransportSwap::Hooks hooks;
  hooks.self = [this] { return member_.self(); };
  hooks.switched = [this] {
    startup_.standbys().transportChanged();
    member_.described(member_.describe(settings_));
    member_.reconfigure();
  };
  hooks.changed = [this] { publish(); };
  if (startup_.plugins().chosen.ownPortOptions)
    hooks.takeOwnPort = [this](auto then) { startup_.standbys().takeOwnPort(std::move(then)); };
  hooks.mayPause = mayPauseForTransport(settings_);
  hooks.testSecondPort = [this](const std::string& first, const std::string& second, const auto& ifClosed) {
    (void)base_.workers.tryRun([&loop = base_.loop, first, second, ifClosed] {
      if (isSecondPortClosed(first, second)) loop.post(ifClosed);
    });
  };
  transportSwap_ = std::make_unique<TransportSwap>(parts, member_.gate(), settings_.plugins.transport,
                                                   startup_.standbys().nextAddress(), std::move(hooks));
}

std::string PluginSwaps::whyNoNewLog() const {
  constexpr std::uint64_t kSpareBytes = 8u << 20;
  // The seal has the members' addresses.
  if (transportSwap_ && !transportSwap_->isFinished()) return "the transport changes first";
  const ClusterState& state = base_.coordinator.current();
  const std::uint64_t needed =
      state.valueBytes() + state.services.weight() + state.events.weight() + kSpareBytes;
  if (const auto disk = member_.status().disk(); disk && disk->free < needed)
    return "its disk has no space for another snapshot";
  return {};
}

void PluginSwaps::publish() {
  member_.status().setPlugins(startup_.self(),
                              startup_.plugins().views(consensusSwap_.get(), transportSwap_.get()));
  onChange_();
}

}  // namespace clusterkit
