#include "consul/reads.hpp"

#include <algorithm>
#include <chrono>

#include "api/common/api_answers.hpp"
#include "api/common/stalled_node.hpp"
#include "api/common/stream_authorization.hpp"
#include "consul/writes.hpp"

namespace clusterkit::consul {
namespace {

std::string contactAge(const facade::NodeView& node) {
  const auto age = node.age();
  return node.role == facade::ConsensusRole::Leader || !age ? "0" : std::to_string(age->count());
}

class BlockingQuery final : public http::LongPoll {
 public:
  BlockingQuery(const facade::Cluster& api, LogIndex behind, Subject subject,
                std::optional<http::StreamAuthorization> permit)
      : api_(api), behind_(behind), subject_(std::move(subject)), permit_(std::move(permit)) {}

  std::optional<http::Response> look() override {
    const auto state = api_.reader.state();
    if (permit_ && !permit_->holds(*state))
      throw http::RequestError(http::ErrorCode::forbidden,
                               "Permission denied: the token has ended, or access was closed");
    const LogIndex index = subject_.index(*state);
    // A client that knows more than this node began with another one, or before a recovery.
    const bool ahead = behind_ > state->appliedIndex;
    if (index > behind_ || ahead) return answerFrom(*state, index);
    if (behind_ != LogIndex()) http::requireNotStalled(api_);
    return std::nullopt;
  }

  http::Response giveUp() override {
    const auto state = api_.reader.state();
    return answerFrom(*state, subject_.index(*state));
  }

 private:
  http::Response answerFrom(const ClusterState& state, LogIndex index) const {
    http::Response response = subject_.answer(state);
    response.with("X-Consul-Index", std::to_string(std::max<std::uint64_t>(1, index.value)))
        .with("X-Consul-KnownLeader", api_.reader.membership()->leader ? "true" : "false")
        .with("X-Consul-LastContact", contactAge(api_.local.node()));
    response.position = http::positionOf(state);
    return response;
  }

  const facade::Cluster& api_;
  const LogIndex behind_;
  const Subject subject_;
  const std::optional<http::StreamAuthorization> permit_;  // none: everybody may read it
};

}  // namespace

void answerRead(const facade::Cluster& api, http::Call& call, const Parameters& parameters, Subject subject) {
  const LogIndex behind = parameters.waitBehind();
  const MonotonicTime now = std::chrono::steady_clock::now();
  const Duration wait = parameters.wait();
  const MonotonicTime end = behind == LogIndex() ? now : now + wait;
  const auto state = api.reader.state();
  std::optional<http::StreamAuthorization> permit;
  if (call.rule) permit.emplace(call, *state);
  auto query = std::make_unique<BlockingQuery>(api, behind, std::move(subject), std::move(permit));
  const auto age = parameters.has("max_stale") ? api.local.node().age() : std::nullopt;
  if (parameters.consistency(age) == Parameters::Consistency::Local) {
    http::requireCluster(*state);
    return call.responder.poll(end, std::move(query));
  }
  auto kept = std::make_shared<std::unique_ptr<BlockingQuery>>(std::move(query));
  api.proposer.readBarrier(
      answerDeadline(),
      http::withAnswer<LogIndex>(call.responder, [kept, end](http::Responder& responder, LogIndex) {
        responder.poll(end, std::move(*kept));
      }));
}

}  // namespace clusterkit::consul
