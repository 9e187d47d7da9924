#include "node/programs.hpp"

#include <sstream>
#include <utility>

#include "cluster/model/copy_waits.hpp"

namespace clusterkit {
namespace {

constexpr Duration kProgramSaveRetry = std::chrono::seconds(30);
constexpr Duration kMaxOwnPause = std::chrono::seconds(1);

}  // namespace

void Programs::load(Task done) {
  store_.getMeta(
      kProgramListName,
      lifetime_.guard([this, done = std::move(done)](Result<std::optional<std::string>> list) mutable {
        if (!list) base_.log.warn("programs_not_remembered", {{"reason", list.failure().text}});
        std::istringstream lines(list ? list.value().value_or("") : "");
        for (std::string name; std::getline(lines, name);) table_.await(name, base_.loop.now());
        saved_ = table_.names();
        done();
      }));
}

// The agent asks for the runs several times a second, so a longer pause means that the node itself has not
// run. Returns the present time.
MonotonicTime Programs::expire() {
  const MonotonicTime now = base_.loop.now();
  if (now - std::exchange(expiredAt_, now) > kMaxOwnPause) table_.forgive(now);
  for (const std::string& name : table_.expire(now, programLeaseFor(lease_.duration())))
    base_.log.warn("program_silent", {{"program", name}});
  save();
  return now;
}

void Programs::save() {
  std::vector<std::string> names = table_.names();
  if (names == saved_ || base_.isEnding() || base_.loop.now() < saveAt_) return;
  std::string lines;
  for (const std::string& name : names) lines += name + "\n";
  store_.putMeta(
      kProgramListName, std::move(lines),
      lifetime_.guard([this, before = std::exchange(saved_, std::move(names))](const CallOutcome& outcome) {
        if (outcome.ok()) return;
        base_.log.warn("programs_not_remembered", {{"reason", outcome.text}});
        saved_ = before;
        saveAt_ = base_.loop.now() + kProgramSaveRetry;
      }));
}

std::vector<SinkProgress> Programs::progress() {
  return table_.progress(base_.coordinator.current(), base_.coordinator.self(), expire());
}

std::vector<HookRun> Programs::hookRuns() {
  table_.follow(base_.coordinator.current(), expire());
  return table_.runs();
}

ProgramGrant Programs::take(const ProgramReport& report) {
  // A run that may yet be refused must not be admitted meanwhile.
  if (report.calls)
    if (const auto refusal = agent_.whyNoCallbacks(report.program); !refusal || !refusal->empty())
      return {.isRequired = true, .refusal = refusal.value_or("")};
  const MonotonicTime now = expire();
  const ProgramTable::Admission admission = table_.report(report, now);
  if (admission == ProgramTable::Admission::TooMany) return {.isAccepted = false};
  if (admission == ProgramTable::Admission::Connected) {
    base_.log.info("program_connected", {{"program", report.program}});
    save();
  }
  ProgramGrant grant = agent_.grantFor(hookNameOfProgram(report.program), report.run);
  if (!report.calls) return grant;
  grant.isRequired = true;
  if (grant.isAdmitted)
    grant.calls = table_.exchangeCalls(base_.coordinator.current(), base_.coordinator.self(), report, now);
  return grant;
}

void Programs::reportProgram(ProgramReport report, facade::Callback<ProgramGrant> done) {
  base_.loop.post(
      lifetime_.guard([this, report = std::move(report), done = std::move(done)] { done(take(report)); }));
}

void Programs::endProgram(std::string name, std::string run, facade::Callback<bool> done) {
  base_.loop.post(
      lifetime_.guard([this, name = std::move(name), run = std::move(run), done = std::move(done)] {
        const bool wasLast = table_.end(name, run, expire());
        agent_.wake();
        if (!wasLast) return done(false);
        base_.log.info("program_stopped", {{"program", name}});
        agent_.signOff(hookNameOfProgram(name), [done] { done(true); });
      }));
}

void Programs::listPrograms(facade::Callback<std::vector<ProgramStatus>> done) {
  base_.loop.post(lifetime_.guard([this, done = std::move(done)] {
    done(table_.statuses(base_.coordinator.current(), base_.coordinator.self(), expire()));
  }));
}

}  // namespace clusterkit
