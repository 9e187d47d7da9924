// Consul's clients treat service names that differ only in case as one service. When one spelling disappears
// and another remains, ServiceIndex::changedAt records that under the key below, so that the index of those
// clients rises. The key cannot collide with a name, because no name contains a NUL.
#pragma once

#include <string>
#include <string_view>

#include "base/text.hpp"

namespace clusterkit {

inline std::string lostSpellingKey(std::string_view service) { return lowered(service).append(1, '\0'); }

}  // namespace clusterkit
