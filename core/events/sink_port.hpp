// One hook sink as its schedule sees it. Four implementers: a plugin that blocks (simple_sink), a plugin
// that answers later (async_sink), functions of an embedding program (callback_sink), a plugin in a process of its own
// (isolation/process_sink). Everything [loop].
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/call_outcome.hpp"
#include "cluster/model/event.hpp"
#include "events/abi_event.hpp"
#include "events/sink_status.hpp"

namespace clusterkit {

// What became of one delivery.
struct SinkAnswer {
  Status status = Status::Ok;
  std::string text;       // for people; why it failed
  Duration retryAfter{};  // not earlier than this; 0: by the sink's own backoff
  // The sink's process has died meanwhile: with only this event under way, or with others too.
  enum class Death : std::uint8_t { None, Alone, Shared };
  Death death = Death::None;
  std::uint64_t done = 0;  // In a batch that has failed, this many events were delivered first.
  bool threw = false;      // A hook of the embedding program has thrown `text`, which counts as a delivery.

  // Worth another attempt. What is neither done nor this is given up at once.
  bool mayRetry() const {
    return status == Status::Retry || status == Status::Again || status == Status::Timeout ||
           status == Status::Cancelled || status == Status::Unavailable;
  }
};

struct OutgoingEvent {
  std::shared_ptr<const ClusterEvent> event;
  std::shared_ptr<const std::string> json;  // one line, without its end
  std::uint32_t attempt = 1;
  MonotonicTime deadline;
  // This replaces `event` and `json` for something that is not in the log.
  std::shared_ptr<const FlatEvent> local = {};
};

class SinkPort {
 public:
  using Answered = UniqueFunction<void(SinkAnswer)>;

  virtual ~SinkPort() = default;
  // Looks whether it would work, before it takes another one's place. May block; before start(), on any
  // thread. Throws PluginError.
  virtual void probe() {}
  // Throws PluginError.
  virtual void start() {}
  // Answers exactly once, on the loop, never inside this call; possibly long after the deadline.
  virtual void deliver(OutgoingEvent event, Answered answered) = 0;
  // deliverBatch() works like deliver() for 1 to maxBatch() events. The limit is known once the port is ready.
  virtual std::size_t maxBatch() const { return 1; }
  virtual void deliverBatch(std::vector<OutgoingEvent> events, Answered answered) {
    deliver(std::move(events.front()), std::move(answered));
  }
  // Asks what is under way to end. Done: nothing is any more; or the time is over, and what is left behind
  // may never be destroyed under its own threads.
  virtual void stop(MonotonicTime deadline, Task done) = 0;
  // The loop's last call, after a stop: from now on it may be destroyed on any one thread, and that may
  // block.
  virtual void leaveLoop() {}

  // Of a sink with a process of its own. It gets no events while that is not ready. `changed` runs on the loop when
  // there is news of the process; given before start().
  virtual bool ready() const { return true; }
  virtual std::optional<SinkProcessStatus> process() const { return std::nullopt; }
  virtual std::string startError() const { return {}; }  // Returns why the plugin has not started yet.
  virtual void onChange(std::function<void()> /*changed*/) {}
};

}  // namespace clusterkit
