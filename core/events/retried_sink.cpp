#include "events/retried_sink.hpp"

#include <bit>
#include <utility>

#include "host/instance/plugin_instance.hpp"
#include "os/waits.hpp"

namespace clusterkit {

RetriedSink::RetriedSink(EventLoop& loop, Log& log, SinkRules rules, Make make)
    : loop_(loop), log_(log), rules_(std::move(rules)), make_(std::move(make)), timer_(loop, [this] {
        createAgain();
      }) {
  try {
    port_ = make_();
  } catch (const PluginError& error) {
    if (isPermanentRefusal(error.status())) throw;
    error_ = error.what();
  }
}

void RetriedSink::start() {
  if (!port_) return retryLater();
  try {
    port_->start();
    started_ = true;
    error_.clear();
  } catch (const PluginError& error) {
    if (failures_ == 0 && isPermanentRefusal(error.status())) throw;
    error_ = error.what();
    port_->leaveLoop();
    retryLater();
  }
}

void RetriedSink::retryLater() {
  timer_.startAfter(backoffPause(failures_, rules_.delivery.backoff, rules_.delivery.maxBackoff));
  if (std::has_single_bit(++failures_))
    log_.warn("sink_not_started", {{"sink", rules_.name}, {"attempt", failures_}, {"reason", error_}});
}

void RetriedSink::createAgain() {
  auto created = lifetime_.guard([this](const std::string& error) {
    error_ = error;
    start();
    if (changed_) changed_();
  });
  const bool taken = creator_.tryRun([this, created] {
    std::string error;
    port_.reset();
    try {
      port_ = make_();
    } catch (const std::exception& failure) {
      error = failure.what();
    }
    loop_.post([finish = created, error]() mutable { finish(error); });
  });
  if (!taken) retryLater();
}

void RetriedSink::deliver(OutgoingEvent event, Answered responded) {
  if (started_) return port_->deliver(std::move(event), std::move(responded));
  loop_.post([responded = std::move(responded)]() mutable { responded({Status::Again, {}, {}}); });
}

void RetriedSink::deliverBatch(std::vector<OutgoingEvent> events, Answered answered) {
  if (started_) return port_->deliverBatch(std::move(events), std::move(answered));
  SinkPort::deliverBatch(std::move(events), std::move(answered));
}

void RetriedSink::stop(MonotonicTime deadline, Task done) {
  if (started_) return port_->stop(deadline, std::move(done));
  timer_.cancel();
  lifetime_ = {};  // An attempt that is in progress must not start its port.
  loop_.post(std::move(done));
}

void RetriedSink::leaveLoop() {
  if (started_) port_->leaveLoop();
}

}  // namespace clusterkit
