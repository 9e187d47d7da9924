#include "services/checks/check_schedule.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kFirstRun = 1s;
constexpr Duration kNameAgain = 5s;  // a service that should be gone by now

Duration part(Duration whole, std::uint64_t random) {
  return Duration(static_cast<Duration::rep>(
      random % static_cast<std::uint64_t>(std::max<Duration::rep>(whole.count(), 1))));
}

}  // namespace

void CheckSchedule::setTime(Queue& queue, const std::string& check, std::optional<MonotonicTime>& present,
                            std::optional<MonotonicTime> next) {
  if (present) queue.erase({*present, check});
  if (next) queue.insert({*next, check});
  present = next;
}

void CheckSchedule::put(const Known& known, MonotonicTime now, std::uint64_t random) {
  const std::string& name = known.spec.id;
  const auto present = checks_.find(name);
  if (present != checks_.end() && present->second.known.spec == known.spec) {
    present->second.known = known;
    return judge(name, present->second, now);
  }
  remove(name);
  Check& check = checks_[name];
  check.known = known;
  const Duration interval = known.spec.interval;
  if (known.spec.kind == CheckKind::Ttl) {
    if (interval > Duration{}) setTime(lives_, name, check.nextAt, now + interval);
  } else {
    setTime(runs_, name, check.nextAt, now + part(std::min(interval, kFirstRun), random));
    check.secondRun = part(interval, random / 1000) + 1ns;
  }
  judge(name, check, now);
}

void CheckSchedule::remove(const std::string& name) {
  const auto check = checks_.find(name);
  if (check == checks_.end()) return;
  if (check->second.run != 0) --running_;
  setTime(queueOf(check->second), name, check->second.nextAt, std::nullopt);
  setTime(ends_, name, check->second.deregisterAt, std::nullopt);
  changed_.erase(name);
  checks_.erase(check);
}

std::vector<CheckSchedule::Run> CheckSchedule::start(MonotonicTime now) {
  while (!lives_.empty() && lives_.begin()->first <= now) {
    const std::string name = lives_.begin()->second;
    Check& check = checks_.at(name);
    setTime(lives_, name, check.nextAt, std::nullopt);
    found(name, check, {CheckStatus::Critical, "TTL expired"}, now);
  }
  std::vector<Run> started;
  while (!runs_.empty() && runs_.begin()->first <= now && running_ < runsAtOnce_) {
    const std::string name = runs_.begin()->second;
    Check& check = checks_.at(name);
    setTime(runs_, name, check.nextAt, std::nullopt);
    ++running_;
    check.run = ++lastRun_;
    check.startedAt = now;
    started.push_back({name, check.run, check.known.spec, check.known.configured});
  }
  return started;
}

void CheckSchedule::finish(const Run& run, CheckResult result, MonotonicTime now) {
  const auto at = checks_.find(run.check);
  if (at == checks_.end() || at->second.run != run.number) return;
  Check& check = at->second;
  check.run = 0;
  --running_;
  const Duration pause = std::exchange(check.secondRun, Duration{});
  const Duration interval = pause > Duration{} ? pause : check.known.spec.interval;
  setTime(runs_, run.check, check.nextAt, std::max(check.startedAt + interval, now));
  found(run.check, check, std::move(result), now);
}

bool CheckSchedule::report(const std::string& name, CheckResult result, MonotonicTime now) {
  const auto at = checks_.find(name);
  if (at == checks_.end() || at->second.known.spec.kind != CheckKind::Ttl || isMaintenance(name))
    return false;
  Check& check = at->second;
  const Duration live = check.known.spec.interval;
  if (live > Duration{}) setTime(lives_, name, check.nextAt, now + live);
  found(name, check, std::move(result), now);
  return true;
}

void CheckSchedule::found(const std::string& name, Check& check, CheckResult result, MonotonicTime now) {
  check.found = std::move(result);
  judge(name, check, now);
}

// What was found here counts; before there is something, what the cluster has.
void CheckSchedule::judge(const std::string& name, Check& check, MonotonicTime now) {
  const CheckStatus status = check.found ? check.found->status : check.known.status;
  const bool unexplained = !check.known.explained && check.found && !check.found->output.empty();
  if (status != check.known.status || (unexplained && status != CheckStatus::Passing))
    changed_.insert(name);
  else
    changed_.erase(name);
  const Duration patience = check.known.spec.deregisterAfter;
  const bool ends = status == CheckStatus::Critical && patience > Duration{};
  if (!ends)
    setTime(ends_, name, check.deregisterAt, std::nullopt);
  else if (!check.deregisterAt)
    setTime(ends_, name, check.deregisterAt, now + patience);
}

std::vector<CheckSchedule::Change> CheckSchedule::changes(std::size_t most) const {
  std::vector<Change> changes;
  for (const std::string& name : changed_) {
    if (changes.size() == most) break;
    changes.push_back({name, *checks_.at(name).found});
  }
  return changes;
}

std::vector<std::string> CheckSchedule::expired(MonotonicTime now) {
  std::set<std::string> services;
  while (!ends_.empty() && ends_.begin()->first <= now) {
    const std::string name = ends_.begin()->second;
    Check& check = checks_.at(name);
    services.insert(check.known.service);
    setTime(ends_, name, check.deregisterAt, now + kNameAgain);
  }
  return {services.begin(), services.end()};
}

std::optional<MonotonicTime> CheckSchedule::nextWake() const {
  std::optional<MonotonicTime> next;
  for (const Queue* queue : {&runs_, &lives_, &ends_}) {
    // A run that waits for another one to end is started when that one does.
    if (queue->empty() || (queue == &runs_ && running_ >= runsAtOnce_)) continue;
    next = std::min(next.value_or(MonotonicTime::max()), queue->begin()->first);
  }
  return next;
}

}  // namespace clusterkit
