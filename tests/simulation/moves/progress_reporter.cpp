#include "simulation/moves/progress_reporter.hpp"

#include <algorithm>

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kReportHeartbeat = 500ms, kMinReportPause = 10ms, kReconnectPause = 250ms;
constexpr Duration kAdmissionPause = 50ms, kReportTimeout = 1s, kProgramSignOffTimeout = 2s;

}  // namespace

ProgressReporter::ProgressReporter(Process& process, std::function<ProgramReport()> read, OnGrant onGrant)
    : process_(process),
      read_(std::move(read)),
      onGrant_(std::move(onGrant)),
      next_(process.loop, [this] { send(); }) {}

// The timer is pending except while a report is under way.
void ProgressReporter::update() {
  hasChanged_ = true;
  if (next_.pending()) next_.startNoLaterThan(std::max(notBefore_, process_.loop.now()));
}

void ProgressReporter::send() {
  hasChanged_ = false;
  const ProgramReport report = read_();
  const auto handler = [report](ProgramHost& host, const Respond<ProgramGrant>& respond) {
    respond(host.report(report));
  };
  const auto done = [this, report, sentAt = process_.loop.now()](const std::optional<ProgramGrant>& grant) {
    if (hasSignedOff_) return;
    if (grant) take(*grant, sentAt);
    if (grant) onGrant_(report, *grant);
    notBefore_ = process_.loop.now() + (grant ? kMinReportPause : kReconnectPause);
    const Duration interval = startIndex_ ? kReportHeartbeat : kAdmissionPause;
    next_.startAt(hasChanged_ ? notBefore_ : std::max(notBefore_, sentAt + interval));
  };
  process_.askNode<ProgramGrant>(process_.machine.member, kReportTimeout, handler, done);
}

void ProgressReporter::take(const ProgramGrant& grant, MonotonicTime sentAt) {
  if (grant.isRequired && !grant.isAdmitted) return;
  startIndex_ = std::min(startIndex_.value_or(grant.index), grant.index);
  leadIndex_ = grant.index;
  leadEnd_ = grant.lease > Duration() ? sentAt + grant.lease : MonotonicTime::max();
}

void ProgressReporter::signOff(const std::function<void()>& done) {
  hasSignedOff_ = true;
  next_.cancel();
  startIndex_.reset();
  const auto handler = [report = read_()](ProgramHost& host, const Respond<bool>& respond) {
    host.signOff(report.program, report.run, [respond] { respond(true); });
  };
  process_.askNode<bool>(process_.machine.member, kProgramSignOffTimeout, handler,
                         [done](std::optional<bool>) { done(); });
}

}  // namespace clusterkit::sim
