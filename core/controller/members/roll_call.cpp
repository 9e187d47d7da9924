#include "controller/members/roll_call.hpp"

#include <algorithm>
#include <utility>

#include "cluster/replication/serving_monitor.hpp"

namespace clusterkit {
namespace {

constexpr Duration kRollCallPoll = std::chrono::milliseconds(5);
// A client that may only read can cause test writes, so their rate is limited.
constexpr Duration kTestWriteInterval = std::chrono::milliseconds(100);
constexpr Duration kTestWriteTimeout = std::chrono::seconds(5);

}  // namespace

RollCall::RollCall(EventLoop& loop, Coordinator& coordinator, const WriteWatch& watch, Task refresh)
    : loop_(loop),
      coordinator_(coordinator),
      watch_(watch),
      refresh_(std::move(refresh)),
      timer_(loop, [this] { poll(); }) {}

void RollCall::afterLastWrite(std::vector<MemberId> members, Then then) {
  const LogIndex last = std::max(coordinator_.current().appliedIndex, coordinator_.membership()->configIndex);
  open_.push_back({std::move(members), std::move(then), last});
  timer_.startNoLaterThan(loop_.now());
}

void RollCall::afterTestWrite(std::vector<MemberId> members, Then then) {
  queued_.push_back({std::move(members), std::move(then)});
  timer_.startNoLaterThan(loop_.now());
}

void RollCall::cancel() {
  ++writes_;
  for (std::vector<Call>* calls : {&queued_, &writing_, &open_})
    for (Call& call : std::exchange(*calls, {})) call.then(false);
}

// The entry exceeds one packet, because some links lose only large ones.
void RollCall::write() {
  constexpr std::size_t kBytes = 2048;
  writing_ = std::exchange(queued_, {});
  nextWriteAt_ = loop_.now() + kTestWriteInterval;
  auto written = [this, number = ++writes_](const WriteResult& result) {
    if (number != writes_) return;
    for (Call& call : std::exchange(writing_, {}))
      if (result.fate == WriteResult::Fate::Applied)
        afterLastWrite(std::move(call.members), std::move(call.then));
      else
        call.then(false);
  };
  coordinator_.propose(writeProbe(kBytes), {}, loop_.now() + kTestWriteTimeout, lifetime_.guard(written),
                       Route::HereOnly);
}

// One call ends per turn, because a decision may examine every partition.
void RollCall::poll() {
  if (!queued_.empty() && writing_.empty() && loop_.now() >= nextWriteAt_) write();
  if (!open_.empty()) refresh_();
  const auto ended = std::ranges::find_if(open_, [this](const Call& call) {
    return std::ranges::none_of(call.members,
                                [&](MemberId member) { return watch_.awaits(member, call.index); });
  });
  if (ended != open_.end()) {
    Then then = std::move(ended->then);
    open_.erase(ended);
    then(true);
  }
  if (!open_.empty() || !queued_.empty()) timer_.startNoLaterThan(loop_.now() + kRollCallPoll);
}

}  // namespace clusterkit
