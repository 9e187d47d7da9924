#include "node/swap/running_plugins.hpp"

#include "base/api_states.hpp"
#include "swap/consensus_swap.hpp"
#include "swap/transport_swap.hpp"

namespace clusterkit {

PluginNames RunningPlugins::names() const {
  return {transport().component.id, consensus().component.id,
          changesTransport ? chosen.transport.component.id : "",
          changesConsensus ? chosen.consensus.component.id : ""};
}

std::vector<facade::PluginView> RunningPlugins::views(const ConsensusSwap* ofConsensus,
                                                      const TransportSwap* ofTransport) const {
  std::vector<facade::PluginView> all;
  const auto add = [&](const char* kind, const ChosenPlugin& plugin, PluginState state,
                       const std::string& message) {
    all.push_back(
        {kind, "", plugin.component.id, plugin.version, plugin.file, std::string(toString(state)), message});
  };
  const auto addNext = [&](const char* kind, const ChosenPlugin& plugin, const auto* swap) {
    const std::string problem = swap != nullptr ? swap->problem() : "it is starting";
    add(kind, plugin, problem.empty() ? PluginState::Prepared : PluginState::Preparing, problem);
  };
  if (changesConsensus) addNext("consensus", chosen.consensus, ofConsensus);
  add("consensus", consensus(),
      ofConsensus != nullptr && ofConsensus->isSwitching() ? PluginState::Switching : PluginState::Running,
      "");
  if (changesTransport) addNext("transport", chosen.transport, ofTransport);
  add("transport", transport(),
      ofTransport != nullptr && !changesTransport && !ofTransport->isFinished() ? PluginState::Switching
                                                                                : PluginState::Running,
      "");
  add("store", chosen.store, PluginState::Running, "");
  return all;
}

}  // namespace clusterkit
