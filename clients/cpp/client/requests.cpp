#include "clients/cpp/client/requests.hpp"

#include <algorithm>

#include "clients/cpp/client/attempts.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// This pause follows a round in which all nodes failed. An election takes longer.
constexpr auto kRoundPause = 50ms;
// With an older index, a busy cluster would refuse the retry of a write that it has never seen.
constexpr auto kMaxIndexAge = 10s;

}  // namespace

http::ClientAnswer ask(Connections& connections, const NodeRequest& request, MonotonicTime until,
                       std::initializer_list<int> also) {
  return askAnew(
      connections, [&request] { return request; }, until, also);
}

http::ClientAnswer askAnew(Connections& connections, const std::function<NodeRequest()>& request,
                           MonotonicTime until, std::initializer_list<int> also) {
  NodeRequest next = request();
  Attempts attempts(next.method != http::Method::get);
  const std::optional<LogIndex> indexBefore = connections.memory().recentIndex(kMaxIndexAge);
  for (std::size_t made = 1;; ++made) {
    Duration pause = made % connections.nodes() == 0 ? kRoundPause : 0ms;
    try {
      http::ClientAnswer answer = connections.askOne(next, until - Clock::now());
      if (attempts.decided(answer)) {
        const bool wanted =
            answer.status / 100 == 2 || std::find(also.begin(), also.end(), answer.status) != also.end();
        if (!wanted) throw attempts.refused(answer);
        return answer;
      }
      pause = std::max(pause, pauseAfter(answer));
    } catch (const http::ClientError& error) {
      Clock::now() < until ? attempts.silent(error) : attempts.cutShort(error);
    }
    const bool isVain = pause > kRoundPause && Clock::now() + pause >= until;
    if (connections.aborted() || Clock::now() >= until || isVain) throw attempts.givenUp();
    connections.pause(pause);
    next = request();
    // With this header, a cluster that has forgotten the idempotency key does not apply the write again.
    if (indexBefore && attempts.maybeApplied())
      next.headers.push_back({http::kIndexHeader, std::to_string(indexBefore->value)});
  }
}

}  // namespace clusterkit
