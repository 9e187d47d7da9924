#include "isolation/process_sink.hpp"

#include <chrono>
#include <utility>

#include "base/text.hpp"
#include "events/retried_sink.hpp"
#include "host/instance/plugin_instance.hpp"

namespace clusterkit {
namespace {

constexpr Duration kMaxNodeDelay = std::chrono::seconds(5);
constexpr Duration kStopPollInterval = std::chrono::milliseconds(100);
constexpr Duration kTimeToEndUnstopped = std::chrono::seconds(1);

// This is a PluginError from the process, whose message is already complete.
class RemotePluginError final : public PluginError {
 public:
  RemotePluginError(const PluginName& plugin, const isolation::Reply& refusal)
      : PluginError(plugin, "", toStatus(refusal.status), ""), text_(oneLine(refusal.text)) {
    setWhyNotCreated(oneLine(refusal.whyNotCreated));
  }
  const char* what() const noexcept override { return text_.what(); }

 private:
  std::runtime_error text_;
};

}  // namespace

ProcessSink::ProcessSink(std::shared_ptr<const IsolatedPlugin> plugin,
                         std::map<std::string, std::string> provided, SinkRules rules, SinkUse use,
                         HostParts parts, const std::atomic<bool>& nodeStops)
    : plugin_(std::move(plugin)),
      provided_(std::move(provided)),
      nodeStops_(nodeStops),
      rules_(std::move(rules)),
      use_(use),
      loop_(parts.loop),
      log_(parts.log),
      restarts_(parts.metrics.counter("clusterkit_sink_restarts_total",
                                      "Times that the process of a hook sink has ended and is started again.",
                                      {{"sink", rules_.name}})),
      reports_(rules_.name, parts.log, parts.metrics),
      thread_([this] { run(); }) {
  std::unique_lock lock(mutex_);
  // A plugin whose options are unknown has already delayed the node once, so the node does not wait again.
  if (use_ == SinkUse::Check)
    awaitProcess(lock, created_);
  else if (plugin_->knowsOptions())
    progressed_.wait_for(lock, kMaxNodeDelay, [this] { return created_ || firstEnd_; });
  if (use_ == SinkUse::Run) awaited_ = false;
  if (created_ || !firstEnd_ || (use_ == SinkUse::Run && !firstEnd_->isPermanent())) return;
  lock.unlock();
  finish();
  throwFirstEnd("create");
}

bool ProcessSink::End::isPermanent() const {
  return refusal && isPermanentRefusal(toStatus(refusal->status));
}

ProcessSink::~ProcessSink() { finish(); }

void ProcessSink::finish() {
  change([this] {
    if (!stopAt_) stopAt_ = std::chrono::steady_clock::now() + kTimeToEndUnstopped;
  });
  thread_.join();
}

// A stopping node waits for the worker that blocks here, and then discards what the worker has created.
void ProcessSink::awaitProcess(std::unique_lock<std::mutex>& lock, const bool& wanted) {
  while (!wanted && !firstEnd_ && !nodeStops_) progressed_.wait_for(lock, kStopPollInterval);
}

// This needs no lock, because firstEnd_ never changes once it is set.
void ProcessSink::throwFirstEnd(const char* function) const {
  const End end = firstEnd_.value_or(End());
  const PluginName name{std::string(roleOfKind(plugin_->standIn().kind)), plugin_->standIn().id, rules_.name};
  if (!end.refusal) throw PluginError(name, function, Status::Unavailable, end.reason);
  if (end.refusal->ofConfiguration) throw ConfigError(end.reason);
  throw RemotePluginError(name, *end.refusal);
}

void ProcessSink::probe() {
  change([this] { probeWanted_ = true; });
  std::unique_lock lock(mutex_);
  awaitProcess(lock, probed_);
  if (!probed_ && firstEnd_) throwFirstEnd("probe");
}

void ProcessSink::start() {
  change([this] {
    startWanted_ = true;
    awaited_ = false;
  });
}

void ProcessSink::deliver(OutgoingEvent event, Answered answered) {
  enqueue({{std::move(event)}, std::move(answered), false});
}

void ProcessSink::deliverBatch(std::vector<OutgoingEvent> events, Answered answered) {
  enqueue({std::move(events), std::move(answered), true});
}

void ProcessSink::enqueue(Order order) {
  change([&] {
    if (ready_ && order.events.size() <= maxBatch_)
      orders_.push_back(std::move(order));
    else
      answer(std::move(order.answered), {Status::Again, {}, {}});
  });
}

void ProcessSink::answer(Answered responded, SinkAnswer result) {
  loop_.post([responded = std::move(responded), result = std::move(result)]() mutable {
    responded(std::move(result));
  });
}

// A timer keeps the deadline, because the thread may need longer to kill a process that does not stop.
void ProcessSink::stop(MonotonicTime deadline, Task done) {
  const auto finishOnce = [once = std::make_shared<Task>(std::move(done))] {
    if (Task task = std::exchange(*once, nullptr)) task();
  };
  loop_.timerAt(deadline, finishOnce);
  change([&] {
    stopAt_ = deadline;
    stopped_ = finishOnce;
  });
}

bool ProcessSink::ready() const {
  const std::lock_guard lock(mutex_);
  return ready_;
}

std::optional<SinkProcessStatus> ProcessSink::process() const {
  const std::lock_guard lock(mutex_);
  SinkProcessStatus status = status_;
  status.recentRestarts = crashes_.count(std::chrono::steady_clock::now());
  return status;
}

void ProcessSink::onChange(std::function<void()> changed) {
  const std::lock_guard lock(mutex_);
  changed_ = std::move(changed);
}

}  // namespace clusterkit
