#include "journal.hpp"

namespace clusterkit::sqlite {

namespace {

constexpr std::uint64_t triedAgainAfter = 1000;  // transactions

}  // namespace

Journal::Journal(JournalOptions options)
    : options_(std::move(options)), snapshotFolder_(options_.folder / "snapshots") {}

Journal::~Journal() { close(); }

void Journal::begin() {
  saved_ = {control_, shape_};
  logChanged_ = controlChanged_ = databaseOpen_ = compacted_ = false;
  log_->begin(control_.step + 1);
}

Journal::Tables& Journal::tables() {
  if (!std::exchange(databaseOpen_, true)) db_->begin();
  return *tables_;
}

void Journal::apply(const Batch& batch) {
  if (batch.hard) {
    control_.hard = *batch.hard;
    log_->add(*batch.hard);
  }
  if (batch.truncateFrom != 0) log_->truncate(batch.truncateFrom);
  if (batch.hard || batch.truncateFrom != 0) logChanged_ = true;
  if (!batch.entries.empty()) {
    const std::uint64_t first = batch.entries.front().index;
    if (log_->empty() && first != log_->last() + 1) {
      log_->clear(first - 1);
      controlChanged_ = true;
    }
    log_->append(batch.entries);
    logChanged_ = true;
  }
  if (batch.compactTo != 0) {
    log_->compact(batch.compactTo);
    controlChanged_ = compacted_ = true;
  }
  for (const Batch::NamedValue& m : batch.meta) {
    control_.metaSum += m.value ? tables().meta.put(m.name, *m.value) : tables().meta.remove(m.name);
    controlChanged_ = true;
  }
  shape_.apply(batch.shape());
}

void Journal::install(const SnapshotRow& row, LogShape::LogAfterSnapshot log) {
  tables().snapshots.insert(row);
  tables().snapshots.removeBelow(shape_.snapshot().index);  // keeps the one before
  if (log == LogShape::LogAfterSnapshot::dropped) {
    log_->clear(row.index);
    logChanged_ = true;
  }
  shape_.install({row.index, row.term}, log);
  control_.snapshotIndex = row.index;
  controlChanged_ = true;
}

std::unique_ptr<LogSlice> Journal::read(std::uint64_t lo, std::uint64_t hi, std::uint64_t maxBytes) {
  if (shape_.empty() || lo < shape_.first() || lo > shape_.last() || lo >= hi) return nullptr;
  hi = std::min(hi, shape_.last() + 1);
  return rows_ ? rows_->read(lo, hi, maxBytes) : log_->read(lo, hi, maxBytes);
}

std::optional<std::string> Journal::metaGet(std::string_view name) { return tables_->meta.get(name); }

std::string Journal::metaNames() { return tables_->meta.names(); }

void Journal::writeControl() {
  control_.lastIndex = shape_.end().index;
  control_.base = log_->base();
  tables_->control.write(control_);
}

// Where both have a part in it, the log goes first and counts with the database's commit.
bool Journal::commit() {
  const bool changed = logChanged_ || controlChanged_;
  if (changed) ++control_.step;
  if (changed && control_.repairIndex != 0) {
    controlChanged_ = true;
    if (shape_.end().index >= control_.repairIndex) control_.repairIndex = 0;
  }
  if (controlChanged_) tables();
  if (logChanged_) log_->commit(databaseOpen_);
  if (controlChanged_) writeControl();
  if (databaseOpen_) db_->commit();
  return changed;
}

void Journal::rollback() noexcept {
  db_->rollback();
  log_->rollback();
  control_ = saved_.control;
  shape_ = std::move(saved_.shape);
}

void Journal::acknowledge() {
  const LogShape::Position end = shape_.end();
  highWater_.write({control_.step, end.index, end.term, control_.hard, control_.metaSum});
  markSynced_ = false;
}

void Journal::syncMark() {
  highWater_.sync();
  markSynced_ = true;
}

bool Journal::checkpointIsDue(Load load) const {
  const std::uint64_t threshold =
      load == Load::idle ? options_.checkpointPages : 2 * options_.checkpointPages;
  return db_->walPages() >= std::max(threshold, checkpointNotBefore_) ||
         (hasWaste() && control_.step >= releaseNotBefore_);
}

bool Journal::checkpoint() {
  try {
    db_->checkpoint();  // first, for it may be what makes room
    if (hasWaste()) releaseWaste();
    checkpointNotBefore_ = releaseNotBefore_ = 0;
    return true;
  } catch (const Error& e) {
    if (e.status() != CK_NO_SPACE && e.status() != CK_AGAIN) throw;
    checkpointNotBefore_ = db_->walPages() + options_.checkpointPages;
    releaseNotBefore_ = control_.step + triedAgainAfter;
    return false;
  }
}

// The database must know the log's end and the hard state: both may stand in what is released.
void Journal::releaseWaste() {
  begin();
  controlChanged_ = true;
  try {
    commit();
  } catch (...) {
    rollback();
    throw;
  }
  db_->checkpoint();
  log_->release(control_.step);
}

void Journal::abandon() noexcept {
  log_.reset();
  rows_.reset();
  tables_.reset();
  if (db_) db_->abandon();
  db_.reset();
  markSynced_ = true;
}

void Journal::close() noexcept {
  log_.reset();
  rows_.reset();
  tables_.reset();
  db_.reset();
  try {
    if (!markSynced_) syncMark();
  } catch (const Error&) {
    markSynced_ = true;  // the mark stays behind the database, which is safe
  }
  lock_.close();
}

}  // namespace clusterkit::sqlite
