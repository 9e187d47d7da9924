// The rules by which a store beside a node loses no acknowledged write (see protocol.md).
#pragma once

#include <deque>
#include <exception>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "clients/cpp/sharding/in_sync_watch.hpp"
#include "clients/cpp/sharding/store_registration.hpp"
#include "clients/cpp/sharding/write_lineage.hpp"

namespace clusterkit {

struct StoreResult {
  enum class Code : std::uint8_t {
    Done,
    NotPrimary,  // Nothing was written. `primary` names the primary, if it is known.
    Unknown,     // The write may have taken effect, or may still. `value`, if set, is a later write.
    Refused,     // Nothing was written.
  };
  Code code = Code::Done;
  // 0 means that there is no known primary.
  MemberId primary = {};
  std::optional<VersionedValue> value = {};
  // This is the exception that the application's storage has thrown, if any.
  std::exception_ptr thrown = {};
  // This explains the result to people, and names the store concerned.
  std::string reason = {};
};

// StopProgress says how far a stopping store has handed its partitions over.
enum class StopProgress : std::uint8_t {
  Unreported,  // The cluster does not know of the stop yet.
  Waiting,     // Writes of this store are in progress, or another owner is about to take over.
  Needed,      // A partition depends on this store, and waiting will not change that.
  Done,
};

// StoreRules runs one store for all its partitions: as the primary, as another owner, and while it copies. It
// does no I/O of its own (see store_ports.hpp). Use it on the store's loop.
class StoreRules {
 public:
  using Done = UniqueFunction<void(StoreResult)>;
  using Reply = UniqueFunction<void(StoreReply)>;

  // `run` must differ after each start. All references must outlive this object.
  StoreRules(EventLoop& loop, MemberId self, std::uint64_t run, StoreData& data, StorePorts& ports);

  // Registers the store, which serves nothing before that. See StoreRegistration::start().
  void start(StoreClaim claim, StoreRegistration::Started started);
  // Asks the cluster to continue without this store, until the next start(). The store keeps serving the
  // partitions whose last in-sync owner it is.
  void stop(StoreExit exit) { registration_.stop(exit); }
  StopProgress stopProgress() const;
  // Returns whether the store serves, and is in sync for every partition that it owns.
  bool isInSync() const;
  // Applies the node's newest map. A map that is not newer than the last one is ignored.
  void follow(OwnershipMap map);
  // Returns 0 if the key's partition has no primary.
  MemberId primaryOf(const std::string& key) const;

  // Writes as the primary; without bytes, it deletes the key. `done` is called once every owner has the
  // write, on a failure, or at the deadline.
  void write(std::string key, std::optional<std::string> bytes, MonotonicTime deadline, Done done);
  // Writes, as the primary, what `function` makes of the current value. `function` is called at most once,
  // and must not throw. The update is atomic, also if the primary changes.
  void update(std::string key, ShardedStore::UpdateFunction function, MonotonicTime deadline, Done done);
  // Reads as the primary. The read is linearizable.
  void read(std::string key, MonotonicTime deadline, Done done);
  // Handles a request of another store or of a client.
  void receive(StoreRequest request, Reply reply);

  // Logs what the application's `copy` has thrown.
  void copyFailed(PartitionId partition, std::string_view what) { data_.logThrown("copy", partition, what); }

 private:
  struct Update {
    ShardedStore::UpdateFunction function;
    WriteAttempt base = {};  // The function has seen this value.
    std::set<WriteAttempt> attempts = {};
  };
  struct Write {
    PartitionId partition;
    std::string key;
    std::optional<std::string> bytes;
    MonotonicTime deadline;
    Done done;
    // The write repeats, for a read, a value from before this store became the primary.
    bool again = false;
    // This is the version that the write had when another primary took over.
    std::optional<WriteVersion> earlier = {};
    std::unique_ptr<Update> update = {};  // This is null for other writes.
    // The write stores the present value at all owners, which decides the fate of an interrupted update.
    bool settles = false;
    VersionedValue value = {};
    Epoch firstEpoch = {}, epoch = {};
    // These owners have not stored the write yet.
    std::set<MemberId> missing = {};
    // The write has waited this many ticks for each missing owner.
    InSyncWatch::Ticks waited = {};
  };
  using WriteId = std::uint64_t;

  struct Copy {
    ClusterId cluster;
    PartitionId partition;
    LogIndex order;
    std::size_t attempt = 0;
    // These sources remain to be copied, beginning with the last.
    Owners sources = {};
  };
  struct Shard {
    Epoch epoch;  // This is the last known epoch, or 0.
    bool whole = false, mayHaveData = true;
    // The generation changes when the store ceases to be in sync, and when it drops the partition.
    std::uint64_t generation = 0;
    // This store has been the primary without interruption since this epoch. 0 means that it is not the
    // primary.
    Epoch office;
    LogIndex order;  // This is the current order to copy, or 0.
    // This copy begins with the partition's next chore.
    std::optional<Copy> due;
    // This copy is waiting for a response of its source.
    std::optional<Copy> asking;
    std::uint64_t lastNumber = 0;
    // Each key has a queue of writes, of which the first is in progress.
    std::map<std::string, std::deque<WriteId>> lines;
  };
  struct Waiting {
    StoreRequest request;
    Reply reply;
    MonotonicTime until;
  };

  void beginToServe();
  void stopServing();
  void followOne(PartitionId partition);
  void tick();
  void send(MemberId to, StoreRequest request, StorePorts::Replied replied);

  bool copies(const Copy& copy) const;
  void queueCopy(Copy copy);
  void beginCopy(Copy copy);
  void copyAgain(Copy copy);
  void askSource(const Copy& copy, StoreRequest::Kind kind, std::function<void(std::uint64_t)> then);
  void leaveLostSource(PartitionId partition);
  void copyFromNext(Copy copy);
  void endCopy(const Copy& copy, std::uint64_t run);
  void reportCopy(const Copy& copy);
  void reportBatch();
  void reportSingly(const Copy& copy);
  bool tryToMark(PartitionId partition);
  void addChore(PartitionId partition);
  void doNextChore();
  void dropIfOthersHaveIt(PartitionId partition);

  void submit(Write write);
  void enqueue(Write write);
  void begin(WriteId id);
  std::optional<StoreResult> chooseValue(Write& write, const std::optional<VersionedValue>& present);
  void handOver(WriteId id);
  bool isAt(WriteId id, Epoch epoch) const;
  void sendTo(WriteId id, MemberId owner);
  void onReply(WriteId id, Epoch epoch, MemberId owner, const std::optional<StoreReply>& reply);
  void complete(WriteId id);
  void finish(WriteId id, StoreResult result);
  void expire(WriteId id);
  InSyncWatch::Ticks countWaits();
  void respondToRead(const std::string& key, MonotonicTime deadline, Done done);

  static void prepareUpdate(Write& write, const std::optional<VersionedValue>& present);
  void resolveUpdate(WriteId id);
  StoreResult resultOf(const Write& write, const VersionedValue& stored) const;

  const PartitionOwnership& at(PartitionId partition) const { return map_.partitions[partition.value]; }
  std::optional<StoreResult> whyNotPrimary(PartitionId partition) const;
  bool isEarly(const StoreRequest& request) const;
  StoreReply answerTo(const StoreRequest& request);
  StoreReply respondFromData(const StoreRequest& request, Epoch epoch);
  static StoreResult thrownByData() {
    return {.code = StoreResult::Code::Unknown, .thrown = std::current_exception()};
  }
  void answerWaiting();
  void respond(StoreRequest request, StoreReply response, Reply reply);

  EventLoop& loop_;
  const MemberId self_;
  const std::uint64_t run_;
  StorePorts& ports_;
  OwnershipMap map_;
  WatchedData data_;
  StoreMarks marks_;
  StoreRegistration registration_;
  InSyncWatch inSync_;
  bool ticks_ = false, started_ = false, doesChores_ = false;
  // This counts the ticks since another store showed a newer epoch than the node's. A new map resets it.
  std::optional<int> behindFor_;
  std::uint64_t lastGeneration_ = 0;
  // These partitions have to be copied, marked or dropped.
  std::set<PartitionId> chores_;
  // These copies are complete, and wait for the batch in progress.
  std::deque<Copy> unreported_;
  bool reportsBatch_ = false;
  std::vector<Shard> shards_;
  std::map<WriteId, Write> writes_;
  WriteId lastWrite_ = 0;
  // These requests have an epoch that this store does not know yet.
  std::deque<Waiting> waiting_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
