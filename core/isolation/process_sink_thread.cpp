// The thread of a ProcessSink. It runs one process after another, each from its start to its end.
#include <pthread.h>

#include <algorithm>
#include <chrono>
#include <exception>
#include <utility>

#include "base/text.hpp"
#include "base/units.hpp"
#include "events/plugin_sink.hpp"
#include "isolation/process_sink.hpp"
#include "os/waits.hpp"

namespace clusterkit {
namespace {

using isolation::ProcessEnded;
using isolation::Reply;
using isolation::SinkProcess;

// A delivery hangs this long after its deadline. A plugin that keeps the deadline needs a moment to respond.
constexpr Duration kHangsAfter = std::chrono::seconds(2);
constexpr Duration kLastMessagesTimeout = std::chrono::milliseconds(100);
// Each step of a start may take the sink's timeout, clamped to these bounds.
constexpr Duration kMinStep = std::chrono::seconds(10), kMaxStep = std::chrono::seconds(60);
constexpr Duration kTimeToDestroy = std::chrono::seconds(1);
// After a process has run this long, the next pause is the shortest again.
constexpr Duration kStableUptime = std::chrono::minutes(1);
constexpr Duration kMaxRetryAfter = std::chrono::milliseconds(UINT32_MAX);

MonotonicTime steadyNow() { return std::chrono::steady_clock::now(); }

class PluginRefusal : public ProcessEnded {
 public:
  explicit PluginRefusal(Reply said) : ProcessEnded(oneLine(said.text)), reply(std::move(said)) {}
  Reply reply;
};

class DeliveryTimedOut : public ProcessEnded {
 public:
  using ProcessEnded::ProcessEnded;
};

}  // namespace

void ProcessSink::run() {
  pthread_setname_np(pthread_self(), "ck-sink");
  for (Duration pause{};;) {
    const MonotonicTime born = steadyNow();
    hasDelivered_ = false;
    const std::optional<End> end = live();
    reports_.processEnded();
    if (!end || stopTime()) break;
    if (hasDelivered_ || steadyNow() - born >= kStableUptime) pause = {};
    pause = doubledPause(pause, rules_.delivery.backoff, rules_.delivery.maxBackoff);
    bury(*end, pause);
    std::unique_lock lock(mutex_);
    if (progressed_.wait_for(lock, pause, [this] { return stopAt_.has_value(); })) break;
  }
  respondToOpen({Status::Cancelled, "the sink has stopped", {}});
  reportStopped();
}

// Runs one process, and returns why it ended. Returns nothing if the sink was stopped.
std::optional<ProcessSink::End> ProcessSink::live() try {
  SinkProcess process(plugin_->launch(),
                      [this](std::string_view bytes) { reports_.printed(bytes, steadyNow()); });
  const std::uint64_t pid = ask(process, plugin_->loadRequest(), "load the plugin").pid;
  change([&] { status_.pid = pid; });
  isolation::Create create = plugin_->createRequest();
  for (const auto& [key, text] : provided_) create.provided.push_back({key, text, {}, {}});
  create.concurrency = rules_.delivery.concurrency;
  create.logLevel = reports_.logLevel();
  maxBatch_ = std::clamp<std::size_t>(ask(process, create, "create the sink").maxBatch, 1, CK_SINK_MAX_BATCH);
  change([this] { created_ = true; });
  serve(process);
  return std::nullopt;
} catch (const PluginRefusal& no) {
  return End{no.what(), no.reply};
} catch (const DeliveryTimedOut& late) {
  return End{late.what(), {}, true};
} catch (const std::exception& error) {
  return End{error.what()};
}

void ProcessSink::serve(SinkProcess& process) {
  for (;;) {
    std::unique_lock lock(mutex_);
    const bool toProbe = std::exchange(probeWanted_, false), toStart = startWanted_ && !ready_;
    const std::optional<MonotonicTime> stopAt = stopAt_;
    const std::uint64_t pid = status_.pid;
    lock.unlock();
    if (stopAt) return leave(process, *stopAt);
    if (toProbe) {
      ask(process, isolation::Probe(), "probe the sink");
      change([this] { probed_ = true; });
    } else if (toStart) {
      ask(process, isolation::Start(), "start the sink");
      log_.info("sink_process_started", {{"sink", rules_.name}, {"pid", pid}});
      change([this] {
        ready_ = true;
        if (changed_) loop_.post(changed_);
      });
    }
    if (toProbe || toStart) continue;  // other orders may have come meanwhile
    sendOrders(process);
    if (receiveReply(process, hangsAt())) isolation::refuseGarbage();
    if (steadyNow() >= hangsAt()) checkHang(process);
  }
}

// Deliveries are numbered in the order of their deadlines.
MonotonicTime ProcessSink::hangsAt() const {
  return sent_.empty() ? MonotonicTime::max() : sent_.begin()->second.deadline + grace_ + kHangsAfter;
}

// If the node itself was paused, the response may be waiting in the channel.
void ProcessSink::checkHang(SinkProcess& process) {
  for (const MonotonicTime end = steadyNow() + kLastMessagesTimeout; steadyNow() < end;) {
    if (receiveReply(process, end)) isolation::refuseGarbage();
    if (steadyNow() < hangsAt()) return;
  }
  throw DeliveryTimedOut("its process hangs: no response within the timeout of " +
                         formatDuration(rules_.timeout));
}

void ProcessSink::sendOrders(SinkProcess& process) {
  std::unique_lock lock(mutex_);
  std::deque<Order> orders = std::exchange(orders_, {});
  lock.unlock();
  for (Order& order : orders) {
    sent_.emplace(++lastDelivery_, Sent{order.events.front().deadline, std::move(order.answered)});
    isolation::DeliverBatch batch;
    for (const OutgoingEvent& event : order.events)
      batch.events.push_back({flatten(event), lastDelivery_, reports_.logLevel()});
    if (order.isBatch && maxBatch_ > 1)
      process.send(std::move(batch));
    else
      process.send(std::move(batch.events.front()));
  }
}

// The plugin may still log from `destroy` after the reply. The exit of the process ends the wait by throwing
// ProcessEnded.
void ProcessSink::leave(SinkProcess& process, MonotonicTime deadline) {
  ask(process, isolation::Stop{deadline}, "stop");
  respondToOpen({Status::Cancelled, "the sink has stopped", {}});
  reportStopped();
  for (const MonotonicTime end = steadyNow() + kTimeToDestroy; steadyNow() < end;) receiveReply(process, end);
}

Reply ProcessSink::ask(SinkProcess& process, const isolation::Message& request, const char* doing) {
  const Duration limit = std::clamp(rules_.timeout, kMinStep, kMaxStep);
  process.send(request);
  for (MonotonicTime end = steadyNow() + limit; steadyNow() < end;) {
    end = std::min(end, stopTime().value_or(end));
    std::optional<Reply> reply = receiveReply(process, end);
    if (!reply) continue;
    if (reply->status != CK_OK) throw PluginRefusal(std::move(*reply));
    return std::move(*reply);
  }
  throw ProcessEnded("its process hangs: it did not " + std::string(doing) + " within " +
                     formatDuration(limit));
}

// Handles at most one message, so that the caller can check for new orders in between.
std::optional<Reply> ProcessSink::receiveReply(SinkProcess& process, MonotonicTime until) {
  std::optional<isolation::Message> message = process.receive(until, wake_.descriptor());
  if (!message)
    wake_.lower();
  else if (auto* reply = std::get_if<Reply>(&*message))
    return std::move(*reply);
  else if (const auto* result = std::get_if<isolation::Answer>(&*message))
    take(*result);
  else if (const auto* line = std::get_if<isolation::LogLine>(&*message))
    reports_.take(*line, steadyNow());
  else if (const auto* measure = std::get_if<isolation::Measure>(&*message))
    reports_.take(*measure);
  else if (const auto* fatal = std::get_if<isolation::Fatal>(&*message))
    throw ProcessEnded("the plugin has ended itself: " + oneLine(fatal->text));
  else
    isolation::refuseGarbage();
  return std::nullopt;
}

void ProcessSink::take(const isolation::Answer& result) {
  auto sent = sent_.extract(result.delivery);
  if (!sent) isolation::refuseGarbage();
  if (result.status == CK_OK) hasDelivered_ = true;
  answer(std::move(sent.mapped().answered),
         {toStatus(result.status), oneLine(result.text),
          std::clamp(result.retryAfter, Duration(0), kMaxRetryAfter), SinkAnswer::Death::None, result.done});
}

void ProcessSink::bury(const End& end, Duration pause) {
  change([&] {
    if (!firstEnd_) firstEnd_ = end;
    ready_ = false;
    status_ = {0, status_.restarts + 1, end.reason};
    if (!end.timedOut && !end.refusal) crashes_.add(std::chrono::steady_clock::now());
    if (changed_) loop_.post(changed_);
    if (awaited_ && !probed_ && (use_ == SinkUse::Check || end.isPermanent())) return;
    restarts_.add(1);
    log_.warn("sink_process_ended",
              {{"sink", rules_.name}, {"reason", end.reason}, {"restart_in_ms", pause}});
  });
  if (end.timedOut && sent_.size() == 1) return respondToOpen({Status::Timeout, end.reason, {}});
  respondToOpen({Status::Unavailable,
                 end.reason,
                 {},
                 sent_.size() == 1 ? SinkAnswer::Death::Alone : SinkAnswer::Death::Shared});
}

// Completes the events that the process has received with `result`. Queued events get Status::Again.
void ProcessSink::respondToOpen(const SinkAnswer& result) {
  const std::lock_guard lock(mutex_);
  ready_ = false;
  for (auto& [delivery, sent] : std::exchange(sent_, {})) answer(std::move(sent.answered), result);
  for (Order& order : std::exchange(orders_, {})) answer(std::move(order.answered), {Status::Again, {}, {}});
}

void ProcessSink::reportStopped() {
  const std::lock_guard lock(mutex_);
  status_.pid = 0;
  if (stopped_) loop_.post(std::exchange(stopped_, nullptr));
}

std::optional<MonotonicTime> ProcessSink::stopTime() const {
  const std::lock_guard lock(mutex_);
  return stopAt_;
}

}  // namespace clusterkit
