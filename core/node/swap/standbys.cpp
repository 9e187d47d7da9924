#include "node/swap/standbys.hpp"

#include <utility>

#include "base/exit_code.hpp"
#include "config/plugin_choice.hpp"

namespace clusterkit {

// Until the store shows otherwise, the former plugins are the ones to run.
Standbys::Standbys(const SwapParts& parts, RunningPlugins& plugins, Hooks hooks)
    : parts_(parts), plugins_(plugins), hooks_(std::move(hooks)) {
  if (const auto& former = plugins.chosen.formerConsensus) addFormerConsensus(*former);
  if (const auto& former = plugins.chosen.formerTransport) addFormerTransport(*former);
}

void Standbys::addFormerConsensus(const ChosenPlugin& former) try {
  parts_.stack.consensus().addStandby(former.component, former.options.config());
  parts_.stack.consensus().exchange();
  plugins_.changesConsensus = true;
} catch (const PluginError& error) {
  refuseOptions(std::string("consensus.") + former.component.id, "", error);
}

void Standbys::addFormerTransport(const ChosenPlugin& former) try {
  plugins_.changesTransport = true;
  parts_.stack.transport().addStandby(former.component, former.options.config());
} catch (const PluginError& error) {
  dropFormerTransport(error);
}

void Standbys::dropFormerTransport(const PluginError& why) {
  parts_.log.warn("former_transport_not_started",
                  {{"transport", plugins_.transport().component.id}, {"reason", why.what()}});
  plugins_.changesTransport = false;
}

// The store decides, because folder.json is written only after a switch.
void Standbys::chooseConsensus(const StoredLog& log) {
  if (!plugins_.changesConsensus) return;
  if (!log.image.empty() && log.name.plugin != plugins_.chosen.consensus.component.id) return;
  parts_.stack.consensus().exchange();
  plugins_.changesConsensus = false;
}

void Standbys::startTransport(MemberId self, std::function<void()> then) {
  self_ = self;
  if (plugins_.changesTransport) {
    try {
      nextAddress_ = std::exchange(plugins_.address, parts_.stack.transport().startStandby(self));
      parts_.stack.transport().exchange();
    } catch (const PluginError& error) {
      if (error.status() == Status::Conflict) return hooks_.fail(kExitAddressInUse, error.what());
      dropFormerTransport(error);
      hooks_.droppedTransport();
    }
  }
  if (plugins_.changesTransport || !plugins_.chosen.ownPortOptions) return then();
  // The former transport has not started, so its port is free.
  takeOwnPort([this, then = std::move(then)](const TransportAddress&) {
    transportChanged();
    then();
  });
}

void Standbys::consensusChanged() {
  plugins_.changesConsensus = false;
  hooks_.switched();
}

void Standbys::transportChanged() {
  plugins_.address = nextAddress_;
  plugins_.changesTransport = false;
  hooks_.switched();
}

// The step may destroy the standby, so it runs in a turn of its own.
void Standbys::afterStandbyStops(std::function<void()> step) {
  parts_.stack.transport().stopStandby([this, step = std::move(step)] {
    parts_.loop.post([this, step] {
      try {
        if (!hooks_.isEnding()) step();
      } catch (const PluginError& error) {
        transportChanged();  // The next start needs only the configured transport.
        hooks_.fail(error.status() == Status::Conflict ? kExitAddressInUse : kExitPlugin, error.what());
      }
    });
  });
}

// An instance starts only once, so a new one replaces the standby.
void Standbys::takeOwnPort(std::function<void(const TransportAddress&)> then) {
  plugins_.atOwnPort = true;
  afterStandbyStops([this, then = std::move(then)] {
    const ChosenPlugins& chosen = plugins_.chosen;
    parts_.stack.transport().addStandby(chosen.transport.component, chosen.ownPortOptions.value().config());
    parts_.stack.transport().exchange();
    afterStandbyStops([this, then] {
      nextAddress_ = parts_.stack.transport().start(self_);
      then(nextAddress_);
    });
  });
}

}  // namespace clusterkit
