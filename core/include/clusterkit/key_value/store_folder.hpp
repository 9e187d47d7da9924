// A store's directory, with its lock, high-water mark and database. Only the store's thread may use it.
#pragma once

#include <clusterkit/key_value/database.hpp>
#include <clusterkit/key_value/files.hpp>
#include <clusterkit/key_value/high_water.hpp>
#include <exception>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <utility>

namespace clusterkit::key_value {

class StoreFolder {
 public:
  StoreFolder(Host host, std::filesystem::path path, std::unique_ptr<KeyValueDatabase> database)
      : host_(host),
        path_(std::move(path)),
        database_(std::move(database)),
        highWater_(path_ / "high-water") {}

  const std::filesystem::path& path() const { return path_; }
  KeyValueDatabase& database() { return *database_; }
  HighWater& highWater() { return highWater_; }

  // Locks the directory, and opens the database. Returns the high-water mark if it is readable. The caller
  // must call close() afterwards, even if this throws.
  std::optional<Mark> open() {
    makeFolder(path_);
    lock_.emplace(path_);
    HighWater::Found found = highWater_.read();
    if (found.mark && found.slotDamaged) host_.log(CK_LOG_WARN, "store_high_water_copy_damaged");
    const bool isNew =
        !std::filesystem::exists(databaseFolder()) && !std::filesystem::exists(path_ / "high-water");
    if (isNew) highWater_.create(found.mark.emplace());  // first, so a database without a mark means damage
    try {
      openDatabase();
    } catch (const Error& e) {
      if (e.status() != CK_CORRUPT || !found.mark || found.mark->step != 0) throw;
      closeDatabase();  // the power failed while the database was being made
      std::filesystem::remove_all(databaseFolder());
      openDatabase();
    }
    return found.mark;
  }

  // Copies the database for manual inspection before a repair drops records. A failure is only logged.
  void copyDamaged() {
    const std::filesystem::path copy = path_ / "damaged";
    try {
      std::filesystem::remove_all(copy);
      std::filesystem::copy(databaseFolder(), copy, std::filesystem::copy_options::recursive);
    } catch (const std::exception& e) {
      host_.log(CK_LOG_WARN, "store_damaged_not_copied", {{"reason", e.what()}});
      std::error_code ignored;  // a partial copy is useless, and may fill the disk
      std::filesystem::remove_all(copy, ignored);
    }
  }

  void close() noexcept {
    closeDatabase();
    highWater_.close();
    lock_.reset();
  }

 private:
  std::filesystem::path databaseFolder() const { return path_ / "database"; }
  void openDatabase() {
    makeFolder(databaseFolder());
    mustClose_ = true;
    database_->open(databaseFolder());
    syncFolder(databaseFolder());  // not every database syncs the names of its files
  }
  void closeDatabase() noexcept {
    if (std::exchange(mustClose_, false)) database_->close();
  }

  const Host host_;
  const std::filesystem::path path_;
  const std::unique_ptr<KeyValueDatabase> database_;
  HighWater highWater_;
  std::optional<FolderLock> lock_;
  bool mustClose_ = false;
};

}  // namespace clusterkit::key_value
