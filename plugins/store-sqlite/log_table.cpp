#include "log_table.hpp"

#include <clusterkit/checksum.hpp>

#include "log_records.hpp"

namespace clusterkit::sqlite {

namespace {

// As stored. The row's number is that of its last entry: then a search finds the row that holds an index, and
// waste is what lies at or below the base.
struct Row {
  std::uint64_t last = 0, first = 0, step = 0, crc = 0, chain = 0;
  std::string_view records;  // SQLite's until the next step
};

Row rowOf(Statement& s) {
  return {s.number(0), s.number(1), s.number(2), s.number(3), s.number(4), s.blob(5)};
}

std::uint64_t crcOf(const Row& row) {
  Crc64 crc;
  crc.add(row.last);
  crc.add(row.first);
  crc.add(row.step);
  crc.add(row.records);
  return crc.value();
}

std::uint64_t nextChain(std::uint64_t chain, std::uint64_t crc) {
  Crc64 c(chain);
  c.add(crc);
  return c.value();
}

// The entries of a row, behind those in `out`; nothing is added when the row is damaged.
bool readRow(const Row& row, std::vector<ck_log_entry>& out) {
  const std::size_t before = out.size();
  const bool whole = crcOf(row) == row.crc && readRecords(row.records, row.first, out) &&
                     out.size() - before == row.last - row.first + 1;
  if (!whole) out.resize(before);
  return whole;
}

// How many entries a damaged row says that it holds, if it has the room for them; one otherwise.
std::uint64_t claimed(const Row& row) {
  const std::uint64_t count = row.last - row.first + 1;
  return std::max<std::uint64_t>(1, count <= row.records.size() / recordHeadBytes ? count : 0);
}

}  // namespace

const char* const LogTable::schema =
    "CREATE TABLE log(last INTEGER PRIMARY KEY, first INTEGER NOT NULL, step INTEGER NOT NULL,"
    " crc INTEGER NOT NULL, chain INTEGER NOT NULL, records BLOB NOT NULL)";

LogTable::LogTable(Database& db)
    : select_(db, "SELECT last,first,step,crc,chain,records FROM log WHERE last>=? ORDER BY last") {}

LogScan LogTable::scan(LogBase base) {
  LogScan found;
  std::uint64_t last = base.index, chain = base.chain;
  std::vector<ck_log_entry> entries;
  select_.bind(base.index + 1);
  while (select_.step()) {
    const Row row = rowOf(select_);
    entries.clear();
    const bool good = readRow(row, entries);
    // The number of a damaged row may be what is damaged, and be a million too high.
    found.highestSeen =
        good ? std::max(found.highestSeen, row.last) : std::max(found.highestSeen, last) + claimed(row);
    if (found.damagedFrom != 0) continue;
    // The row of the first entry may begin below the base.
    const bool joins = last == base.index ? row.first <= last + 1 : row.first == last + 1;
    if (!good || !joins || row.chain != nextChain(chain, row.crc)) {
      found.damagedFrom = last + 1;
      continue;
    }
    for (const ck_log_entry& e : entries)
      if (e.index > base.index) found.shape.append(e.index, e.term);
    found.lastStep = row.step;
    last = row.last;
    chain = row.chain;
  }
  select_.reset();
  return found;
}

std::unique_ptr<LogSlice> LogTable::read(std::uint64_t lo, std::uint64_t hi, std::uint64_t maxBytes) {
  auto slice = std::make_unique<LogSlice>();
  std::uint64_t next = lo, bytes = 0;
  bool whole = true, full = false;
  select_.bind(lo);
  while (whole && !full && next < hi && select_.step()) {
    Row row = rowOf(select_);
    row.records = slice->records.emplace_back(row.records);
    std::vector<ck_log_entry> held;
    whole = row.first <= next && readRow(row, held);
    for (const ck_log_entry& e : held) {
      if (e.index < next) continue;
      full = e.index >= hi || (next != lo && bytes + e.data.size > maxBytes);
      if (full) break;
      slice->entries.push_back(e);
      bytes += e.data.size;
      ++next;
    }
  }
  select_.reset();
  if (!whole || next == lo)
    throw Error(CK_CORRUPT, "log entry " + std::to_string(next) + " is damaged or missing");
  return slice;
}

}  // namespace clusterkit::sqlite
