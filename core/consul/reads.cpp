#include "consul/reads.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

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
  BlockingQuery(const facade::Cluster& api, LogIndex behind, MonotonicTime end, Subject subject,
                std::optional<http::StreamAuthorization> permit)
      : api_(api), behind_(behind), end_(end), subject_(std::move(subject)), permit_(std::move(permit)) {}

  void describe(http::Interest& interest) const override { interest = subject_.interest; }

  std::optional<http::Response> look() override {
    const auto state = api_.reader.state();
    requirePermit(*state);
    postponed_ = indexIsSlow(*state);
    if (postponed_) return std::nullopt;
    const LogIndex index = subject_.index(*state);
    if (!isNews(*state, index)) {
      if (behind_ != LogIndex()) http::requireNotStalled(api_);
      return std::nullopt;
    }
    if (auto known = cached(*state)) return withHeaders(*std::move(known), *state, index);
    postponed_ = responseIsSlow(*state);
    if (postponed_) return std::nullopt;
    return withHeaders(subject_.answer(*state), *state, index);
  }

  http::Response giveUp() override {
    const auto state = api_.reader.state();
    const LogIndex index = subject_.index(*state);
    return withHeaders(subject_.answer(*state), *state, index);
  }

  http::Continuation offloaded(bool last) override {
    if (!std::exchange(postponed_, false)) {
      if (!last) return {};
      const auto state = api_.reader.state();
      if (!indexIsSlow(*state) && (cached(*state) || !responseIsSlow(*state))) return {};
    }
    return [query = *this, last](http::Responder& responder) { query.finishSlowly(responder, last); };
  }

 private:
  // Runs on the render thread. If only the index was slow and nothing has changed, the wait continues on the
  // loop.
  void finishSlowly(http::Responder& responder, bool last) const {
    const auto state = api_.reader.state();
    if (!last) requirePermit(*state);
    const LogIndex index = subject_.index(*state);
    if (!last && !isNews(*state, index) && std::chrono::steady_clock::now() < end_)
      return responder.poll(end_, std::make_unique<BlockingQuery>(*this));
    responder.respond(withHeaders(subject_.answer(*state), *state, index));
  }

  void requirePermit(const ClusterState& state) const {
    if (permit_ && !permit_->holds(state))
      throw http::RequestError(http::ErrorCode::forbidden, "the token has ended, or access was closed");
  }

  // A client with a higher index than this node's got it from another node, or before a recovery.
  bool isNews(const ClusterState& state, LogIndex index) const {
    return index > behind_ || behind_ > state.appliedIndex;
  }
  bool indexIsSlow(const ClusterState& state) const {
    return subject_.indexIsSlow && subject_.indexIsSlow(state);
  }
  bool responseIsSlow(const ClusterState& state) const {
    return subject_.responseIsSlow && subject_.responseIsSlow(state);
  }
  std::optional<http::Response> cached(const ClusterState& state) const {
    return subject_.cached ? subject_.cached(state) : std::nullopt;
  }

  http::Response withHeaders(http::Response response, const ClusterState& state, LogIndex index) const {
    response.with("X-Consul-Index", std::to_string(std::max<std::uint64_t>(1, index.value)))
        .with("X-Consul-KnownLeader", api_.reader.membership()->leader ? "true" : "false")
        .with("X-Consul-LastContact", contactAge(api_.local.node()));
    response.position = http::positionOf(state);
    return response;
  }

  const facade::Cluster& api_;
  const LogIndex behind_;
  const MonotonicTime end_;
  const Subject subject_;
  const std::optional<http::StreamAuthorization> permit_;  // unset if everybody may read it
  bool postponed_ = false;                                 // look() has left a step to the render thread
};

}  // namespace

http::Interest interestIn(std::initializer_list<http::Topic> topics) {
  http::Interest interest;
  for (const http::Topic topic : topics) interest.subjects.push_back(http::subjectOf(topic));
  return interest;
}

void respondToRead(const facade::Cluster& api, http::Call& call, const Parameters& parameters,
                   Subject subject) {
  const LogIndex behind = parameters.waitBehind();
  const MonotonicTime now = std::chrono::steady_clock::now();
  const Duration wait = parameters.wait();
  const MonotonicTime end = behind == LogIndex() ? now : now + wait;
  const auto state = api.reader.state();
  std::optional<http::StreamAuthorization> permit;
  if (call.rule) permit.emplace(call, *state);
  auto query = std::make_unique<BlockingQuery>(api, behind, end, std::move(subject), std::move(permit));
  const auto age = parameters.has("max_stale") ? api.local.node().age() : std::nullopt;
  if (parameters.consistency(age) == Parameters::Consistency::Local) {
    http::requireCluster(*state);
    return call.responder.poll(end, std::move(query));
  }
  auto kept = std::make_shared<std::unique_ptr<BlockingQuery>>(std::move(query));
  api.proposer.readBarrier(
      responseDeadline(),
      http::withAnswer<LogIndex>(call.responder, [kept, end](http::Responder& responder, LogIndex) {
        responder.poll(end, std::move(*kept));
      }));
}

}  // namespace clusterkit::consul
