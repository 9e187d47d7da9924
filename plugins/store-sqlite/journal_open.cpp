// Opening and recovering a data folder.
#include <unistd.h>

#include "journal.hpp"
#include "log_files.hpp"
#include "log_table.hpp"

namespace clusterkit::sqlite {

namespace {

constexpr int applicationId = 0x436B5374;  // "CkSt"

std::string allSchemas() {
  return std::string(ControlTable::schema) + ";" + LogTable::schema + ";" + MetaTable::schema + ";" +
         SnapshotTable::schema;  // in the order of their names
}

std::string quoted(const std::string& text) {
  std::string out;
  for (const char c : text) out += c == '\'' ? std::string("''") : std::string(1, c);
  return out;
}

// The final word on a folder, with the advice what to do.
struct Refusal : Error {
  explicit Refusal(const std::string& text) : Error(CK_CORRUPT, text) {}
};

}  // namespace

void Journal::refuse(const std::string& why) const {
  // A copy that is older than what the node acknowledged would break its word, and nothing in it would show.
  throw Refusal(options_.folder.string() + ": " + why.substr(0, 100) +
                ". Move it aside and join as a new member, or restore a copy made after its last stop");
}

void Journal::lock() {
  const auto path = options_.folder / "lock";
  lock_ = File(path, File::Mode::readWrite);
  if (!lock_.tryLock()) {
    std::string holder = lock_.read(0, 32);
    lock_.close();
    while (!holder.empty() && holder.back() == '\n') holder.pop_back();
    throw Error(CK_CONFLICT, options_.folder.string() + " is in use by another process (pid " + holder + ")");
  }
  std::string pid = std::to_string(::getpid()) + "\n";
  pid.resize(32, '\n');  // always the same length, so that no digit of an earlier holder is left
  lock_.write(0, pid);
}

Journal::Opened Journal::open() {
  makeFolder(options_.folder);
  lock();
  try {
    return recover();
  } catch (const Refusal&) {
    throw;
  } catch (const Error& e) {
    // CK_INTERNAL: a file so damaged that SQLite does not understand its own statements any more.
    if (e.status() == CK_CORRUPT || e.status() == CK_INTERNAL) refuse(e.what());
    throw;
  }
}

Journal::Opened Journal::recover() {
  snapshotFolder_.create();
  HighWater::Found found = highWater_.open(markPath());
  openDatabase(found);

  Opened opened;
  Evidence evidence = collect(found);
  chooseSnapshot(evidence);
  opened.verdict = judge(evidence);
  if (!opened.verdict.refusal.empty()) refuse(opened.verdict.refusal);
  opened.markDamaged = found.damaged && found.mark.has_value();
  control_.hard = opened.verdict.hard;
  control_.step = opened.verdict.step;
  // Behind a damaged header no frame is found, and only the mark tells that there are some.
  const bool hidden = !rows_ && opened.verdict.endsBeforeMark;
  if (evidence.damagedFrom != 0 || hidden) opened.copyFailed = copyDamaged();
  if (opened.verdict.repairing()) repair(evidence, opened.verdict);
  opened.snapshots = tables_->snapshots.all().rows;
  snapshotFolder_.keepOnly(opened.snapshots);

  if (!found.existed) highWater_.create(markPath(), Mark{});
  acknowledge();
  acknowledge();  // both slots, so that neither keeps something unreadable or older
  syncMark();
  opened.shape = shape_;
  opened.format = static_cast<std::uint64_t>(format_);
  return opened;
}

void Journal::openDatabase(HighWater::Found& found) {
  const auto path = databasePath();
  const bool existed = std::filesystem::exists(path);
  const bool used = found.existed && (!found.mark || found.mark->step > 0);
  if (existed) {
    settle(path);
  } else {
    if (used) refuse("the database is gone, but the high-water mark says that there was one");
    if (std::filesystem::exists(path.string() + "-wal") || !snapshotFolder_.isEmpty() ||
        std::filesystem::exists(options_.folder / "log"))
      refuse("the database and the high-water mark are gone, but its WAL, its log or a snapshot is there");
    if (!found.existed) {  // before the database, so that a database without a mark always means damage
      highWater_.create(markPath(), Mark{});
      found = {Mark{}, true, false};
    }
    File(path, File::Mode::readWrite).sync();
    syncFolder(options_.folder);
  }
  db_ = std::make_unique<Database>(path);
  db_->setPragma("locking_mode", "EXCLUSIVE", "exclusive");  // first of all: no shared memory file then
  const bool empty = db_->number("SELECT count(*) FROM sqlite_schema") == 0;
  const bool isNew = empty && db_->number("PRAGMA user_version") == 0;
  format_ = isNew ? newestFormat : checkedFormat();
  db_->setPragma("journal_mode", "WAL", "wal");
  db_->setPragma("synchronous", options_.synchronous, options_.synchronous == "full" ? "2" : "1");
  db_->setPragma("secure_delete", "OFF", "0");  // Debian's default would write every deleted page once more
  db_->setPragma("cache_spill", "OFF", "0");    // so that a full disk shows at COMMIT and never before
  db_->setPragma("cell_size_check", "ON", "1");
  db_->setPragma("trusted_schema", "OFF", "0");
  if (empty) {
    if (used) refuse("the database is empty, but the high-water mark says that it was not");
    if (!found.existed) refuse("the database is empty, and the high-water mark is gone");
    createTables();
  }
  if (db_->text("SELECT group_concat(sql,';') FROM (SELECT sql FROM sqlite_schema ORDER BY name)") !=
      allSchemas())
    refuse("the database's tables are not this store's");
  if (const std::string verdict = db_->text("PRAGMA quick_check(1)"); verdict != "ok")
    refuse("the database is damaged: " + verdict);
  log_ = logInFiles();
  if (format_ == formatWithRows) rows_ = std::make_unique<LogTable>(*db_);
  syncFolder(options_.folder);
}

// What open reports counts as durable. After a crash of the process the WAL may hold commits that were never
// synced; and after a sync that failed the kernel may show bytes, as clean as any, that are not on the disk
// and that no later sync would write. So what can be written is written, and then everything is read anew.
void Journal::settle(const std::filesystem::path& database) {
  for (const std::filesystem::path& path : {database, std::filesystem::path(database.string() + "-wal")}) {
    if (!std::filesystem::exists(path)) continue;
    File file(path, File::Mode::readWrite);
    file.sync();
    file.dropCached();
  }
}

std::unique_ptr<LogFiles> Journal::logInFiles() const {
  const bool always = options_.synchronous == "full";
  return std::make_unique<LogFiles>(options_.folder / "log",
                                    always ? LogFiles::Sync::Always : LogFiles::Sync::Never,
                                    options_.segmentBytes);
}

int Journal::checkedFormat() {
  const std::int64_t id = db_->number("PRAGMA application_id");
  if (id != applicationId) refuse("store.db is not a ClusterKit store");
  const std::int64_t found = db_->number("PRAGMA user_version");
  if (found < 1) refuse("the format of the data is not readable");
  if (found >= formatWithRows && found <= newestFormat) return static_cast<int>(found);
  const std::string which = options_.folder.string() + " has format " + std::to_string(found) +
                            "; this version reads format " + std::to_string(formatWithRows) + " to " +
                            std::to_string(newestFormat);
  throw Error(CK_INVALID, found > newestFormat ? which + ". Use the newer version that wrote it"
                                               : which +
                                                     ", the first released. Use the build that wrote it, "
                                                     "or move the directory aside and join as a new member");
}

void Journal::createTables() {
  const std::unique_ptr<LogFiles> log = logInFiles();
  log->create(0, 0);
  Control first;
  first.base = log->base();
  db_->begin();
  db_->run(allSchemas());
  db_->run("PRAGMA application_id=" + std::to_string(applicationId));
  db_->run("PRAGMA user_version=" + std::to_string(newestFormat));
  ControlTable(*db_).insert(first);
  db_->commit();
  db_->checkpoint();  // so that no damage to the WAL can take the tables away
}

Evidence Journal::collect(const HighWater::Found& found) {
  tables_ = std::make_unique<Tables>(*db_);
  const auto control = tables_->control.read();
  if (!control)
    refuse("term and vote cannot be read, and without them this node could vote twice in one term");
  if (tables_->meta.sum() != control->metaSum) refuse("a named value is damaged or missing");
  control_ = *control;

  const LogScan scan = rows_ ? rows_->scan(control->base) : log_->scan(control->base, control->step);
  Evidence e;
  e.mark = found.mark;
  e.control = *control;
  e.hardStep = control->step;
  if (scan.hard && scan.hardStep >= control->step) {
    e.control.hard = *scan.hard;
    e.hardStep = scan.hardStep;
  }
  // Entries that were replaced later are back, and the database may speak of those that came instead.
  if (!rows_ && scan.damagedFrom != 0)
    e.commitOfLog =
        control->step <= scan.lastStep ? std::max(scan.commit, control->hard.commit) : scan.commit;
  // A log in files tells itself where it was cut since.
  if (!rows_ && scan.lastStep > control->step) e.control.lastIndex = 0;
  e.shape = scan.shape;
  e.highestStep = scan.highestStep;
  e.lastStep = scan.lastStep;
  e.damagedFrom = scan.damagedFrom;
  e.highestSeen = scan.highestSeen;
  return e;
}

// The newest one that is whole; and whether the log joins up with it.
void Journal::chooseSnapshot(Evidence& e) {
  const SnapshotTable::Found found = tables_->snapshots.all();
  e.highestSeen = std::max(e.highestSeen, found.highestSeen);
  std::optional<SnapshotRow> good;
  for (const SnapshotRow& row : found.rows) {
    try {
      snapshotFolder_.openVerified(row);
      good = row;
      break;
    } catch (const Error& damaged) {
      if (damaged.status() != CK_CORRUPT) throw;
      snapshotFolder_.setAside(row);
    }
  }
  const LogShape::Position position{good ? good->index : 0, good ? good->term : 0};
  e.snapshotLost = position.index < e.control.snapshotIndex || found.damaged != 0;

  // Rows that do not join up with the snapshot are of no use.
  const bool gapBelow = e.snapshotLost && e.control.base.index > position.index;
  const bool endsBelow = !e.shape.empty() && e.shape.last() < position.index;
  const auto termThere = e.shape.termAt(position.index);
  const bool otherTerm = termThere && *termThere != position.term;
  const bool disjoint = gapBelow || endsBelow || otherTerm;
  if (disjoint && !e.shape.empty() && e.damagedFrom == 0) e.damagedFrom = e.shape.first();
  e.shape.install(position,
                  disjoint ? LogShape::LogAfterSnapshot::dropped : LogShape::LogAfterSnapshot::kept);
  shape_ = e.shape;
}

// What a repair drops, for whoever wants to look at it. It needs the room of the whole database, which the
// repair itself does not: without room there is no copy. Gives the reason then.
std::string Journal::copyDamaged() {
  const auto copy = options_.folder / "damaged.db";
  try {
    const File empty(copy, File::Mode::createOrTruncate);  // VACUUM refuses a file that holds something
    db_->run("VACUUM INTO '" + quoted(copy.string()) + "'");
    log_->keepDamaged();
    return {};
  } catch (const std::exception& failure) {
    ::unlink(copy.c_str());  // a part of it is of no use, and may be all of the room
    return failure.what();
  }
}

// Leaves a whole, shorter store behind that knows how far it has to be repaired. A migration drops the
// damaged rows too, so it must be in the same commit.
void Journal::repair(const Evidence& e, const Verdict& verdict) {
  commitInNewestFormat([&] {
    if (shape_.empty()) {
      log_->clear(shape_.snapshot().index);
      logChanged_ = true;
    }
    if (e.snapshotLost) tables().snapshots.keepUpto(shape_.snapshot().index);
    control_.snapshotIndex = shape_.snapshot().index;
    control_.repairIndex = verdict.highWater;
  });
}

}  // namespace clusterkit::sqlite
