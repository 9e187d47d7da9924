#include "controller/probes/sink_watch.hpp"

#include <utility>

namespace clusterkit {
namespace {

constexpr Duration kCursorSaveTimeout = std::chrono::seconds(10);

}  // namespace

void SinkWatch::poll(bool probesRarely) {
  if (!(probesRarely || pacer_.awaitsDrainedNode()) || coordinator_.now() < pollAt_) return;
  pollAt_ = coordinator_.now() + kInterval;
  probes_.probeAll(kInterval);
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
