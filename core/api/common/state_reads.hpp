// GETs that are answered from the replicated state.
#pragma once

#include <cstdint>
#include <functional>

#include "api/common/backends.hpp"
#include "api/common/router.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {

// Entries in one answer.
inline constexpr std::uint64_t kDefaultEntries = 100, kMostEntries = 1000;

// From a state that has every acknowledged write; with `consistency=local` at once from this node's own. `answer` runs
// on any thread, and may outlive the call.
void answerFromState(const Cluster& api, Call& call, const Query& query,
                     std::function<Response(const ClusterState&)> answer);

}  // namespace clusterkit::http
