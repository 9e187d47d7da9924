// Lets an environment variable name the chosen plugin's own section, even if no file or flag declares it.
//
// CLUSTERKIT_TRANSPORT_TLS_KEY may mean the key `tls_key` of [transport], or `key` of [transport.tls]. Only
// the plugin's options can decide that, so the reader of the environment assumes the former.
#pragma once

#include <functional>
#include <string>

#include "config/settings.hpp"

namespace clusterkit {

// Returns the component of a role, such as "store", and a plugin's ID. It may throw PluginRefused.
using FindComponent = std::function<const ck_component&(const std::string& role, const std::string& id)>;

// Moves the values of such variables to the plugin's own section, unless the plugin has an option with the
// longer name. `find` is called only for a role that has such a variable. A second call changes nothing.
void assignPluginVariables(Settings& settings, const FindComponent& find);

}  // namespace clusterkit
