// The data folder of a store: the database with state and snapshot rows, the log, the high-water mark, the
// lock. One thread at a time; everything here may block on the disk. Failures throw clusterkit::Error.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>

#include "batch.hpp"
#include "high_water.hpp"
#include "log_files.hpp"
#include "recovery.hpp"
#include "snapshot_files.hpp"
#include "state_tables.hpp"

namespace clusterkit::sqlite {

struct JournalOptions {
  std::filesystem::path folder;
  std::string synchronous = "full";
  std::uint64_t checkpointPages = 8000;
  std::uint64_t segmentBytes = 4 << 20;  // of a file of the log
};

class Journal {
 public:
  // README.md describes the formats. All in this range are read, and only the newest is written.
  static constexpr int formatWithRows = 3, newestFormat = 6;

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
  // Makes the folder or recovers what is in it. An older format is kept, unless the folder needs a repair.
  Opened open();
  // Gives an older folder the newest format, in one commit. Call it between transactions, before the first
  // one that writes. After a failure nothing is lost, but only abandon() and close() may follow.
  void migrate();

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
  std::unique_ptr<LogFiles> logInFiles() const;
  Evidence collect(const HighWater::Found& found);
  void chooseSnapshot(Evidence& evidence);
  std::string copyDamaged();
  void repair(const Evidence& evidence, const Verdict& verdict);
  Tables& tables();  // in the database's transaction
  void writeControl();
  void releaseWaste();
  bool hasWaste() const { return format_ == newestFormat && log_->hasWaste(); }
  void commitInNewestFormat(const std::function<void()>& change);
  void copyRowsToFiles();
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
  std::unique_ptr<LogFiles> log_;
  std::unique_ptr<LogTable> rows_;  // In format 3, this holds the log, and log_ is unused.
  int format_ = newestFormat;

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
