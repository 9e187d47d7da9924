// Keys with their values, as Consul's clients read them. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/json_text.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit::consul {

// The session that holds the key; empty: none does.
std::string_view holderOf(const ClusterState& state, std::string_view key);

// {"Key":…,"Value":…,"Flags":…,"Session"?:…,"LockIndex":…,"CreateIndex":…,"ModifyIndex":…}
void writeEntry(JsonText& json, std::string_view key, const ConsulValue& value, std::string_view holder);

// Arrays; empty ones are for the caller to answer.
std::string entriesBelow(const ClusterState& state, std::string_view prefix);
// Only names. Those that go on behind `separator` are cut there, and named once.
std::string keysBelow(const ClusterState& state, std::string_view prefix, std::string_view separator);

}  // namespace clusterkit::consul
