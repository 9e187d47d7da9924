#include "simulation/moves/program_host.hpp"

#include <utility>

#include "cluster/model/copy_waits.hpp"
#include "cluster/serving/stall_detector.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kLeaseTick = 200ms, kLeaseTickSlack = 100ms;
constexpr Duration kMaxHostPause = 1s;

}  // namespace

ProgramHost::ProgramHost(EventLoop& loop, Log& log, Coordinator& coordinator, LeaderDuties& duties)
    : loop_(loop),
      coordinator_(coordinator),
      lease_(coordinator.self()),
      age_(
          loop, [&loop] { return loop.now(); },
          [this](StateAge::Confirmed confirmed) { confirmState(std::move(confirmed)); }),
      agent_({loop,
              log,
              coordinator,
              {coordinator.self(), coordinator.boot()},
              [this] {
                table_.follow(coordinator_.current(), expire());
                return table_.runs();
              },
              [this] { return programLeaseFor(lease_.duration()); }}) {
  coordinator.addObserver(*this);
  duties.readLagFrom([this] { return lease_.isLagging(loop_.now()); });
  duties.readSinksFrom(
      [this] { return table_.progress(coordinator_.current(), coordinator_.self(), expire()); });
  loop_.post([this] { tick(); });
}

void ProgramHost::tick() {
  age_.tick(static_cast<bool>(coordinator_.membership()->leader));
  loop_.patientTimerAt(loop_.now() + kLeaseTick, kLeaseTickSlack, [this] { tick(); });
}

void ProgramHost::confirmState(StateAge::Confirmed confirmed) {
  auto done = [this, began = loop_.now(), then = std::move(confirmed)](const Result<LogIndex>& result) {
    if (!result.ok()) return;
    lease_.confirm(began, coordinator_.current());
    then(coordinator_.current().mapEpoch());
  };
  coordinator_.readBarrier(loop_.now() + StallDetector::kStallAfter, lifetime_.guard(std::move(done)));
}

MonotonicTime ProgramHost::expire() {
  const MonotonicTime now = loop_.now();
  if (now - std::exchange(expiredAt_, now) > kMaxHostPause) table_.forgive(now);
  table_.expire(now, programLeaseFor(lease_.duration()));
  return now;
}

ProgramGrant ProgramHost::report(const ProgramReport& report) {
  table_.report(report, expire());
  ProgramGrant grant = agent_.grantFor(hookNameOfProgram(report.program), report.run);
  grant.isRequired = grant.isRequired || report.calls;
  if (report.calls && grant.isAdmitted)
    grant.calls = table_.exchangeCalls(coordinator_.current(), coordinator_.self(), report, loop_.now());
  return grant;
}

void ProgramHost::signOff(const std::string& program, const std::string& run, Task done) {
  const bool wasLast = table_.end(program, run, expire());
  agent_.wake();
  wasLast ? agent_.signOff(hookNameOfProgram(program), std::move(done)) : done();
}

SharedState ProgramHost::sharedState() {
  if (!shared_) shared_ = std::make_shared<const ClusterState>(coordinator_.current());
  return shared_;
}

void ProgramHost::pollMap(LogIndex since, Duration wait, Respond<MapResponse> respond) {
  age_.age();
  lease_.isHeld(loop_.now());
  const auto finish = [this, arrivedAt = loop_.now(), then = std::move(respond)] {
    const SharedState state = sharedState();
    if (!fencesPrimaries(*state)) return then({state, std::nullopt});
    age_.age();
    const MonotonicTime end = lease_.endFor(state->appliedIndex, loop_.now());
    then({state, end > loop_.now() ? end - arrivedAt : Duration()});
  };
  await(wait, {[this, since] { return coordinator_.current().topologyIndex > since; }, finish});
}

void ProgramHost::pollEvents(EventSeq after, Duration wait, Respond<SharedState> respond) {
  await(wait, {[this, after] { return coordinator_.current().nextEvent.value > after.value + 1; },
               [this, then = std::move(respond)] { then(sharedState()); }});
}

void ProgramHost::await(Duration wait, Poll poll) {
  if (wait == Duration() || poll.hasNews()) return poll.respond();
  const auto waiting = polls_.emplace_back(std::make_shared<Poll>(std::move(poll)));
  loop_.timerAfter(wait, [this, waiting] {
    if (std::erase(polls_, waiting) > 0) waiting->respond();
  });
}

void ProgramHost::onState(const ClusterState& state, Events) {
  shared_.reset();
  const bool renews = renewsLease(state, coordinator_.self());
  if (!std::exchange(renewsLease_, renews) && renews) age_.probe();
  std::erase_if(polls_, [](const std::shared_ptr<Poll>& poll) {
    if (!poll->hasNews()) return false;
    poll->respond();
    return true;
  });
}

}  // namespace clusterkit::sim
