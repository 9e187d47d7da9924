// GET /v1/watch: a long poll, or server-sent events for clients that accept them.
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "api/common/api_answers.hpp"
#include "api/common/cluster_identity.hpp"
#include "api/common/request_fields.hpp"
#include "api/common/stalled_node.hpp"
#include "api/common/stream_authorization.hpp"
#include "api/values/routes.hpp"
#include "api/values/value_json.hpp"
#include "api/values/value_watch.hpp"
#include "cluster/quota/watch_mark.hpp"
#include "http/common/client_headers.hpp"
#include "http/server/accept.hpp"
#include "http/server/ended_stream.hpp"

namespace clusterkit::http {
namespace {

constexpr std::chrono::seconds kWatchWait{30};
constexpr std::chrono::seconds kWatchMarkTimeout{1};
constexpr std::size_t kWatchPageBytes = 1024 * 1024;

class WatchPoll final : public LongPoll {
 public:
  WatchPoll(const Cluster& api, ValueWatch watch, StreamAuthorization permit, bool withCursors)
      : api_(api), watch_(std::move(watch)), permit_(std::move(permit)), withCursors_(withCursors) {}

  void describe(Interest& interest) const override { watch_.describe(interest); }
  void skip(const QuietSpan& quiet) override { watch_.skip(quiet); }

  std::optional<Response> look() override {
    const auto state = api_.reader.state();
    permit_.require(*state);
    if (const std::string items = advance(*state); !items.empty()) return respond(*state, items);
    requireNotStalled(api_);
    return std::nullopt;
  }

  Response giveUp() override {
    requireNotStalled(api_);
    return respond(*api_.reader.state(), "");
  }

 private:
  std::string advance(const ClusterState& state) {
    std::string items;
    const auto take = [this, &items](std::string_view, const Body& json) {
      items.append(items.empty() ? "" : ",").append(json.view());
      if (withCursors_ && watch_.isConsistent())
        items.insert(items.size() - 1, R"(,"cursor":")" + watch_.cursor() + '"');
    };
    watch_.advance(state, kWatchPageBytes, take, api_.local.lineage().oldCopy);
    return items;
  }

  Response respond(const ClusterState& state, const std::string& items) const {
    Response response = jsonResponse("{\"changes\":[" + items + "],\"cursor\":\"" + watch_.cursor() + "\"}");
    response.with("Vary", "Accept");
    response.position = positionOf(state);
    return response;
  }

  const Cluster& api_;
  ValueWatch watch_;
  const StreamAuthorization permit_;
  const bool withCursors_;
};

// Each item has the cursor as its id, so a browser resumes by itself.
class WatchStream final : public StreamSource {
 public:
  WatchStream(const Cluster& api, ValueWatch watch, StreamAuthorization permit)
      : api_(api), watch_(std::move(watch)), permit_(std::move(permit)) {}

  void describe(Interest& interest) const override { watch_.describe(interest); }
  void skip(const QuietSpan& quiet) override { watch_.skip(quiet); }

  Next take(OutputQueue& out) override {
    const auto state = api_.reader.state();
    if (!permit_.holds(*state)) return end(out, "not_allowed");
    const auto write = [&](std::string_view change, Body json) {
      out.write("id: " + watch_.cursor() + "\nevent: " + std::string(change) + "\ndata: ");
      out.append(std::move(json));
      out.write("\n\n");
    };
    const ValueWatch::Stop stop = watch_.advance(*state, kStreamPiece, write, api_.local.lineage().oldCopy);
    if (stop != ValueWatch::Stop::AtEnd) return Next::More;
    return api_.local.isStalled() ? end(out, kStalledReason) : Next::Later;
  }
  void beat(OutputQueue& out) override { out.write(": ping\nid: " + watch_.cursor() + "\n\n"); }
  void finish(OutputQueue& out) override { end(out, "stopping"); }

 private:
  static Next end(OutputQueue& out, std::string_view reason) {
    out.write("event: end\ndata: {\"reason\":\"" + std::string(reason) + "\"}\n\n");
    return Next::End;
  }

  const Cluster& api_;
  ValueWatch watch_;
  const StreamAuthorization permit_;
};

WatchedKeys parseWatchedKeys(const Query& query) {
  const auto key = query.text("key"), prefix = query.text("prefix");
  if (key.has_value() == prefix.has_value()) refuseRequest("a watch names either a key or a prefix");
  if (key) return {checkedKey(*key), false};
  if (prefix->size() > kMaxKeyBytes)
    refuseRequest("a prefix may have 512 bytes, this one has " + std::to_string(prefix->size()));
  return {*prefix, true};
}

struct WatchRequest {
  WatchedKeys keys;
  WatchCursor cursor;
  StreamAuthorization permit;
  MonotonicTime deadline;
  bool streams = false;
  bool withCursors = false;
  bool reportsOldCopy = false;
};

// Lets all watches that arrive together share one write of the watch mark. Any thread may use it.
class WatchMarkRenewal : public std::enable_shared_from_this<WatchMarkRenewal> {
 public:
  // Calls `proceed` when the write has succeeded or failed.
  void await(const Cluster& api, std::function<void()> proceed) {
    std::unique_lock lock(mutex_);
    waiting_.push_back(std::move(proceed));
    if (waiting_.size() > 1) return;
    lock.unlock();
    api.proposer.propose(renewWatchMark(), {std::chrono::steady_clock::now() + kWatchMarkTimeout, {}},
                         [self = shared_from_this()](const Answer<Outcome>&) { self->finish(); });
  }

 private:
  void finish() {
    std::unique_lock lock(mutex_);
    const auto waiting = std::exchange(waiting_, {});
    lock.unlock();
    for (const auto& proceed : waiting) proceed();
  }

  std::mutex mutex_;
  std::vector<std::function<void()>> waiting_;  // A write is in progress while this is not empty.
};

class WatchHandler {
 public:
  explicit WatchHandler(const Cluster& api) : api_(api), items_(changeItem) {}
  void addTo(Router& router) {
    router.add(
        {Method::get, "/v1/watch", RequiredAccess::watchKeys(), 0, [this](Call& call) { watch(call); }});
  }

 private:
  void watch(Call& call);
  void resumeOrStart(Responder& to, const WatchRequest& request, MonotonicTime barrierDeadline);
  void beginAfterBarrier(Responder& responder, WatchRequest request);
  void begin(Responder& responder, const WatchRequest& request);

  const Cluster& api_;
  EventLines items_;
  const std::shared_ptr<WatchMarkRenewal> mark_ = std::make_shared<WatchMarkRenewal>();
};

void WatchHandler::watch(Call& call) {
  const Query query(call.request.query, {"key", "prefix", "cursor", "wait"});
  const auto state = api_.reader.state();
  WatchRequest request{parseWatchedKeys(query),
                       {},
                       StreamAuthorization(call, *state),
                       std::chrono::steady_clock::now() + waitIn(query, kWatchWait),
                       asksFor(call.request, kEventStream),
                       call.request.headers.find(kCursorsHeader) != nullptr};
  // A browser reconnects to its original URL, and sends its position in a header.
  const std::string* resumed = request.streams ? call.request.headers.find("Last-Event-ID") : nullptr;
  const std::string cursor = resumed != nullptr ? *resumed : query.text("cursor").value_or("");
  if (!cursor.empty()) request.cursor = parseWatchCursor(cursor, request.keys);
  if (request.streams && !state->exists()) return call.responder.respond(endedStream("starting"));
  requireCluster(*state);
  request.reportsOldCopy = mayReportOldCopy(api_, call);
  const MonotonicTime deadline = clusterDeadline();
  if (!isBeyondWatchMark(*state, state->nextEvent, kWatchMarkOverdue))
    return resumeOrStart(call.responder, request, deadline);
  // The other nodes must keep their history before the client gets a cursor. A cluster that cannot write
  // still serves the watch, and this node sets the mark with the next event.
  auto responder = std::make_shared<Responder>(std::move(call.responder));
  const auto proceed = [this, request, deadline](Responder& to) { resumeOrStart(to, request, deadline); };
  mark_->await(api_, [responder, proceed] { responder->resume(proceed); });
}

void WatchHandler::resumeOrStart(Responder& to, const WatchRequest& request, MonotonicTime barrierDeadline) {
  const auto state = api_.reader.state();
  if (request.cursor.cluster == historyIdOf(*state, api_.local.lineage().oldCopy) &&
      request.cursor.last < state->nextEvent)
    return begin(to, request);
  // This watch may begin with `reset`. It needs a barrier, because this node may lag, or be left over from
  // before a restore.
  auto responder = std::make_shared<Responder>(std::move(to));
  api_.proposer.readBarrier(barrierDeadline, [this, responder, request](Answer<LogIndex> point) {
    if (point)
      return responder->resume([this, request](Responder& later) { beginAfterBarrier(later, request); });
    if (request.streams) return responder->respond(endedStream("no_leader"));
    responder->fail(errorOf(point.failure()));
  });
}

// A cursor that is still ahead has seen changes which the cluster has lost.
void WatchHandler::beginAfterBarrier(Responder& responder, WatchRequest request) {
  if (const auto state = api_.reader.state(); request.cursor.last >= state->nextEvent) {
    if (request.reportsOldCopy && request.cursor.cluster == state->facts->id) api_.local.reportOldCopy();
    request.cursor = {};
  }
  begin(responder, request);
}

void WatchHandler::begin(Responder& responder, const WatchRequest& request) {
  ValueWatch watch(api_.reader.valueHistory(), items_, request.keys, request.cursor);
  if (!request.streams)
    return responder.poll(request.deadline, std::make_unique<WatchPoll>(api_, std::move(watch),
                                                                        request.permit, request.withCursors));
  Response head;
  head.contentType = kEventStream;
  head.body = Body("retry: 1000\n\n");
  head.with("Vary", "Accept");
  head.with("X-Accel-Buffering", "no");  // otherwise nginx buffers the items
  responder.stream(std::move(head), std::make_unique<WatchStream>(api_, std::move(watch), request.permit));
}

}  // namespace

void addWatchRoutes(Router& router, const Backends& backends) {
  router.mount<WatchHandler>(backends.cluster);
}

}  // namespace clusterkit::http
