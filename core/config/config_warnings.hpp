// Finds valid settings that silently do something else than they seem to, for the log and --check-config.
#pragma once

#include <string>
#include <vector>

#include "config/settings.hpp"
#include "net/resolver.hpp"

namespace clusterkit {

struct ConfigWarning {
  // This names the source, the section and the key, as errors do. It contains no secret.
  std::string setting;
  // This says what happens, and how to fix it.
  std::string reason;
};

// Warns of a host name of the node that resolves only to loopback, of a missing secret file, and of a flag or
// variable that a plugin's own section overrules. Any thread may call this. It waits a fraction of a second
// for `resolver`, and says nothing about a name that is not resolved by then.
std::vector<ConfigWarning> configWarnings(const Settings& settings,
                                          net::Resolver& resolver = net::Resolver::system());

}  // namespace clusterkit
