// GET /v1/nodes/{id}/can-stop tells whether the cluster can spare a node now, and can wait until it does.
#include <algorithm>
#include <utility>

#include "api/admin/routes.hpp"
#include "api/common/api_answers.hpp"
#include "api/common/request_fields.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

constexpr Duration kStopCheckInterval = std::chrono::milliseconds(250);

// Events that the state has dropped are only in the backlogs of the nodes that have applied them.
std::string riskOfSinks(const ClusterState& state, const std::vector<SinkView>& sinks) {
  std::string text;
  for (const SinkView& sink : sinks) {
    const SinkCursor* cursor = sink.scope == "leader" ? state.sinkCursors.find(sink.name) : nullptr;
    if (cursor == nullptr || cursor->delivered.value + 1 >= state.oldestEvent().value) continue;
    text += "; sink " + sink.name + " has scope = leader and is " +
            std::to_string(state.nextEvent.value - 1 - cursor->delivered.value) +
            " events behind: let it catch up first, because a node that was stopped meanwhile may lose them "
            "when it becomes the leader";
  }
  return text;
}

struct StopCheck {
  const Cluster& api;
  SinkApi& sinks;
  NodeId node;
  MonotonicTime waitsUntil;

  void operator()(Responder& responder) const;
  void finish(Responder& responder, const StopVerdict& verdict) const;
  Response responseOf(const StopVerdict& verdict) const {
    JsonText json;
    json.beginObject()
        .field("node", node)
        .flag("can_stop", verdict.canStop)
        .flag("permanent", verdict.permanent);
    return jsonResponse(json.field("reason", verdict.reason).endObject().take());
  }
};

// Repeats a check at `due`. If the poll ends earlier, as when the server stops, the last verdict stands.
class NextStopCheck final : public LongPoll {
 public:
  NextStopCheck(StopCheck check, StopVerdict last, MonotonicTime due)
      : check_(std::move(check)), last_(std::move(last)), due_(due) {}

  std::optional<Response> look() override { return std::nullopt; }
  Response giveUp() override { return check_.responseOf(last_); }
  Continuation offloaded(bool) override {
    return std::chrono::steady_clock::now() >= due_ ? Continuation(check_) : Continuation();
  }

 private:
  const StopCheck check_;
  const StopVerdict last_;
  const MonotonicTime due_;
};

// The cursors of removed sinks stay in the state, so only the sinks of this node count.
void StopCheck::finish(Responder& responder, const StopVerdict& verdict) const {
  if (api.reader.state()->sinkCursors.size() == 0) return responder.respond(responseOf(verdict));
  sinks.listSinks(answerTo<std::vector<SinkView>>(
      responder, [check = *this, verdict](const std::vector<SinkView>& views) {
        StopVerdict full = verdict;
        full.reason += riskOfSinks(*check.api.reader.state(), views);
        return check.responseOf(full);
      }));
}

void StopCheck::operator()(Responder& responder) const {
  auto done = withAnswer<StopVerdict>(responder, [check = *this](Responder& to, StopVerdict verdict) {
    const MonotonicTime now = std::chrono::steady_clock::now();
    if (verdict.canStop || verdict.permanent || now >= check.waitsUntil) return check.finish(to, verdict);
    const MonotonicTime due = std::min(now + kStopCheckInterval, check.waitsUntil);
    to.poll(due, std::make_unique<NextStopCheck>(check, std::move(verdict), due));
  });
  facade::checkStop(api, node, clusterDeadline(), std::move(done));
}

}  // namespace

void addCanStopRoute(Router& router, const Backends& backends) {
  router.add({Method::get, "/v1/nodes/{id}/can-stop", RequiredAccess::read(AccessArea::Nodes), 0,
              [&api = backends.cluster, &sinks = backends.sinks](Call& call) {
                const Duration wait = waitIn(Query(call.request.query, {"wait"}), Duration());
                StopCheck{api, sinks, call.path[0], std::chrono::steady_clock::now() + wait}(call.responder);
              }});
}

}  // namespace clusterkit::http
