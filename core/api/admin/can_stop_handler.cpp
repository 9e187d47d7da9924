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

struct StopCheck {
  const Cluster& api;
  NodeId node;
  MonotonicTime waitsUntil;

  void operator()(Responder& responder) const;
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

void StopCheck::operator()(Responder& responder) const {
  auto done = withAnswer<StopVerdict>(responder, [check = *this](Responder& to, StopVerdict verdict) {
    const MonotonicTime now = std::chrono::steady_clock::now();
    if (verdict.canStop || verdict.permanent || now >= check.waitsUntil)
      return to.respond(check.responseOf(verdict));
    const MonotonicTime due = std::min(now + kStopCheckInterval, check.waitsUntil);
    to.poll(due, std::make_unique<NextStopCheck>(check, std::move(verdict), due));
  });
  facade::checkStop(api, node, clusterDeadline(), std::move(done));
}

}  // namespace

void addCanStopRoute(Router& router, const Backends& backends) {
  router.add({Method::get, "/v1/nodes/{id}/can-stop", RequiredAccess::read(AccessArea::Nodes), 0,
              [&api = backends.cluster](Call& call) {
                const Duration wait = waitIn(Query(call.request.query, {"wait"}), Duration());
                StopCheck{api, call.path[0], std::chrono::steady_clock::now() + wait}(call.responder);
              }});
}

}  // namespace clusterkit::http
