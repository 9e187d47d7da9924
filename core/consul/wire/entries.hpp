// Keys and values in Consul's format. The functions are pure.
#pragma once

#include <string>
#include <string_view>

#include "base/json_text.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit::consul {

// Returns the session that holds the key's lock, or an empty string.
std::string_view holderOf(const ClusterState& state, std::string_view key);

// {"Key":…,"Value":…,"Flags":…,"Session"?:…,"LockIndex":…,"CreateIndex":…,"ModifyIndex":…}
void writeEntry(JsonText& json, std::string_view key, const ConsulValue& value, std::string_view holder);

// Returns a JSON array of the entries below `prefix`. The caller decides how to respond if it is empty.
std::string entriesBelow(const ClusterState& state, std::string_view prefix);
// Returns a JSON array of the keys below `prefix`. Keys that continue after `separator` are cut there, and
// listed once.
std::string keysBelow(const ClusterState& state, std::string_view prefix, std::string_view separator);

}  // namespace clusterkit::consul
