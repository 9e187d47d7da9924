// The data folder of a store: the database with state and snapshot rows, the log, the high-water mark, the
// lock. One thread at a time; everything here may block on the disk. Failures throw clusterkit::Error.
#pragma once

#include <chrono>
#include <memory>
#include <optional>

#include "batch.hpp"
#include "high_water.hpp"
#include "log.hpp"
#include "recovery.hpp"
#include "snapshot_files.hpp"
#include "state_tables.hpp"

namespace clusterkit::sqlite {

class LogFiles;

struct JournalOptions {
  std::filesystem::path folder;
  std::string synchronous = "full";
  std::uint64_t checkpointPages = 8000;
  std::uint64_t segmentBytes = 4 << 20;  // of a file of the log
};

class Journal {
 public:
  // Where the log is: in the database, in files, in files with salts. Each is that of a release.
  static constexpr int formatWithRows = 3, formatWithFiles = 4, formatWithSalts = 5;
  // The log is as in format 5, and new snapshots are databases.
  static constexpr int formatWithSnapshotDatabases = 6;

  explicit Journal(JournalOptions options);
  ~Journal();

  struct Opened {
    LogShape shape;
    Verdict verdict;
    std::vector<SnapshotRow> snapshots;  // newest first; the first one is verified
    bool markDamaged = false;            // one of its two copies; the other one served
    std::uint64_t format = 0;            // of the folder
    std::string copyFailed;              // why there is no copy of the damaged database; empty = there is
  };
  // Makes the folder or recovers what is in it.
  Opened open();

  // One transaction: begin, any of these in any order, then commit or rollback.
  void begin();
  void apply(const Batch& batch);
  void install(const SnapshotRow& row, LogShape::LogAfterSnapshot log);
  std::unique_ptr<LogSlice> read(std::uint64_t lo, std::uint64_t hi, std::uint64_t maxBytes);
  std::optional<std::string> metaGet(std::string_view name);
  std::string metaNames();  // each ended by a zero byte
  // Says whether there was anything to write.
  bool commit();
  void rollback() noexcept;

  // To be called after commit and before anybody is told that it is durable.
  void acknowledge();
  bool markIsSynced() const { return markSynced_; }
  void syncMark();

  // When the WAL is long: at the threshold if nothing else is to do, at twice that in any case. And when
  // the log has files to use again.
  enum class Load { idle, busy };
  bool checkpointIsDue(Load load) const;
  // A full disk is no failure here: it is tried again later. Says whether it was done.
  bool checkpoint();

  // Between two transactions: gives the folder this format, if it has a lower one. All of it counts from one
  // commit on; a failure before that leaves everything as it was.
  void upgrade(int format);
  // No batch is written while the log is copied out of the database, so that waits until the log is short.
  bool upgradeIsDue(int format) const;
  int format() const { return format_; }

  void close() noexcept;
  // After a failed write or sync: closes without one more attempt to write.
  void abandon() noexcept;

 private:
  struct Tables {
    explicit Tables(Database& db) : control(db), meta(db), snapshots(db) {}
    ControlTable control;
    MetaTable meta;
    SnapshotTable snapshots;
  };
  struct Saved {  // what a rollback puts back
    Control control;
    LogShape shape;
  };

  void lock();
  Opened recover();
  void openDatabase(HighWater::Found& found);
  void createTables();
  void settle(const std::filesystem::path& database);
  int checkedFormat();
  std::unique_ptr<LogFiles> logInFiles(int format) const;
  Evidence collect(const HighWater::Found& found);
  void chooseSnapshot(Evidence& evidence);
  std::string copyDamaged();
  void repair(const Evidence& evidence, const Verdict& verdict);
  Tables& tables();  // in the database's transaction
  void writeControl();
  void releaseWaste();
  void moveLogToFiles(int format);
  void upgradeInPlace(int format);
  void commitFormat(int format);
  std::filesystem::path databasePath() const { return options_.folder / "store.db"; }
  std::filesystem::path markPath() const { return options_.folder / "high-water"; }
  [[noreturn]] void refuse(const std::string& why) const;

  const JournalOptions options_;
  const SnapshotFolder snapshotFolder_;
  File lock_;
  HighWater highWater_;
  bool markSynced_ = true;
  std::unique_ptr<Database> db_;
  std::unique_ptr<Tables> tables_;
  std::unique_ptr<Log> log_;
  int format_ = formatWithRows;

  Control control_;  // its step is that of the last transaction, whether the row was rewritten for it or not
  LogShape shape_;
  bool logChanged_ = false, controlChanged_ = false;  // by the open transaction
  bool databaseOpen_ = false;                         // it has a part in the open transaction
  Saved saved_;
  std::uint64_t checkpointNotBefore_ = 0;  // pages, after a checkpoint that failed
  std::uint64_t releaseNotBefore_ = 0;     // step, likewise
  bool compacted_ = false;                 // by the last transaction
};

}  // namespace clusterkit::sqlite
