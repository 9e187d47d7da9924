// Upgrades a data directory to a newer format. The change takes effect when the database commits
// `user_version`.
#include "journal.hpp"
#include "log_files.hpp"

namespace clusterkit::sqlite {

namespace {

constexpr std::uint64_t copiedAtOnce = 4 << 20;
constexpr std::uint64_t fewEntries = 2000;

// The copy has no effect until the database refers to it, so it may take many commits.
void copyLog(Log& from, LogFiles& to, std::uint64_t step) {
  to.begin(step);
  to.clear(from.base().index);
  for (std::uint64_t next = from.base().index + 1; next <= from.last();) {
    const std::unique_ptr<LogSlice> slice = from.read(next, from.last() + 1, copiedAtOnce);
    std::vector<ck_log_entry>& entries = slice->entries;
    next += entries.size();
    std::string records = roomFor(entries);
    for (ck_log_entry& entry : entries) entry = addRecord(records, entry);
    to.append(entries);
    to.commit(false);
    to.begin(step);
  }
  to.commit(false);
}

}  // namespace

bool Journal::upgradeIsDue(int format) const {
  if (format <= format_) return false;
  return !log_->isInDatabase() || compacted_ || log_->last() - log_->base().index <= fewEntries;
}

void Journal::upgrade(int format) {
  if (format <= format_) return;
  log_->isInDatabase() ? moveLogToFiles(format) : upgradeInPlace(format);
  checkpoint();  // After this, damage to the WAL cannot undo the change.
}

void Journal::moveLogToFiles(int format) {
  std::unique_ptr<LogFiles> files = logInFiles(format);
  std::unique_ptr<Log> rows;
  begin();
  try {
    files->create();
    copyLog(*log_, *files, control_.step + 1);
    log_->clear(log_->base().index);
    rows = std::exchange(log_, std::move(files));
    commitFormat(format);
  } catch (const Error& e) {
    if (rows) log_ = std::move(rows);
    rollback();
    files.reset();
    // After any failure but a full disk, the database may refer to the files at the next start.
    std::error_code ignored;
    if (e.status() == CK_NO_SPACE) std::filesystem::remove_all(options_.folder / "log", ignored);
    throw;
  }
}

// Nothing is copied. Each header says whether its segment has a salt, and compactions remove the unsalted
// ones. Each snapshot's name says which form it has.
void Journal::upgradeInPlace(int format) {
  auto& files = static_cast<LogFiles&>(*log_);
  const bool unsalted = format_ < formatWithSalts;
  // Without a reserved file, a full disk would stop the next write, although the current segment has space
  // for it.
  if (unsalted) files.reserveSegment();
  begin();
  try {
    commitFormat(format);
  } catch (...) {
    rollback();
    throw;
  }
  if (unsalted) files.startSalting();
}

void Journal::commitFormat(int format) {
  tables();
  db_->run("PRAGMA user_version=" + std::to_string(format));
  controlChanged_ = true;
  commit();
  format_ = format;
}

}  // namespace clusterkit::sqlite
