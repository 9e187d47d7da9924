#include "api/admin/map_documents.hpp"

#include <Poco/MD5Engine.h>

#include "api/common/api_answers.hpp"
#include "api/common/list_size.hpp"

namespace clusterkit::http {
namespace {

// The ETag is a hash of the content, so it is the same on all nodes.
CachedBody cachedBodyOf(MapDocument document, std::string text) {
  CachedBody body{std::make_shared<const std::string>(std::move(text)), {}};
  if (document != MapDocument::Cluster && document != MapDocument::Partitions) return body;
  Poco::MD5Engine digest;
  digest.update(*body.bytes);
  body.etag.append(1, '"').append(Poco::DigestEngine::digestToHex(digest.digest())).append(1, '"');
  return body;
}

Response documentResponse(const CachedBody& body, const std::string& knownEtags, const Position& position) {
  Response response;
  if (body.etag.empty())
    response.body = Body(body.bytes);
  else
    response = cachedResponse(body, knownEtags);
  response.position = position;
  return response;
}

}  // namespace

// A node that joins a restored cluster first has the state without itself. Its store would take that for a
// release.
void requireMap(const Cluster& api, const ClusterState& state) {
  requireCluster(state);
  if (!tracksStores(state)) return;
  const NodeId self = api.local.node().id;
  if (state.findNode(self) == nullptr && state.stores.find(self) != nullptr)
    throw RequestError(ErrorCode::notReady, "this node is catching up with the cluster", Applied::no);
}

std::optional<Response> MapDocuments::respondInline(MapDocument document, const std::string& knownEtags) {
  return respond(document, knownEtags, std::nullopt);
}

Continuation MapDocuments::respondLater(MapDocument document, std::string knownEtags) {
  return [this, document, known = std::move(knownEtags), queuedAt = std::chrono::steady_clock::now()](
             Responder& to) { to.respond(respond(document, known, queuedAt).value()); };
}

std::optional<Response> MapDocuments::respond(MapDocument document, const std::string& knownEtags,
                                              std::optional<MonotonicTime> queuedAt) {
  const MonotonicTime now = std::chrono::steady_clock::now();
  const auto state = api_.reader.state();
  const auto membership = api_.reader.membership();
  requireCluster(*state);
  if (document == MapDocument::Cluster || document == MapDocument::Map) requireMap(api_, *state);
  std::unique_lock lock(mutex_);
  const Written last = written_[document];
  lock.unlock();
  if (last.cluster == state->facts->id && last.mapIndex == mapIndexOf(*state) &&
      last.mapEpoch == state->mapEpoch() && last.membership == membership)
    return documentResponse(last.body, knownEtags, positionOf(*state));
  if (queuedAt && last.currentAt > *queuedAt) return documentResponse(last.body, knownEtags, last.position);
  if (!queuedAt && state->partitions->partitionCount() + state->nodes.size() > kMaxInlineEntries)
    return std::nullopt;
  const CachedBody body = cachedBodyOf(document, mapDocumentJson(document, *state, *membership, ipFormat_));
  lock.lock();
  written_[document] = {
      body, state->facts->id, mapIndexOf(*state), state->mapEpoch(), membership, positionOf(*state), now};
  return documentResponse(body, knownEtags, positionOf(*state));
}

}  // namespace clusterkit::http
