#include "cli/kit/store/store_rules.hpp"

#include <clusterkit/store_names.h>

#include "cli/kit/store/store_client.hpp"

namespace clusterkit::kit {
namespace {

constexpr Rule kStoreRules[] = {
    {201, "store-entries",
     "A new store is empty; read and term_at give what was submitted, within hi and max_bytes.",
     store_rules::entries},
    {202, "store-truncation",
     "truncate_from drops the end of the log before the batch's entries are appended.",
     store_rules::truncation},
    {203, "store-values", "Named values are set, replaced and deleted, up to the longest name and value.",
     store_rules::values},
    {204, "store-names", "The list of store_names.h has the name of every value once.", store_rules::names},
    {205, "store-snapshots",
     "A committed snapshot is the newest; an older or aborted one is not; an open one stays readable.",
     store_rules::snapshots},
    {206, "store-compaction",
     "compact_to drops the beginning of the log; a snapshot that the log does not contain drops all of it.",
     store_rules::compaction},
    {207, "store-queue", "durable rises to the last batch, and writable follows CK_AGAIN.",
     store_rules::queue},
    {208, "store-model", "After each of 150 random steps the store holds what a model holds.",
     store_rules::model},
    {209, "store-refusals", "A call that does not fit is refused with its status, and changes nothing.",
     store_rules::refusals},
    {210, "store-checksums",
     "A snapshot's checksum is CRC-64/XZ; an announced size and checksum are verified.",
     store_rules::checksums},
    {211, "store-reopen",
     "After stop and open the store holds the same hard state, log, values and snapshot.",
     store_rules::reopening},
    {212, "store-in-use", "A directory that an open store uses is refused with CK_CONFLICT.",
     store_rules::inUse},
    {213, "store-kill", "SIGKILL leaves a prefix of complete batches with all that was reported as durable.",
     store_rules::kills},
    {214, "store-power-loss", "The same holds when all bytes that were not synced are lost.",
     store_rules::powerLoss},
    {215, "store-failed-sync", "The first failed write or sync is final: one error by durable, then fatal.",
     store_rules::failedSync},
    {216, "store-full-disk",
     "A full disk gives CK_NO_SPACE and is not fatal; writable follows when there is space.",
     store_rules::fullDisk},
    {217, "store-damage",
     "A flipped bit in an entry, a value, the vote or the snapshot is never handed out as data.",
     store_rules::damage},
    {218, "store-torn-write",
     "A power cut that keeps only some of the unsynced sectors loses nothing durable.",
     store_rules::tornWrites},
    {219, "store-directory-sync",
     "A power cut that undoes the unsynced changes of directories loses nothing durable.",
     store_rules::directorySyncs},
};

class StoreSession final : public PluginSession {
 public:
  StoreSession(Trial& trial, const ck_component& component, int number)
      : random_(trial.random().next()), store_(trial, {}, &component, number) {
    store_.open();
  }

  void work() override {
    append();
    const std::uint64_t last = store_.model().last();
    store_.snapshot({last, 1, "config", random_.bytes(1000)});
    store_.store({.compactTo = last - 1, .values = {{"name", random_.bytes(10)}}});
    store_.expectModel();
  }

  void beginWork() override {
    for (int i = 0; i < 20; ++i) append();
    const std::uint64_t last = store_.model().last();
    const ck_store_1& table = store_.table();
    Instance& instance = store_.instance();
    const Snapshot snapshot{last, 1, "config"};
    const std::uint64_t handle = store_.createSnapshot(snapshot.abi());
    ck_buf chunk = instance.lend(random_.bytes(1000));
    table.snap_write(store_.self(), handle, 0, &chunk, instance.issue("snap_write", {}));
    table.read(store_.self(), last, last + 1, 1000, instance.issue("read", {}));
    table.meta_get(store_.self(), "name", instance.issue("meta_get", {}));
    table.snap_open(store_.self(), instance.issue("snap_open", {}));
    store_.allowFailure();  // `stop` may fail the calls that are in flight.
  }

  void stop() override { store_.stop(); }

 private:
  void append() {
    const std::uint64_t next = store_.model().next();
    store_.take({.hard = ck_hard_state{1, 7, 0}, .entries = entriesOf(random_, next, next + 2, 1)});
  }

  Random random_;
  StoreClient store_;
};

void checkStoreTables(const Instance& instance) {
  instance.table<ck_store_1>(CK_STORE_KIND);
  if (instance.find(CK_STORE_UPGRADE) != nullptr) instance.table<ck_store_upgrade_1>(CK_STORE_UPGRADE);
  if (instance.find(CK_STORE_NAMES) != nullptr) instance.table<ck_store_names_1>(CK_STORE_NAMES);
}

std::unique_ptr<PluginSession> beginStore(Trial& trial, const ck_component& component, int number) {
  return std::make_unique<StoreSession>(trial, component, number);
}

}  // namespace

const Kind& storeKind() {
  static constexpr Kind kind{"store", kStoreRules, checkStoreTables, beginStore};
  return kind;
}

}  // namespace clusterkit::kit
