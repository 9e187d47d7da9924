#include "services/checks/check_runner.hpp"

#include <algorithm>
#include <utility>

#include "os/open_files.hpp"

namespace clusterkit {
namespace {

// Checks that are due within this time start together.
constexpr Duration kPrecision = std::chrono::milliseconds(5);
// After this many starts, the loop reads the responses to other checks.
constexpr std::size_t kStartsInATurn = 16;
constexpr std::size_t kMaxLookups = 1024;  // Each lookup has a thread.
constexpr std::chrono::minutes kWarnAgain(1);

}  // namespace

CheckRunner::CheckRunner(EventLoop& loop, Log& log, std::function<void()> news)
    : loop_(loop), log_(log), news_(std::move(news)), names_(loop), scripts_(loop), timer_(loop, [this] {
        look();
      }) {}

void CheckRunner::limit(const CheckRules& rules, std::uint64_t otherFiles) {
  rules_ = rules;
  targets_ = std::make_shared<const TargetRules>(rules.targets);
  const std::uint64_t files = allowOpenFiles(0);
  descriptors_ = files - std::min(otherFiles, files / 2);
  schedule_.limitDescriptors(descriptors_);
  names_.limit(std::min(kMaxLookups, descriptors_ / 2));  // a lookup keeps its socket when its run has ended
  look();
}

void CheckRunner::put(const CheckSchedule::Known& check) {
  if (schedule_.put(check, loop_.now(), loop_.random64())) probes_.erase(check.spec->id);
  look();
}

void CheckRunner::remove(const std::string& check) {
  schedule_.remove(check);
  probes_.erase(check);
  look();
}

bool CheckRunner::report(const std::string& check, CheckResult result) {
  const bool known = schedule_.report(check, std::move(result), loop_.now());
  look();
  return known;
}

// Schedules one pass at the end of the turn, however often it is called.
void CheckRunner::look() {
  if (std::exchange(looking_, true)) return;
  loop_.atTurnEnd(lifetime_.guard([this] {
    looking_ = false;
    ended_.clear();
    startWhatIsDue();
    news_();
  }));
}

void CheckRunner::startWhatIsDue() {
  const MonotonicTime now = loop_.now();
  for (const CheckSchedule::Run& run : schedule_.start(now, kStartsInATurn)) start(run);
  if (schedule_.lacksRoom(now))
    warnOfDelay("the limit of open files leaves " + std::to_string(descriptors_) +
                " descriptors to checks, and checks that wait for a response have most of them");
  timer_.cancel();
  if (const auto next = schedule_.nextWake())
    timer_.startAt(*next <= now ? now : std::max(*next, now + kPrecision));
}

void CheckRunner::start(const CheckSchedule::Run& run) {
  if (const std::string refusal = refusalOf(run.spec, run.configured, rules_); !refusal.empty())
    return schedule_.finish(run, failedRun(refusal), loop_.now());
  if (!mayOpenDescriptor(DescriptorUse::Check)) {
    constexpr const char* kShortage = "the remaining file descriptors are reserved for storage and transport";
    warnOfDelay("check " + run.check + ": " + kShortage);
    return schedule_.finish(run, missedRun(kShortage), loop_.now());
  }
  const auto done = [this, run](CheckResult result) {
    // The probe is the caller, so it cannot be destroyed yet.
    ended_.push_back(std::move(probes_.extract(run.check).mapped()));
    if (result.missed) warnOfDelay("check " + run.check + ": " + result.output);
    schedule_.finish(run, std::move(result), loop_.now());
    look();
  };
  const bool isOwnHost = run.configured && std::ranges::count(rules_.ownHostChecks, run.check) > 0;
  const ProbeTools tools{loop_,    *loop_.descriptors(), names_,   scripts_,
                         targets_, rules_.authorities,   run.pace, isOwnHost};
  probes_[run.check] = run.spec.kind == CheckKind::Script ? startScriptProbe(tools, run.spec, done)
                                                          : startSocketProbe(tools, run.spec, done);
}

void CheckRunner::warnOfDelay(const std::string& reason) {
  if (warnedAt_ && loop_.now() < *warnedAt_ + kWarnAgain) return;
  warnedAt_ = loop_.now();
  log_.warn("checks_delayed", {{"reason", reason}, {"effect", "a check keeps its status until it has run"}});
}

}  // namespace clusterkit
