// Serves the responses that cover the whole partition map.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "api/admin/map_json.hpp"
#include "api/common/router.hpp"
#include "api/common/topology_view.hpp"

namespace clusterkit::http {

// Throws RequestError (503) if the node has no map that clients and stores may act on.
void requireMap(const Cluster& api, const ClusterState& state);

// MapDocuments writes each document when it is first requested after a change, and shares it among the
// clients of one HTTP loop. That loop and its render thread may use it. `api` must outlive it, and it must
// outlive its requests.
class MapDocuments {
 public:
  MapDocuments(const Cluster& api, IpFormat ipFormat) : api_(api), ipFormat_(ipFormat) {}

  IpFormat ipFormat() const { return ipFormat_; }
  // Returns the response, unless it would take too long to write on the HTTP loop. `knownEtags` is the
  // request's If-None-Match. Throws as requireMap() does.
  std::optional<Response> respondInline(MapDocument document, const std::string& knownEtags);
  // Returns the step that responds on the render thread, with a map that is at least as new as this call.
  // Requests that queue up while the map keeps changing share one document.
  Continuation respondLater(MapDocument document, std::string knownEtags);

 private:
  struct Written {
    CachedBody body;
    ClusterId cluster;
    LogIndex mapIndex;
    Epoch mapEpoch;
    std::shared_ptr<const Membership> membership;
    Position position;
    MonotonicTime currentAt;  // The document has all changes that were published before this time.
  };

  std::optional<Response> respond(MapDocument document, const std::string& knownEtags,
                                  std::optional<MonotonicTime> queuedAt);

  const Cluster& api_;
  const IpFormat ipFormat_;
  std::mutex mutex_;
  std::map<MapDocument, Written> written_;
};

}  // namespace clusterkit::http
