#include "datadir/store_change.hpp"

#include <cerrno>
#include <chrono>
#include <system_error>
#include <utility>

#include "base/exit_code.hpp"
#include "datadir/store_copy.hpp"
#include "datadir/store_places.hpp"
#include "os/durable_files.hpp"

namespace fs = std::filesystem;

namespace clusterkit {
namespace {

class Changer {
 public:
  Changer(const StoreChange& change, FolderRecord record, Log& log, const BlockingStore::Cancelled& cancelled)
      : change_(change),
        dataDir_(change.dataDir),
        from_(change.from.id),
        to_(change.to.id),
        draft_(dataDir_ / ownFolderOf(to_)),
        record_(std::move(record)),
        log_(log),
        cancelled_(cancelled) {}

  FolderRecord run();

 private:
  void change();
  void checkNewPlace();
  void checkOld(BlockingStore& old);
  std::vector<std::string> namesIn(BlockingStore& old);
  void makeDraft();
  void copy(BlockingStore& old);
  void commit();
  void retire(BlockingStore& old);
  [[noreturn]] void refuse(const std::string& why, int exitCode = kExitStore, bool diskIsFull = false);
  void undo();

  const StoreChange& change_;
  const fs::path dataDir_;
  const std::string from_, to_;
  const fs::path draft_;
  FolderRecord record_;  // This is the record as it is on disk.
  Log& log_;
  const BlockingStore::Cancelled& cancelled_;
  bool begun_ = false;  // Something was written that undo() must remove.
};

FolderRecord Changer::run() {
  const auto began = std::chrono::steady_clock::now();
  try {
    change();
  } catch (const StoreFailure& failure) {
    if (cancelled_ && cancelled_()) refuse("the node was told to stop", 0);
    refuse("store " + failure.store + ": " + failure.what(), kExitStore, failure.status == Status::NoSpace);
  } catch (const std::system_error& error) {
    refuse(error.what(), kExitStore, error.code().value() == ENOSPC || error.code().value() == EDQUOT);
  } catch (const PluginError&) {
    undo();
    throw;
  }
  log_.info("store_changed",
            {{"from", from_}, {"to", to_}, {"took_ms", Duration(std::chrono::steady_clock::now() - began)}});
  removeLeftovers(dataDir_, record_, log_);
  return record_;
}

// The old store stays open to the end, so that its lock keeps nodes of older versions away.
void Changer::change() {
  tidy(dataDir_, record_);
  checkNewPlace();
  BlockingStore old(change_.from, change_.fromOptions, log_, cancelled_);
  checkOld(old);
  copy(old);
  if (cancelled_ && cancelled_()) throw StoreFailure(to_, Status::Cancelled, "it was told to stop");
  commit();
  if (!change_.trialStart) retire(old);
}

void Changer::checkNewPlace() {
  const std::optional<std::string> place = placeOf(dataDir_, record_);
  if (!place) return;
  for (const ck_option& row : change_.toOptions.rows()) {
    const std::string& path = change_.toOptions.text(row.name);
    if (row.type != CK_TYPE_PATH || path.empty()) continue;
    const fs::path rest = fs::weakly_canonical(path).lexically_relative(fs::canonical(dataDir_ / *place));
    if (!rest.empty() && *rest.begin() != "..")
      refuse(std::string("[store] ") + row.name + " lies in the old store's directory, which is removed",
             kExitConfiguration);
  }
}

void Changer::checkOld(BlockingStore& old) {
  const std::optional<Identity> identity = old.identity();
  if (identity && identity->nodeId != change_.nodeId)
    throw NodeFailure(kExitConfiguration, belongsToAnother(dataDir_, *identity, change_.nodeId));
  // For a store other than the default one, a missing identity may mean that the options are wrong.
  if (!identity && (record_.member || from_ != kDefaultStore))
    refuse("store " + from_ +
           " is empty or gone; if its data is lost, move the data directory aside and name other " +
           "members in cluster.seeds");
  // The interface cannot tell a new store what is missing, and the node would vote as if it had everything.
  if (old.image().repairing())
    refuse("store " + from_ + " lacks acknowledged data, and has to be repaired by the leader first");
}

std::vector<std::string> Changer::namesIn(BlockingStore& old) {
  if (auto listed = old.names()) return *std::move(listed);
  if (record_.consensus != kDefaultConsensus)
    refuse("store " + from_ + " cannot list its named values, and those of consensus " + record_.consensus +
           " are not known");
  return change_.knownNames(old);
}

// Only what the record lists is ever removed, so the record goes first.
void Changer::makeDraft() {
  if (!isVacant(draft_)) refuse(draft_.string() + " is in the way; move it out of the data directory");
  FolderRecord next = record_;
  next.failedStore.clear();
  next.storeFailure.clear();
  next.leftovers = {ownFolderOf(to_)};
  if (isVacant(dataDir_ / usualFolderOf(to_))) next.leftovers.push_back(usualFolderOf(to_));
  begun_ = true;
  writeRecord(dataDir_, next);
  record_ = next;
  fs::create_directory(draft_);
  fs::permissions(draft_, fs::perms::owner_all);
}

void Changer::copy(BlockingStore& old) {
  StoreCopy copy(old, namesIn(old), log_);
  const StoreImage& image = old.image();
  log_.info("store_change_started", {{"from", from_},
                                     {"to", to_},
                                     {"entries", image.last ? image.last.value + 1 - image.first.value : 0},
                                     {"snapshot_bytes", image.snapshot.totalSize}});
  makeDraft();
  {
    BlockingStore fresh(change_.to, change_.toOptions, log_, cancelled_);
    if (!fresh.image().empty() || fresh.value(std::string(kIdentityName)))
      throw StoreFailure(to_, Status::Conflict,
                         "it holds data already, in a place that its options name; move that data aside");
    copy.writeTo(fresh);
    fresh.close();
  }
  BlockingStore reopened(change_.to, change_.toOptions, log_, cancelled_);
  copy.verify(reopened);
  reopened.close();
}

// Older versions can open neither store from before the commit until tidy() has run.
void Changer::commit() {
  FolderRecord next = record_;
  next.store = to_;
  next.options = change_.toRecord;
  syncAll(draft_);  // This also syncs the directory entries that the store has created.
  if (from_ == kDefaultStore) bar(homeOf(dataDir_, record_) / "store");
  if (to_ == kDefaultStore) bar(draft_ / "store");
  next.ownFolder = !moveUp(draft_, to_);
  next.leftovers.clear();
  if (!next.ownFolder) next.leftovers.push_back(ownFolderOf(to_));
  if (const auto place = placeOf(dataDir_, record_)) next.leftovers.push_back(*place);
  sync(dataDir_);
  writeRecord(dataDir_, next);
  record_ = next;
}

// The host cannot remove files that it does not know. It overwrites the old store's identity with an
// unreadable one, so that no version starts on them.
void Changer::retire(BlockingStore& old) {
  if (!record_.leftovers.empty() && record_.leftovers.back() != ownFolderOf(to_)) return;
  const std::string name(kIdentityName), note = "this store was replaced by store " + to_;
  const ck_named_value value{name.c_str(), span(note)};
  ck_store_batch batch{};
  batch.meta = &value;
  batch.meta_count = 1;
  std::string reason = "the node does not know which files this store owns";
  try {
    old.write(batch);
    if (record_.ownFolder || to_ != kDefaultStore) bar(dataDir_ / "store");
  } catch (const std::runtime_error& failure) {
    reason += std::string(", and could not mark them as outdated: ") + failure.what();
  }
  log_.warn("store_files_stay", {{"store", from_}, {"reason", reason}});
}

void Changer::undo() {
  if (!begun_) return;
  // The commit may have failed after its rename. Then it is unknown which record would survive a power loss.
  if (const auto found = readRecord(dataDir_); found && found->store == to_)
    throw NodeFailure(kExitStore, "the store was changed from " + from_ + " to " + to_ + ", but " +
                                      dataDir_.string() + " cannot be synced; check the disk, then start " +
                                      "the node again");
  removeLeftovers(dataDir_, record_, log_);
}

void Changer::refuse(const std::string& why, int exitCode, bool diskIsFull) {
  undo();
  throw StoreNotChanged(exitCode,
                        "the store of " + dataDir_.string() + " was not changed from " + from_ + " to " +
                            to_ + ": " + why + ". With plugins.store = " + from_ +
                            " the node starts as before",
                        diskIsFull);
}

}  // namespace

FolderRecord changeStore(const StoreChange& change, const FolderRecord& record, Log& log,
                         const BlockingStore::Cancelled& cancelled) {
  return Changer(change, record, log, cancelled).run();
}

void removeLeftovers(const fs::path& dataDir, FolderRecord& record, Log& log) try {
  tidy(dataDir, record);
} catch (const std::system_error& error) {
  log.warn("store_leftovers_stay", {{"reason", error.what()}});
}

}  // namespace clusterkit
