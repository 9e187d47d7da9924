// GET /v1/map, /cluster, /partitions, /v1/partitions, /partitions/stats.
#include <utility>

#include "api/admin/map_documents.hpp"
#include "api/admin/map_lease.hpp"
#include "api/admin/routes.hpp"
#include "api/common/api_answers.hpp"
#include "api/common/list_size.hpp"
#include "api/common/request_fields.hpp"
#include "api/common/stalled_node.hpp"
#include "api/common/stream_authorization.hpp"
#include "api/common/subjects.hpp"

namespace clusterkit::http {
namespace {

// Waits until the map differs from the one that the client has.
class MapChangesPoll final : public LongPoll {
 public:
  MapChangesPoll(const Cluster& api, MapDocuments& documents, MapCursor since, bool waits,
                 StreamAuthorization permit)
      : api_(api), documents_(documents), since_(since), waits_(waits), permit_(std::move(permit)) {}

  // A node that is behind the cursor may find other roles when it gets there, whatever the entry.
  void describe(Interest& interest) const override {
    if (!since_.isAheadOf(*api_.reader.state())) interest.subjects.push_back(subjectOf(Topic::Map));
  }

  std::optional<Response> look() override {
    const auto state = api_.reader.state();
    permit_.require(*state);
    if (!hasNews(*state)) {
      if (waits_) requireNotStalled(api_);
      return std::nullopt;
    }
    postponed_ = true;
    if (!knowsChangesSince(*state, since_)) return documents_.respondInline(MapDocument::Map, {});
    return isLarge(*state) ? std::nullopt : std::optional(response(*state));
  }
  Response giveUp() override { return response(*api_.reader.state()); }
  Continuation offloaded(bool last) override {
    if (!postponed_ && !last) return {};
    const auto state = api_.reader.state();
    if (!knowsChangesSince(*state, since_)) return documents_.respondLater(MapDocument::Map, {});
    if (!postponed_ && !isLarge(*state)) return {};
    return [poll = *this](Responder& to) { to.respond(poll.response(*poll.api_.reader.state())); };
  }

 private:
  bool nodesDiffer(const ClusterState& state) const {
    return mapCursorOf(state, *api_.reader.membership()).nodes != since_.nodes;
  }

  // The nodes are compared only after their roles may have changed.
  bool hasNews(const ClusterState& state) {
    if (since_.isAheadOf(state)) return false;
    if (since_.cluster != state.facts->id || mapIndexOf(state) > since_.index) return true;
    const auto membership = api_.reader.membership();
    return std::exchange(compared_, membership) != membership && nodesDiffer(state);
  }

  bool isLarge(const ClusterState& state) const {
    return state.mapChanges.hasMoreThan(kMaxInlineEntries, since_.index) ||
           (isLargeMap(state.nodes) && nodesDiffer(state));
  }

  Response response(const ClusterState& state) const {
    requireMap(api_, state);
    const auto membership = api_.reader.membership();
    const IpFormat format = documents_.ipFormat();
    Response result = jsonResponse(knowsChangesSince(state, since_)
                                       ? mapChangesJson(state, *membership, format, since_)
                                       : mapDocumentJson(MapDocument::Map, state, *membership, format));
    result.position = positionOf(state);
    addLeaseHeaders(api_, std::chrono::steady_clock::now() - arrivedAt_, result);
    return result;
  }

  const Cluster& api_;
  MapDocuments& documents_;
  const MapCursor since_;
  const bool waits_;
  const MonotonicTime arrivedAt_ = std::chrono::steady_clock::now();
  const StreamAuthorization permit_;
  std::shared_ptr<const Membership> compared_;
  bool postponed_ = false;  // look() has left the response to the render thread.
};

class MapHandler {
 public:
  MapHandler(const Cluster& api, IpFormat ipFormat) : api_(api), documents_(api, ipFormat) {}
  void addTo(Router& router);

 private:
  void show(Call& call, MapDocument document);
  void follow(Call& call);

  const Cluster& api_;
  MapDocuments documents_;
};

void MapHandler::addTo(Router& router) {
  const RequiredAccess reads = RequiredAccess::read(AccessArea::Nodes);
  router.addUrgent({Method::get, "/v1/map", reads, 0, [this](Call& call) { follow(call); }});
  router.add({Method::get, "/cluster", reads, 0, [this](Call& call) { show(call, MapDocument::Cluster); }});
  for (const char* path : {"/partitions", "/v1/partitions"})
    router.add({Method::get, path, reads, 0, [this](Call& call) { show(call, MapDocument::Partitions); }});
  router.add(
      {Method::get, "/partitions/stats", reads, 0, [this](Call& call) { show(call, MapDocument::Stats); }});
}

void MapHandler::show(Call& call, MapDocument document) {
  const Query none(call.request.query, {});
  const std::string* header = call.request.headers.find("If-None-Match");
  const std::string known = header != nullptr ? *header : std::string();
  if (auto response = documents_.respondInline(document, known))
    return call.responder.respond(*std::move(response));
  call.responder.offload(documents_.respondLater(document, known));
}

// An empty cursor belongs to no cluster, and so gets the whole map.
void MapHandler::follow(Call& call) {
  const Query query(call.request.query, {"since", "wait"});
  const MapCursor since = parseMapCursor(query).value_or(MapCursor());
  const Duration wait = waitIn(query, Duration{});
  const auto state = api_.reader.state();
  requireMap(api_, *state);
  api_.local.holdsLease();  // This makes an idle node confirm its state while the poll waits.
  call.responder.poll(std::chrono::steady_clock::now() + wait,
                      std::make_unique<MapChangesPoll>(api_, documents_, since, wait > Duration(),
                                                       StreamAuthorization(call, *state)));
}

}  // namespace

void addMapRoutes(Router& router, const Backends& backends, IpFormat ipFormat) {
  router.mount<MapHandler>(backends.cluster, ipFormat);
}

}  // namespace clusterkit::http
