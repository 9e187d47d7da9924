#include "per_event_runner.hpp"

#include <algorithm>

#include "environment.hpp"
#include "partition_call.hpp"

namespace clusterkit::script {
namespace {

constexpr int kTryAgain = 75;  // EX_TEMPFAIL of sysexits.h
constexpr std::chrono::nanoseconds kCancelGrace = std::chrono::milliseconds(500);

}  // namespace

PerEventRunner::PerEventRunner(Host host, Settings settings) : host_(host), settings_(std::move(settings)) {}

void PerEventRunner::cancel() {
  cancelled_ = true;
  cancelFlag_.raise();
}

Verdict PerEventRunner::deliverBatch(SinkBatch& batch) try {
  const Event& event = batch.events.front();
  if (cancelled_) return retry("the sink is stopping");
  OutputLog output(host_, settings_.name, settings_.maxOutput, settings_.damper.get(), settings_.secrets);
  output.begin(event.seq());
  const Launch launch{settings_.file, settings_.arguments, environmentOf(settings_, &event),
                      settings_.directory};
  ScriptProcess process(host_, launch, output);
  for (const Event& each : batch.events) {
    process.send(each.json());
    process.send("\n");
  }
  process.closeInputWhenSent();
  const Ended ended = runToEnd(process, event.deadline());
  // Exit code 0 after SIGTERM says that the script obeyed, not that it had finished its work.
  const std::optional<ExitStatus> exit = process.exit();
  if (ended == Ended::byCancel || !exit) return retry("the sink is stopping");
  const ExitStatus status = *exit;
  if (ended == Ended::byItself && status.kind == ExitStatus::Kind::code && status.number == 0) return ack();
  const bool showsOutput = settings_.maxOutput != 0 || isPartitionCall(event);
  const std::string lastLine = showsOutput ? output.lastLine() : "";
  const std::string reason = describeFailure(status, settings_.file, lastLine);
  if (ended == Ended::byDeadline) return retry("deadline exceeded, " + reason);
  return verdictOf(status, reason);
} catch (const LaunchFailure& failure) {
  if (settings_.damper->admits(failure.what(), host_.now()))
    host_.log(CK_LOG_ERROR, "script_not_run",
              {{"seq", batch.events.front().seq()}, {"reason", failure.what()}});
  return failure.transient() ? retry(failure.what()) : settings_.failed(failure.what());
}

// A process that even SIGKILL does not end is waited for, since another one beside it would break the order;
// unless the node stops.
PerEventRunner::Ended PerEventRunner::runToEnd(ScriptProcess& process, std::uint64_t deadline) {
  Ended ended = Ended::byItself;
  while (!process.exit() && !(cancelled_ && process.stuck())) {
    const bool untouched = ended == Ended::byItself;
    process.step(untouched ? deadline : 0, ended == Ended::byCancel ? -1 : cancelFlag_.descriptor());
    if (process.exit()) break;
    if (cancelled_ && ended != Ended::byCancel) {
      ended = Ended::byCancel;
      process.terminate(std::min(settings_.killAfter, kCancelGrace));
    } else if (untouched && deadline != 0 && host_.now() >= deadline) {
      ended = Ended::byDeadline;
      process.terminate(settings_.killAfter);
    }
  }
  return ended;
}

Verdict PerEventRunner::verdictOf(const ExitStatus& status, const std::string& reason) const {
  if (status.kind == ExitStatus::Kind::unknown) return retry(reason);
  if (status.kind == ExitStatus::Kind::code && status.number == kTryAgain) return retry(reason);
  return settings_.failed(reason);
}

}  // namespace clusterkit::script
