// Migrates a data directory to the newest format. The change takes effect when the database commits
// `user_version`. Only format 3 needs a copy: each segment's header says whether it has a salt, and each
// snapshot's name says which form it has.
#include <format>

#include "journal.hpp"

namespace clusterkit::sqlite {

void Journal::migrate() {
  if (format_ != newestFormat) commitInNewestFormat([] {});
}

// Commits `change` and the control row, together with the migration if the directory needs one.
void Journal::commitInNewestFormat(const std::function<void()>& change) {
  try {
    if (rows_) copyRowsToFiles();
    begin();
    tables();
    change();
    if (format_ != newestFormat)
      db_->run(std::format("DELETE FROM log; PRAGMA user_version={}", newestFormat));
    controlChanged_ = true;
    commit();
  } catch (const Error& e) {
    // After any failure but a full disk, the database may refer to the copy at the next start.
    if (e.status() != CK_NO_SPACE || format_ == newestFormat) throw;
    log_.reset();
    std::error_code ignored;  // The next attempt removes what remains.
    if (rows_) std::filesystem::remove_all(options_.folder / "log", ignored);
    throw Error(
        CK_NO_SPACE,
        std::format("no space to migrate the data from format {} to {}. Free some{}, and start again: {}",
                    format_, newestFormat, rows_ ? " for a copy of the log" : "", e.what()),
        e.osErrno());
  }
  rows_.reset();
  format_ = newestFormat;
  checkpoint();  // After this, damage to the WAL cannot undo the change.
}

// The copy has no effect until the database refers to it, so it may take many commits.
void Journal::copyRowsToFiles() {
  constexpr std::uint64_t copiedAtOnce = 4 << 20;
  const std::uint64_t step = control_.step + 1;
  log_->create(control_.base.index, step);
  while (const std::unique_ptr<LogSlice> slice = read(log_->last() + 1, shape_.last() + 1, copiedAtOnce)) {
    std::string records = roomFor(slice->entries);
    for (ck_log_entry& entry : slice->entries) entry = addRecord(records, entry);
    log_->begin(step);
    log_->append(slice->entries);
    log_->commit(false);
  }
}

}  // namespace clusterkit::sqlite
