#include "controller/probes/sink_watch.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

constexpr Duration kCursorSaveTimeout = std::chrono::seconds(10);
constexpr Duration kMinCopierPoll = std::chrono::milliseconds(20);

}  // namespace

void SinkWatch::poll(bool probesRarely) {
  if (!(probesRarely || pacer_.awaitsDrainedNode()) || coordinator_.now() < pollAt_) return;
  pollAt_ = coordinator_.now() + kInterval;
  probes_.probeAll(kInterval);
}

void SinkWatch::refresh() {
  if (coordinator_.now() < refreshAt_) return;
  refreshAt_ = coordinator_.now() + kMinCopierPoll;
  probes_.probeAll(kInterval);
}

// The pauses grow with the wait, so slow hooks cause little traffic.
std::optional<MonotonicTime> SinkWatch::pollCopiers() {
  const MonotonicTime now = coordinator_.now();
  if (!pacer_.awaitsCopies()) return waitingSince_ = std::nullopt;
  if (waitingSince_ && now < pollCopiersAt_) return pollCopiersAt_;
  const MonotonicTime since = waitingSince_.value_or(now);
  waitingSince_ = since;
  pollCopiersAt_ = now + std::clamp<Duration>((now - since) / 4, kMinCopierPoll, kInterval);
  for (const MemberId node : pacer_.copyingNodes())
    if (node != coordinator_.self()) probes_.probeOne(node, kInterval);
  return pollCopiersAt_;
}

void SinkWatch::update() {
  const MonotonicTime now = coordinator_.now();
  pacer_.onReport(coordinator_.self(), probes_.ownSinks(), now);
  pacer_.update(coordinator_.current(), now);
  if (now < saveAt_) return;
  std::optional<SetSinkCursor> command = pacer_.nextCursor(coordinator_.current(), coordinator_.self());
  if (!command) return;
  saveAt_ = now + kCursorSaveTimeout;
  auto done = [this](const WriteResult& result) {
    if (result.fate == WriteResult::Fate::Applied && result.outcome.applied())
      saveAt_ = coordinator_.now() + kInterval;
    else
      log_.warn("sink_cursor_not_saved",
                {{"sink", kSlowestSinkCursor}, {"reason", result.outcome.message + result.text}});
  };
  coordinator_.propose(*std::move(command), {}, saveAt_, lifetime_.guard(done), Route::HereOnly);
}

}  // namespace clusterkit
