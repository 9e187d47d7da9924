#include "node/programs.hpp"

#include <sstream>
#include <utility>

namespace clusterkit {
namespace {

constexpr Duration kProgramSaveRetry = std::chrono::seconds(30);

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

// No timer is needed, because the leader asks for the progress regularly. Returns the present time.
MonotonicTime Programs::expire() {
  const MonotonicTime now = base_.loop.now();
  for (const std::string& name : table_.expire(now)) base_.log.warn("program_silent", {{"program", name}});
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
  return table_.progress(base_.coordinator.current(), expire());
}

void Programs::reportProgram(ProgramReport report, facade::Callback<bool> done) {
  base_.loop.post(lifetime_.guard([this, report = std::move(report), done = std::move(done)] {
    const ProgramTable::Admission admission = table_.report(report, expire());
    if (admission == ProgramTable::Admission::Connected) {
      base_.log.info("program_connected", {{"program", report.program}});
      save();
    }
    done(admission != ProgramTable::Admission::TooMany);
  }));
}

void Programs::endProgram(std::string name, std::string run, facade::Callback<bool> done) {
  base_.loop.post(
      lifetime_.guard([this, name = std::move(name), run = std::move(run), done = std::move(done)] {
        const bool wasLast = table_.end(name, run, expire());
        if (wasLast) base_.log.info("program_stopped", {{"program", name}});
        done(wasLast);
      }));
}

void Programs::listPrograms(facade::Callback<std::vector<ProgramStatus>> done) {
  base_.loop.post(lifetime_.guard(
      [this, done = std::move(done)] { done(table_.statuses(base_.coordinator.current(), expire())); }));
}

}  // namespace clusterkit
