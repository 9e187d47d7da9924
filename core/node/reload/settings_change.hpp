// Compares a reloaded configuration with the running one. The row of a key in the settings schema says
// whether a reload can change it. The functions have no state.
#pragma once

#include "config/chosen_plugins.hpp"
#include "facade/reload_api.hpp"

namespace clusterkit {

struct Configuration {
  Settings settings;
  ChosenPlugins plugins;
};

// Returns the changed keys: in `taken` those that a reload applies, and in `restart` those that need a
// restart. They are in schema order, and a section's own keys precede those of its plugin. Cluster-wide keys
// are left out, because they have to be compared with the cluster's values, not with this node's.
facade::ReloadView changedKeys(const Settings& running, const ChosenPlugins& plugins,
                               const Configuration& fresh);

// Returns the options of one plugin that differ, as keys of `section`.
std::vector<facade::ReloadView::Key> changedOptions(const std::string& section, const CheckedOptions& running,
                                                    const CheckedOptions& fresh);

// Returns the values of `fresh` for keys that a reload can change, and those of `running` for all others.
// Throws ConfigError if that combination is invalid.
Settings settingsAfterReload(const Settings& running, const Settings& fresh);

}  // namespace clusterkit
