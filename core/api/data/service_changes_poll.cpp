#include "api/data/service_changes_poll.hpp"

#include <chrono>
#include <memory>
#include <utility>

#include "api/common/api_answers.hpp"
#include "api/common/stalled_node.hpp"
#include "api/common/stream_authorization.hpp"
#include "api/common/subjects.hpp"

namespace clusterkit::http {

class ServiceChanges::Poll final : public LongPoll {
 public:
  Poll(ServiceChanges& owner, const Call& call, ServiceWatch watch, bool waits)
      : owner_(owner),
        api_(owner.api_),
        watch_(std::move(watch)),
        waits_(waits),
        coding_(SharedResponses::codingFor(call.request)),
        permit_(call, *api_.reader.state()) {}

  void describe(Interest& interest) const override { interest.subjects = {serviceSubject(watch_.service())}; }

  std::optional<Response> look() override {
    const auto state = api_.reader.state();
    permit_.require(*state);
    if (!watch_.hasNews(*state)) {
      if (waits_) requireNotStalled(api_);
      return std::nullopt;
    }
    if (std::optional<Response> known = cached(*state)) return known;
    postponed_ = watch_.isLarge(*state);
    return postponed_ ? std::nullopt : std::optional(changes(*state));
  }

  Response giveUp() override {
    const auto state = api_.reader.state();
    permit_.require(*state);
    if (watch_.isAheadOf(*state)) refuseCursorAhead();
    if (watch_.hasNews(*state) || watch_.hasMoved()) return changes(*state);
    Response unchanged;
    unchanged.status = 204;
    unchanged.position = positionOf(*state);
    return unchanged;
  }

  Continuation offloaded(bool last) override {
    if (!postponed_ && last) {
      const auto state = api_.reader.state();
      postponed_ = watch_.hasNews(*state) && watch_.isLarge(*state);
    }
    if (!postponed_) return {};
    return [poll = *this](Responder& to) { to.respond(Poll(poll).giveUp()); };
  }

 private:
  SharedResponses& cacheFor(const ClusterState& state) const {
    return watch_.needsFullList(state) ? owner_.lists_ : owner_.deltas_;
  }

  std::optional<Response> cached(const ClusterState& state) const {
    const std::string key = watch_.responseKey(state);
    std::optional<Response> known =
        cacheFor(state).find(state, {key, changedAt(state, watch_.service()), coding_});
    if (known) known->position = positionOf(state);
    return known;
  }

  Response changes(const ClusterState& state) const {
    const std::string key = watch_.responseKey(state);
    Response response = cacheFor(state).respond(state, {key, changedAt(state, watch_.service()), coding_},
                                                [&] { return watch_.json(state); });
    response.position = positionOf(state);
    return response;
  }

  ServiceChanges& owner_;
  const Cluster& api_;
  ServiceWatch watch_;
  const bool waits_;
  const SharedResponses::Coding coding_;
  const StreamAuthorization permit_;
  bool postponed_ = false;  // The response is left to the render thread.
};

void ServiceChanges::serve(Call& call, ServiceWatch watch, Duration wait) {
  call.responder.poll(std::chrono::steady_clock::now() + wait,
                      std::make_unique<Poll>(*this, call, std::move(watch), wait > Duration{}));
}

}  // namespace clusterkit::http
