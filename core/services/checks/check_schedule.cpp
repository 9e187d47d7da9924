#include "services/checks/check_schedule.hpp"

#include <algorithm>
#include <utility>

#include "base/utf8.hpp"
#include "services/spec/cut_output.hpp"
#include "services/spec/no_result.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kFirstRun = 1s;
constexpr Duration kNameAgain = 5s;  // An expired service that still exists is reported again after this.
constexpr Duration kSlowRun = 1s;
constexpr Duration kMissedAgain = 1s;
constexpr CheckPace kPaces[] = {CheckPace::Quick, CheckPace::Untried, CheckPace::Slow};
constexpr const char* kTtlExpired = "TTL expired";
// A result that changes no status keeps only this many bytes of output, because no quota covers it. The
// OutputQueue has its own copy.
constexpr std::size_t kMaxUnreplicatedOutput = 256;

std::size_t descriptorsOf(const CheckSpec& check) { return check.kind == CheckKind::Script ? 3 : 1; }

Duration part(Duration whole, std::uint64_t random) {
  return Duration(static_cast<Duration::rep>(
      random % static_cast<std::uint64_t>(std::max<Duration::rep>(whole.count(), 1))));
}

}  // namespace

void CheckSchedule::setTime(Queue& queue, const std::string& check, std::optional<MonotonicTime>& present,
                            std::optional<MonotonicTime> next) {
  if (present) queue.erase({*present, check});
  if (next) queue.insert({*next, checks_.find(check)->first});
  present = next;
}

CheckSchedule::Queue& CheckSchedule::queueOf(const Check& check) {
  return check.known.spec->kind == CheckKind::Ttl ? ttls_ : runs_[static_cast<std::size_t>(check.pace)];
}

bool CheckSchedule::put(const Known& known, MonotonicTime now, std::uint64_t random) {
  const std::string& name = known.spec->id;
  const auto present = checks_.find(name);
  if (present != checks_.end() && *present->second.known.spec == *known.spec) {
    // A check may clear its output. The next one is then no first reason, and waits for its turn.
    const bool wasCleared = present->second.known.explained && present->second.known.status == known.status &&
                            known.output && known.output->empty();
    present->second.known = known;
    present->second.known.explained = known.explained || wasCleared;
    // The cluster no longer has the status that these failures were counted against.
    if (Check& check = present->second;
        known.status == CheckStatus::Critical && check.failures > 0 && check.found)
      check.found->status = CheckStatus::Critical;
    if (known.resumed && !present->second.found) startTtl(name, present->second, now);
    trackChange(name, present->second, now);
    return false;
  }
  remove(name);
  Check& check = checks_[name];
  check.known = known;
  const Duration interval = known.spec->interval;
  if (known.spec->kind == CheckKind::Ttl) {
    startTtl(name, check, now);
  } else {
    setTime(queueOf(check), name, check.nextAt, now + part(std::min(interval, kFirstRun), random));
    check.secondRun = part(interval, random / 1000) + 1ns;
    if (known.unconfirmedFor) check.failures = static_cast<std::uint64_t>(*known.unconfirmedFor / interval);
  }
  trackChange(name, check, now);
  return true;
}

void CheckSchedule::startTtl(const std::string& name, Check& check, MonotonicTime now) {
  const std::optional<TtlReport>& resumed = check.known.resumed;
  // A service that has just registered itself is running. A configured or resumed one may still be starting.
  check.hadItsChance = !check.known.configured && !resumed && !check.known.awaitsReport;
  if (check.known.spec->interval == Duration{}) return;
  const MonotonicTime whole = now + check.known.spec->interval;
  if (!resumed)
    return setTime(ttls_, name, check.nextAt, whole - check.known.unconfirmedFor.value_or(Duration{}));
  check.found = resumed->endsAt > now ? resumed->last : failedRun(kTtlExpired);
  setTime(ttls_, name, check.nextAt, std::min(resumed->endsAt, whole));
}

void CheckSchedule::remove(const std::string& name) {
  const auto check = checks_.find(name);
  if (check == checks_.end()) return;
  if (check->second.run != 0) used_ -= descriptorsOf(*check->second.known.spec);
  setTime(queueOf(check->second), name, check->second.nextAt, std::nullopt);
  setTime(ends_, name, check->second.deregisterAt, std::nullopt);
  changed_.erase(name);
  outputs_.remove(name);
  checks_.erase(check);
}

bool CheckSchedule::isDue(CheckPace pace, MonotonicTime now) const {
  return !runsOf(pace).empty() && runsOf(pace).begin()->first <= now;
}

std::vector<CheckSchedule::Run> CheckSchedule::start(MonotonicTime now, std::size_t most) {
  while (!ttls_.empty() && ttls_.begin()->first <= now) {
    const std::string name(ttls_.begin()->second);
    Check& check = checks_.at(name);
    setTime(ttls_, name, check.nextAt, std::nullopt);
    found(name, check, failedRun(kTtlExpired), now);
  }
  std::vector<Run> started;
  for (const CheckPace pace : kPaces) {
    for (std::size_t taken = 0; taken < most && isDue(pace, now) && hasRoom(pace); ++taken) {
      const std::string name(runsOf(pace).begin()->second);
      Check& check = checks_.at(name);
      setTime(queueOf(check), name, check.nextAt, std::nullopt);
      used_ += descriptorsOf(*check.known.spec);
      check.run = ++lastRun_;
      check.startedAt = now;
      started.push_back({name, check.run, *check.known.spec, check.known.configured, pace});
    }
  }
  return started;
}

bool CheckSchedule::lacksRoom(MonotonicTime now) const {
  return std::ranges::any_of(kPaces,
                             [this, now](CheckPace pace) { return isDue(pace, now) && !hasRoom(pace); });
}

void CheckSchedule::finish(const Run& run, CheckResult result, MonotonicTime now) {
  const auto at = checks_.find(run.check);
  if (at == checks_.end() || at->second.run != run.number) return;
  Check& check = at->second;
  const CheckSpec& spec = *check.known.spec;
  check.run = 0;
  used_ -= descriptorsOf(spec);
  if (result.missed)
    return setTime(queueOf(check), run.check, check.nextAt, now + std::min(spec.interval, kMissedAgain));
  check.pace = now - check.startedAt < std::min(spec.timeout, kSlowRun) ? CheckPace::Quick : CheckPace::Slow;
  const Duration pause = std::exchange(check.secondRun, Duration{});
  const Duration interval = pause > Duration{} ? pause : spec.interval;
  setTime(queueOf(check), run.check, check.nextAt, std::max(check.startedAt + interval, now));
  count(run.check, check, std::move(result), now);
}

// A warning counts as a success. A failure never makes the status better.
void CheckSchedule::count(const std::string& name, Check& check, CheckResult result, MonotonicTime now) {
  const CheckSpec& spec = *check.known.spec;
  const bool failed = result.status == CheckStatus::Critical;
  check.failures = failed ? check.failures + 1 : 0;
  check.successes = failed ? 0 : check.successes + 1;
  if (!failed) {
    if (result.status < check.status() && check.successes < spec.successesBeforePassing) return;
  } else if (check.status() != CheckStatus::Critical && check.failures < spec.failuresBeforeCritical) {
    if (spec.failuresBeforeWarning == 0 || check.failures < spec.failuresBeforeWarning) return;
    result.status = CheckStatus::Warning;
  }
  found(name, check, std::move(result), now);
}

bool CheckSchedule::report(const std::string& name, CheckResult result, MonotonicTime now) {
  const auto at = checks_.find(name);
  if (at == checks_.end() || at->second.known.spec->kind != CheckKind::Ttl || isMaintenance(name))
    return false;
  Check& check = at->second;
  const Duration live = check.known.spec->interval;
  if (live > Duration{}) setTime(ttls_, name, check.nextAt, now + live);
  check.successes = result.status == CheckStatus::Critical ? 0 : check.successes + 1;
  found(name, check, std::move(result), now);
  return true;
}

std::map<std::string, CheckSchedule::TtlReport> CheckSchedule::ttlReports() const {
  std::map<std::string, TtlReport> reports;
  for (const auto& [endsAt, name] : ttls_)
    reports.emplace(name, TtlReport{{checks_.at(std::string(name)).status()}, endsAt});
  return reports;
}

void CheckSchedule::found(const std::string& name, Check& check, CheckResult result, MonotonicTime now) {
  if (const std::uint32_t kept = check.known.spec->outputBytes; kept != 0)
    result.output = cutUtf8(result.output, kept);
  check.everPassed = check.everPassed || check.successes > 0;  // A failure may count as a warning.
  check.hasNewOutput = result.output != kNoResultYet;
  check.found = std::move(result);
  check.hadItsChance = true;
  trackChange(name, check, now);
}

// A queued output is replaced even by the replicated one, because its proposal may still be applied.
void CheckSchedule::trackOutput(const std::string& name, Check& check, MonotonicTime now) {
  std::string& output = check.found->output;
  if (std::exchange(check.hasNewOutput, false) && check.known.output &&
      (outputs_.contains(name) || !isStoredAs(output, *check.known.output)))
    outputs_.set(name, *check.found, now);
  if (output.size() > kMaxUnreplicatedOutput)
    std::string(cutUtf8(output, kMaxUnreplicatedOutput - 3) + "...").swap(output);
}

void CheckSchedule::trackChange(const std::string& name, Check& check, MonotonicTime now) {
  const CheckStatus status = check.status();
  const bool explains = check.found && !check.found->output.empty() && check.found->output != kNoResultYet;
  const bool confirms = check.known.unconfirmedFor && check.found && check.successes > 0;
  if (status != check.known.status || confirms ||
      (explains && !check.known.explained && status != CheckStatus::Passing))
    changed_.insert(name);
  else
    changed_.erase(name);
  if (check.found && !changed_.contains(name)) trackOutput(name, check, now);
  const Duration deregisterAfter = check.known.spec->deregisterAfter;
  const bool ends = status == CheckStatus::Critical && check.hadItsChance && deregisterAfter > Duration{} &&
                    !check.known.inMaintenance;
  check.expired = check.expired && ends;
  if (!ends)
    setTime(ends_, name, check.deregisterAt, std::nullopt);
  else if (!check.deregisterAt)
    setTime(ends_, name, check.deregisterAt, now + deregisterAfter);
}

std::vector<CheckChange> CheckSchedule::nextOutputs(MonotonicTime now) {
  return outputs_.nextBatch(now, [this](const std::string& name, const CheckResult& result) {
    const Known& known = checks_.at(name).known;
    return result.status == known.status && known.output && !isStoredAs(result.output, *known.output);
  });
}

std::vector<CheckChange> CheckSchedule::changes(std::size_t most) const {
  std::vector<CheckChange> changes;
  for (const std::string& name : changed_) {
    if (changes.size() == most) break;
    changes.push_back({name, *checks_.at(name).found});
  }
  return changes;
}

std::optional<CheckStatus> CheckSchedule::statusOf(const std::string& name) const {
  const auto check = checks_.find(name);
  return check != checks_.end() ? std::optional(check->second.status()) : std::nullopt;
}

bool CheckSchedule::hasSucceeded(const std::string& name) const {
  const auto check = checks_.find(name);
  return check != checks_.end() && check->second.successes > 0;
}

bool CheckSchedule::hasEverPassed(const std::string& name) const {
  const auto check = checks_.find(name);
  return check != checks_.end() && check->second.everPassed;
}

bool CheckSchedule::isForbidden(const std::string& name) const {
  const auto check = checks_.find(name);
  return check != checks_.end() && check->second.found && check->second.found->forbidden;
}

bool CheckSchedule::hasExpired(const std::string& name) const {
  const auto check = checks_.find(name);
  return check != checks_.end() && check->second.expired;
}

std::vector<std::string> CheckSchedule::expired(MonotonicTime now) {
  std::set<std::string> services;
  while (!ends_.empty() && ends_.begin()->first <= now) {
    const std::string name(ends_.begin()->second);
    Check& check = checks_.at(name);
    check.expired = true;
    services.insert(check.known.service);
    setTime(ends_, name, check.deregisterAt, now + kNameAgain);
  }
  return {services.begin(), services.end()};
}

std::optional<MonotonicTime> CheckSchedule::nextWake() const {
  std::optional<MonotonicTime> next;
  const auto consider = [&next](const Queue& queue) {
    if (!queue.empty()) next = std::min(next.value_or(MonotonicTime::max()), queue.begin()->first);
  };
  consider(ttls_);
  consider(ends_);
  // A run that waits for descriptors needs no timer: it starts when another run ends.
  for (const CheckPace pace : kPaces)
    if (hasRoom(pace)) consider(runsOf(pace));
  return next;
}

}  // namespace clusterkit
