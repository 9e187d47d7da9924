#include "services/agent/saved_reports.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <fstream>
#include <sstream>
#include <system_error>
#include <utility>

#include "cluster/model/services.hpp"
#include "os/replace_file.hpp"
#include "services/spec/no_result.hpp"

namespace clusterkit {
namespace {

using Millis = std::chrono::milliseconds;

constexpr Duration kSaveAgain = std::chrono::seconds(1);
constexpr std::int64_t kLatestEnd = 8'000'000'000'000;  // This still fits as nanoseconds.

}  // namespace

SavedReports::SavedReports(EventLoop& loop, Log& log, const CheckSchedule& schedule,
                           std::filesystem::path file)
    : loop_(loop), log_(log), schedule_(schedule), file_(std::move(file)) {
  read();
}

SavedReports::~SavedReports() {
  const bool changed = timer_.pending() || writer_;
  timer_.cancel();
  writer_.reset();
  if (changed) write(text());
}

// A torn or damaged line is skipped. Its check then says that it has had no report.
void SavedReports::read() {
  std::ifstream file(file_);
  for (std::string line; std::getline(file, line) && !file.eof();) {
    std::istringstream words(line);
    std::int64_t end = 0;
    std::string word, check;
    words >> end >> word;
    if (!std::getline(words.ignore(), check) || end < 0 || end > kLatestEnd) continue;
    const MonotonicTime endsAt = loop_.now() + (Millis(end) - loop_.wall().time_since_epoch());
    for (const CheckStatus status : {CheckStatus::Passing, CheckStatus::Warning, CheckStatus::Critical})
      if (word == toString(status)) earlier_[check] = {{status}, endsAt};
  }
}

CheckSchedule::TtlReport SavedReports::resume(const ServiceCheck& check) const {
  const auto saved = earlier_.find(check.spec.id);
  if (saved == earlier_.end())
    return {failedRun("no report since its node has started"), loop_.now() + check.spec.interval};
  CheckSchedule::TtlReport report = saved->second;
  // The cluster may know of a later report than the file.
  if (check.output != kNoResultYet) report.last.status = worst(report.last.status, check.status);
  return report;
}

void SavedReports::saveWithin(Duration delay) {
  timer_.startNoLaterThan(std::max(loop_.now() + delay, notBefore_));
}

void SavedReports::save() {
  try {
    if (!writer_) writer_ = std::make_unique<ThreadWorkers>(ThreadWorkers::Limits{.threads = 1, .queued = 1});
  } catch (const std::system_error&) {  // the system has no thread left
    return write(text());
  }
  // Each save lists all checks. This pause, about 0.3 s for 30,000 checks, keeps the loop free when many of
  // them change.
  constexpr Duration kPausePerByte = std::chrono::nanoseconds(250);
  std::string all = text();
  notBefore_ = loop_.now() + kPausePerByte * std::ssize(all);
  if (!writer_->tryRun([this, lines = std::move(all)] { write(lines); })) saveWithin(kSaveAgain);
}

std::string SavedReports::text() const {
  const Duration toWall = loop_.wall().time_since_epoch() - loop_.now().time_since_epoch();
  std::string lines;
  for (const auto& [check, report] : schedule_.ttlReports()) {
    const Millis end = std::chrono::duration_cast<Millis>(report.endsAt.time_since_epoch() + toWall);
    lines +=
        std::to_string(end.count()) + " " + std::string(toString(report.last.status)) + " " + check + "\n";
  }
  return lines;
}

void SavedReports::write(const std::string& text) {
  std::error_code error;
  try {
    replaceFile(file_, text, {.mode = 0666, .sync = false});
  } catch (const std::system_error& failure) {
    error = failure.code();
  }
  const bool failed = static_cast<bool>(error);
  // An old report must not outlive a worse one. Emptying the file needs no room on the disk.
  if (std::error_code absent; failed) std::filesystem::resize_file(file_, 0, absent);
  if (failing_.exchange(failed) || !failed) return;
  log_.warn("check_reports_not_saved",
            {{"file", file_.string()},
             {"reason", error.message()},
             {"effect", "after a restart, checks with a ttl wait for their next report"}});
}

}  // namespace clusterkit
