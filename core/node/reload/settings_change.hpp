// What a configuration that was read anew means for a node that runs: which keys have changed, and what it runs with once
// those that can change meanwhile are taken. Whether one can, its row in the table of keys says. Pure.
#pragma once

#include "config/chosen_plugins.hpp"
#include "facade/reload_api.hpp"

namespace clusterkit {

struct Configuration {
  Settings settings;
  ChosenPlugins plugins;
};

// `taken` and `restart`, in the order of the table; keys of a section's plugin stand behind the section's own. Keys of the
// cluster are left out: what counts there is not what this node had before.
facade::ReloadView changedKeys(const Settings& running, const ChosenPlugins& plugins,
                               const Configuration& fresh);

// The settings of `fresh` where a reload takes them, those of `running` elsewhere. Throws ConfigError where the two do not
// go together.
Settings settingsAfterReload(const Settings& running, const Settings& fresh);

}  // namespace clusterkit
