// GETs that are answered from the replicated state.
#pragma once

#include <cstdint>
#include <functional>

#include "api/common/backends.hpp"
#include "api/common/router.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {

// The default and the maximum number of entries in one page of a list.
inline constexpr std::uint64_t kDefaultEntries = 100, kMostEntries = 1000;

// Sends what `respond` makes of a state that has every acknowledged write. With `consistency=local` it
// uses this node's state at once. `respond` may run on any thread, and may outlive the call.
void answerFromState(const Cluster& api, Call& call, const Query& query,
                     std::function<Response(const ClusterState&)> respond);

// Acts as answerFromState() for a list, which is never written on the node loop. `isLarge` runs on the HTTP
// loop. `respond` runs there, too, or on the render thread if the list is large.
void listFromState(const Cluster& api, Call& call, const Query& query,
                   std::function<bool(const ClusterState&)> isLarge,
                   std::function<Response(const ClusterState&)> respond);

// Sends what `respond` makes of this node's newest state: at once, or from the render thread if
// `large`.
void respondWithList(const Cluster& api, Responder& responder, bool large,
                     std::function<Response(const ClusterState&)> respond);

}  // namespace clusterkit::http
