// A plugin has two spellings: its ID, such as "sqlite", and the name of its directory and file, such as
// "store-sqlite". Names are converted to IDs where they enter a program, so everything else stores and
// compares only IDs. Any thread may call these functions.
#pragma once

#include <string>
#include <string_view>

namespace clusterkit {

class PluginCatalog;

// Returns `name` without the prefix of its role, which is "hooks-" for a sink and "ROLE-" for the others.
std::string withoutRolePrefix(std::string_view role, std::string_view name);

// Returns the ID that `name` means. A plugin with exactly this ID has precedence, even if its file is
// refused. A name that means no installed plugin is returned as it is.
std::string pluginIdOf(const PluginCatalog& catalog, std::string_view role, std::string_view name);

}  // namespace clusterkit
