// Describes a valid configuration: the value and origin of every key, and what may be a mistake. The results
// contain no secrets. Any thread may call the functions. They may block on the file system, and
// logDoubts() briefly on the name service.
#pragma once

#include <string>
#include <vector>

#include "config/chosen_plugins.hpp"
#include "config/settings.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

struct EffectiveKey {
  std::string name;    // This is the name for --set, such as "sink.audit.path".
  std::string value;   // It is "(hidden)" if it may be a secret.
  std::string origin;  // This is "FILE:LINE", "environment NAME", "--set", or starts with "default".
  std::string doubt;   // This says why the value may not be what was meant, or is empty.
  std::string quoted;  // This cites the value as errors do: "c.ini:3: [node] zone = 'a'".
};

// Returns all keys that have a value, in the order of the sample. `plugins` must have been chosen for
// `settings`. If it is null, the plugins' options are left out.
std::vector<EffectiveKey> effectiveConfig(const Settings& settings, const ChosenPlugins* plugins);
// Logs a warning for everything in the configuration that may be a mistake.
void logDoubts(const Settings& settings, const ChosenPlugins* plugins, Log& log);

// Both return the output of --print-config.
std::string effectiveConfigText(const std::vector<EffectiveKey>& keys);
std::string effectiveConfigJson(const std::vector<EffectiveKey>& keys);

}  // namespace clusterkit
