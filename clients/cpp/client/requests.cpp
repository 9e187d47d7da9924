#include "clients/cpp/client/requests.hpp"

#include <algorithm>

#include "clients/cpp/client/attempts.hpp"
#include "clients/cpp/client/write_index.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// This pause follows a round in which all nodes failed. An election takes longer.
constexpr auto kRoundPause = 50ms;

// Reads the current node's index if `write` needs one. Returns the response of a node that is of no use.
// The route needs a token, so that a cluster which refuses the client does not become its cluster.
// Throws http::ClientError, which says that the write has not been sent.
std::optional<http::ClientAnswer> probeIndex(Connections& connections, WriteIndex& index,
                                             const NodeRequest& write, MonotonicTime until) try {
  if (!index.needsProbe()) return std::nullopt;
  http::ClientAnswer response =
      connections.askOne({.target = "/v1/access/self", .silence = write.silence}, until - Clock::now());
  if (isFinal(response)) return std::nullopt;
  index.probeRefused();
  return response;
} catch (const http::ClientError& error) {
  throw http::ClientError(http::ClientError::Reached::No, error.what());
}

}  // namespace

http::ClientAnswer ask(Connections& connections, const NodeRequest& request, MonotonicTime until,
                       std::initializer_list<int> also) {
  return buildAndAsk(
      connections, [&request] { return request; }, until, also);
}

http::ClientAnswer buildAndAsk(Connections& connections, const std::function<NodeRequest()>& request,
                               MonotonicTime until, std::initializer_list<int> also) {
  NodeRequest next = request();
  Attempts attempts(next.method != http::Method::get);
  WriteIndex index(next, connections, attempts);
  for (std::size_t made = 1;; ++made) {
    Duration pause = made % connections.nodes() == 0 ? kRoundPause : 0ms;
    try {
      const auto unusable = probeIndex(connections, index, next, until);
      index.addTo(next);
      http::ClientAnswer response = unusable ? *unusable : connections.askOne(next, until - Clock::now());
      if (unusable) {
        attempts.notApplied(response);
      } else if (index.renewsAfter(response)) {
        attempts.notApplied(response);
        connections.moveOn();  // This node may be the one that is behind.
      } else if (attempts.decided(response)) {
        const bool wanted =
            response.status / 100 == 2 || std::find(also.begin(), also.end(), response.status) != also.end();
        if (!wanted) throw attempts.refused(response);
        return response;
      }
      pause = std::max(pause, pauseAfter(response));
    } catch (const http::ClientError& error) {
      Clock::now() < until ? attempts.silent(error) : attempts.cutShort(error);
    }
    const bool pauseOutlastsTimeout = pause > kRoundPause && Clock::now() + pause >= until;
    // The caller would not know of a pause that a node has asked for, so that pause is taken here.
    const bool roundsAreOver =
        next.maxRounds != 0 && made >= next.maxRounds * connections.nodes() && pause <= kRoundPause;
    if (connections.aborted() || Clock::now() >= until || pauseOutlastsTimeout || roundsAreOver)
      throw attempts.givenUp();
    connections.pause(pause);
    next = request();
  }
}

}  // namespace clusterkit
