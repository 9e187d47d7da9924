#include "cli/remote/drop_wait.hpp"

#include <algorithm>
#include <utility>

#include "base/api_states.hpp"
#include "base/reported_state.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/node_access.hpp"
#include "cli/output/words.hpp"

namespace clusterkit::cli {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t kMaxDropAttempts = 3;
constexpr Duration kIdleHookTimeout = 15s;  // A node delays each drop by 5 s.

class DropWait {
 public:
  DropWait(http::HttpClient& node, std::uint64_t drainedAt) : node_(node), drainedAt_(drainedAt) {}

  // Returns nothing when waiting is over. problem() then has the result.
  std::optional<Pending> pollOnce() {
    if (!hasApplied_) hasApplied_ = read("/v1/status").requiredNumber("applied_index") >= drainedAt_;
    if (!hasApplied_) return unlessIdle({"the node has not learned of the drain's end"});
    for (const JsonBody& sink : listIn(read("/v1/sinks"), "sinks"))
      if (sink.flag("copies") == true) return pendingDrops(sink);
    return end("the node has no drop hook");
  }
  const std::string& problem() const { return problem_; }

 private:
  JsonBody read(const std::string& target) { return answerIn(checked(node_.get(target))); }

  std::optional<Pending> pendingDrops(const JsonBody& sink) {
    const std::string name = "sink " + cell(sink, "name");
    const auto state = stateIn<SinkState>(sink, "state");
    const std::string error = cell(sink, "last_error"), cause = error.empty() ? "" : " (" + error + ")";
    const std::uint64_t pending = sink.requiredNumber("lag"), kept = sink.number("kept").value_or(0);
    if (state == SinkState::Starting) return unlessIdle({name + " is starting" + cause});
    if (state != SinkState::Running) return end(name + " is " + cell(sink, "state") + cause);
    if (pending == 0)
      return end(kept == 0 ? ""
                           : "it keeps " + counted(kept, "partition") + " that nobody has copied from it");
    if (sink.number("attempts") >= kMaxDropAttempts) return end(name + " fails" + cause);
    const bool hasProgressed = std::exchange(pending_, pending) != pending;
    if (hasProgressed || (error.empty() && sink.number("under_way") > 0U))
      activeAt_ = std::chrono::steady_clock::now();
    total_ = std::max(total_, pending);
    return unlessIdle(
        {name + " has " + counted(pending, "partition") + " to drop" + cause, total_ - pending, total_});
  }

  // A hook is not called while its server is down, or while the new owners do not serve.
  std::optional<Pending> unlessIdle(Pending pending) {
    if (std::chrono::steady_clock::now() - activeAt_ < kIdleHookTimeout) return pending;
    return end(pending.text + ", and makes no progress");
  }

  std::optional<Pending> end(std::string problem) {
    problem_ = std::move(problem);
    return std::nullopt;
  }

  http::HttpClient& node_;
  const std::uint64_t drainedAt_;
  bool hasApplied_ = false;
  std::uint64_t pending_ = 0, total_ = 0;
  std::chrono::steady_clock::time_point activeAt_ = std::chrono::steady_clock::now();
  std::string problem_;
};

bool hasCopyHooks(const Session& session, const JsonBody& node) {
  if (!node.has("application")) return false;
  const auto client = clientAfterInput(session);  // The first node may have stopped during the drain.
  const JsonBody stores = answerIn(checked((client ? *client : session.client).get("/v1/stores")));
  return std::ranges::any_of(stores.objects("stores"), [&](const JsonBody& store) {
    return store.text("node") == node.text("id") && store.flag("hooks") == true;
  });
}

}  // namespace

std::string awaitDrops(const Session& session, const http::ClientAnswer& left, Duration timeout) {
  const JsonBody node = answerIn(left.body);
  std::string problem;
  try {
    if (!hasCopyHooks(session, node)) return {};
    const auto client = clientFor(node.requiredText("ip"), session.client.access(), {2s, 5s, 5s});
    DropWait drops(*client, left.number("X-ClusterKit-Index").value_or(0));
    const Waited waited = waitUntil(timeout, [&drops] { return drops.pollOnce(); });
    problem = waited.done ? drops.problem() : "the wait has timed out, and " + waited.last;
  } catch (const std::runtime_error& error) {
    problem = std::string("the state of its drop hook is unknown: ") + error.what();
  }
  return problem.empty() ? "" : "the server of " + cell(node, "id") + " may still have data: " + problem;
}

}  // namespace clusterkit::cli
