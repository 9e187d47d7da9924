#include "api/common/shared_responses.hpp"

#include <iterator>
#include <utility>

#include "http/server/compression.hpp"

namespace clusterkit::http {
namespace {

Response responseWith(Bytes body, SharedResponses::Coding coding) {
  Response response;
  response.body = Body(std::move(body));
  if (coding == SharedResponses::Coding::Gzip) markAsGzipped(response);
  return response;
}

std::string cacheKeyOf(const SharedResponses::Subject& subject) {
  return std::string(subject.accepted == SharedResponses::Coding::Gzip ? "g" : "p").append(subject.key);
}

}  // namespace

SharedResponses::Coding SharedResponses::codingFor(const Request& request) {
  return takesGzip(request) ? Coding::Gzip : Coding::Plain;
}

std::optional<Response> SharedResponses::find(const ClusterState& state, const Subject& subject) {
  const Version version{state.facts->id, subject.changedAt, state.topologyIndex};
  const std::string key = cacheKeyOf(subject);
  const std::lock_guard lock(mutex_);
  const auto found = byKey_.find(key);
  if (found == byKey_.end()) return std::nullopt;
  const Entries::iterator entry = found->second;
  Bytes body = entry->body.lock();
  if (!body || entry->version != version) {
    drop(entry);
    return std::nullopt;
  }
  entries_.splice(entries_.begin(), entries_, entry);
  return responseWith(std::move(body), entry->coding);
}

Response SharedResponses::respond(const ClusterState& state, const Subject& subject,
                                  const std::function<std::string()>& write) {
  if (std::optional<Response> known = find(state, subject)) return *std::move(known);
  const Version version{state.facts->id, subject.changedAt, state.topologyIndex};
  std::string text = write();
  const Coding coding = text.size() >= kMinSharedGzipBytes ? subject.accepted : Coding::Plain;
  if (coding == Coding::Gzip) text = gzipped(text);
  text.shrink_to_fit();
  Bytes body = std::make_shared<const std::string>(std::move(text));
  keep({cacheKeyOf(subject), version, coding, body, body->size() <= budget_ / 2 ? body : nullptr});
  return responseWith(std::move(body), coding);
}

std::size_t SharedResponses::Entry::weight() const {
  constexpr std::size_t kBookkeeping = 256;
  return kBookkeeping + key.capacity() + (kept ? kept->size() : 0);
}

void SharedResponses::keep(Entry entry) {
  const std::lock_guard lock(mutex_);
  if (const auto older = byKey_.find(entry.key); older != byKey_.end()) drop(older->second);
  entries_.push_front(std::move(entry));
  keptBytes_ += entries_.front().weight();
  byKey_.emplace(entries_.front().key, entries_.begin());
  while (keptBytes_ > budget_) drop(std::prev(entries_.end()));
}

void SharedResponses::drop(Entries::iterator entry) {
  keptBytes_ -= entry->weight();
  byKey_.erase(entry->key);
  entries_.erase(entry);
}

}  // namespace clusterkit::http
