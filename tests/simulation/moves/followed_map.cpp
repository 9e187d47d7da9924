#include "simulation/moves/followed_map.hpp"

#include <algorithm>

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kMapWait = 5s, kMapGrace = 3s, kMinGoodLease = 400ms, kMinLeaseWait = 50ms;
constexpr Duration kPauseAfterLag = 50ms;
constexpr MonotonicTime kNoLeaseEnd = MonotonicTime::max();

}  // namespace

void NodeRotation::failed() {
  MoveWorld& world = process_.world;
  if (!world.plan.usesOtherNodes) return;
  const auto next = world.machines.upper_bound(node_);
  node_ = (next != world.machines.end() ? next : world.machines.begin())->first;
}

void NodeRotation::succeeded() {
  if (node_ != process_.machine.member && process_.world.dice.oneIn(10)) node_ = process_.machine.member;
}

void FollowedMap::atLeast(LogIndex index, const std::function<void()>& then) {
  if (known_ && version() >= index) return then();
  request({}, kMinGoodLease, [this, index, then](bool) {
    process_.loop.timerAfter(known_ && version() >= index ? Duration() : kPauseAfterLag,
                             [this, index, then] { atLeast(index, then); });
  });
}

void FollowedMap::poll() {
  const bool isLimited = mapEnd_ != kNoLeaseEnd;
  const Duration left = mapEnd_ - process_.loop.now();
  const Duration wait = isLimited ? std::clamp(left / 3, kMinLeaseWait, kMapWait) : kMapWait;
  const Duration grace = isLimited && left > Duration() ? std::max(left / 3, kMinGoodLease) : kMapGrace;
  request(wait, grace, [this](bool isGood) {
    isGood ? rotation_.succeeded() : rotation_.failed();
    process_.loop.timerAfter(isGood ? Duration() : kPauseAfterLag, [this] { poll(); });
  });
}

void FollowedMap::request(Duration wait, Duration grace, std::function<void(bool)> done) {
  const auto handler = [since = version(), wait](ProgramHost& host, Respond<MapResponse> respond) {
    host.pollMap(since, wait, std::move(respond));
  };
  const auto apply = [this, sentAt = process_.loop.now(),
                      then = std::move(done)](std::optional<MapResponse> response) {
    if (!response) return then(false);
    MoveWorld& world = process_.world;
    const Duration lag = world.dice.oneIn(5) ? world.upTo(world.plan.maxMapLag) : Duration();
    process_.loop.timerAfter(
        lag, [this, sentAt, then, received = *std::move(response)] { then(take(sentAt, received)); });
  };
  process_.askNode<MapResponse>(rotation_.node(), wait + grace, handler, apply);
}

bool FollowedMap::take(MonotonicTime sentAt, const MapResponse& response) {
  if (response.state->appliedIndex < version()) return false;
  known_ = response.state;
  if (!response.lease) {
    end_ = mapEnd_ = kNoLeaseEnd;
  } else {
    if (mapEnd_ == kNoLeaseEnd) end_ = mapEnd_ = {};
    mapEnd_ = std::max(mapEnd_, sentAt + *response.lease);
    const NodeRecord* node = known_->findNode(process_.machine.member);
    if (node == nullptr || (node->status != NodeStatus::Suspect && node->status != NodeStatus::Down))
      end_ = std::max(end_, sentAt + *response.lease);
  }
  onChange_();
  return response.lease.value_or(kMinGoodLease) >= kMinGoodLease;
}

}  // namespace clusterkit::sim
