// Clients of Consul read all spellings of a service's name as one service. When one spelling goes and another stays,
// ServiceIndex::changedAt records that under this key, so that their index rises. No name has a NUL.
#pragma once

#include <string>
#include <string_view>

#include "base/text.hpp"

namespace clusterkit {

inline std::string lostSpellingKey(std::string_view service) { return lowered(service).append(1, '\0'); }

}  // namespace clusterkit
