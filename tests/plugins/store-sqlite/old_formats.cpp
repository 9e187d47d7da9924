#include "old_formats.hpp"

#include <clusterkit/checksum.hpp>
#include <map>

#include "journal.hpp"
#include "look_alikes.hpp"

namespace clusterkit::sqlite {

namespace {

namespace fs = std::filesystem;

// Without exclusive locking, SQLite would leave a shared-memory file beside an abandoned WAL.
void lockExclusively(Database& db) { db.setPragma("locking_mode", "EXCLUSIVE", "exclusive"); }

// Returns the files that have a header, by the number of their use.
std::map<std::uint64_t, File> usedSegmentsIn(const fs::path& store) {
  std::map<std::uint64_t, File> used;
  for (const auto& entry : fs::directory_iterator(store / "log")) {
    if (entry.path().has_extension()) continue;
    File file(entry.path(), File::Mode::readWrite);
    if (const auto header = parseFrame(file.read(0, sizeof(Frame)), 0))
      used.emplace(useOf(*header).number, std::move(file));
  }
  return used;
}

void removeSalts(const fs::path& store, Database& db) {
  std::map<std::uint64_t, std::uint64_t> checksums;  // Maps each frame's old checksum to its new one.
  const auto renewed = [&](std::uint64_t crc) { return checksums.contains(crc) ? checksums.at(crc) : crc; };
  for (auto& [number, file] : usedSegmentsIn(store)) {
    const std::string bytes = file.read(0, file.size());
    const std::vector<Frame> frames = framesOf(bytes);
    if (useOf(frames.front()).salt == 0) continue;
    for (Frame frame : frames) {
      if (frame.kind == FrameKind::Begin) frame.first = 0;
      frame.stamp = number;
      frame.before = renewed(frame.before);
      std::string unsalted;
      checksums[frame.crc] = addFrame(unsalted, frame, bytes.substr(frame.offset + sizeof frame, frame.size));
      file.write(frame.offset, unsalted);
    }
  }
  ControlTable table(db);
  Control control = table.read().value();
  control.base.chain = renewed(control.base.chain);
  table.write(control);
}

void makeSnapshotsBare(const fs::path& store, Database& db) {
  const SnapshotFolder folder(store / "snapshots");
  for (const SnapshotRow& row : SnapshotTable(db).all().rows) {
    const std::string bytes = folder.openVerified(row).read(0, row.size);
    File(folder.fileOf(row, SnapshotForm::bare), File::Mode::createOrTruncate).write(0, bytes);
    fs::remove(folder.fileOf(row, SnapshotForm::database));
  }
}

struct WholeLog {
  Journal::Opened opened;
  std::vector<std::string> records;  // There is one for each index from 1 on.
};

WholeLog wholeLogOf(const fs::path& store) {
  Journal journal({store});
  WholeLog log{journal.open(), {}};
  const ck_log_entry compacted{0, 1, 0, 0, span(std::string_view("compacted"))};
  for (std::uint64_t index = 1; index <= log.opened.shape.last(); ++index) {
    const auto slice = journal.read(index, index + 1, 1);
    addRecord(log.records.emplace_back(), slice ? slice->entries.at(0) : compacted);
  }
  return log;
}

void writeRows(Database& db, const WholeLog& log, RowLayout layout) {
  const std::uint64_t rows = (log.records.size() + layout.entriesPerRow - 1) / layout.entriesPerRow;
  ControlTable table(db);
  Control control = table.read().value();
  control.hard = log.opened.verdict.hard;
  control.step = log.opened.verdict.step - layout.rowsInWal;
  control.base.chain = 0;
  Statement insert(db, "INSERT INTO log VALUES(?,?,?,?,?,?)");
  std::uint64_t chain = 0, step = control.step;
  const auto writeRow = [&](std::uint64_t row) {
    const std::uint64_t first = row * layout.entriesPerRow + 1;
    const std::uint64_t last = std::min<std::uint64_t>(first + layout.entriesPerRow - 1, log.records.size());
    std::string records;
    for (std::uint64_t index = first; index <= last; ++index) records += log.records[index - 1];
    Crc64 crc, link(chain);
    for (const std::uint64_t number : {last, first, step}) crc.add(number);
    crc.add(records);
    link.add(crc.value());
    chain = link.value();
    insert.bind(last, first, step, crc.value(), chain, std::string_view(records)).run();
    if (last <= control.base.index) control.base.chain = chain;
    return last;
  };
  db.begin();
  std::uint64_t row = 0;
  while (row < rows - layout.rowsInWal) control.lastIndex = writeRow(row++);
  table.write(control);
  db.commit();
  db.run("PRAGMA wal_checkpoint(TRUNCATE)");
  while (row < rows) {
    ++step;
    db.begin();
    writeRow(row++);
    db.commit();
  }
}

}  // namespace

void rewriteInFormat(const fs::path& store, int format, RowLayout layout) {
  if (format == Journal::newestFormat) return;
  const WholeLog log = format == 3 ? wholeLogOf(store) : WholeLog();
  Database db(store / "store.db");
  lockExclusively(db);
  db.run("PRAGMA user_version=" + std::to_string(format));
  makeSnapshotsBare(store, db);
  if (format == 4) removeSalts(store, db);
  if (format != 3) return;
  writeRows(db, log, layout);
  fs::remove_all(store / "log");
  if (layout.rowsInWal == 0) return;
  db.abandon();
  fs::resize_file(store / "store.db-wal", 1 << 20);  // The store grows its WAL with zeros in advance.
}

void addTornTail(const fs::path& store, int format) {
  if (format == 3) {
    Database db(store / "store.db");
    lockExclusively(db);
    db.run("INSERT INTO log SELECT max(last)+1, max(last)+1, 0, 0, 0, zeroblob(20000) FROM log");
    db.abandon();
    return fs::resize_file(store / "store.db-wal", 10'000);
  }
  std::mt19937_64 random(format);
  const std::string value = lookAlikesFor(store, 5000, random);
  auto segments = usedSegmentsIn(store);
  File& newest = segments.rbegin()->second;
  const Frame commit = framesOf(newest.read(0, newest.size())).back();
  std::string record, torn;
  addRecord(record, {0, 1, 0, 0, span(value)});
  addFrame(torn,
           {.before = commit.crc,
            .stamp = commit.stamp,
            .step = commit.step + 1,
            .first = commit.last + 1,
            .last = commit.last + 1,
            .offset = static_cast<std::uint32_t>(endOf(commit)),
            .kind = FrameKind::Entries},
           record);
  newest.write(endOf(commit), std::string_view(torn).substr(0, torn.size() - 512));
}

}  // namespace clusterkit::sqlite
