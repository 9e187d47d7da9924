// The rules that a store beside a node keeps so that nothing is lost (clients/cpp/sharding/protocol.md): for all its partitions, as
// primary, as another owner, and while it copies. They do no I/O (store_ports.hpp). Everything [loop].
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

namespace clusterkit {

struct StoreResult {
  enum class Code : std::uint8_t {
    Done,
    NotPrimary,  // `primary` is; nothing was written
    Unknown,     // the write may take effect, or may have; `value` is a later one
    Refused,     // nothing was written
  };
  Code code = Code::Done;
  MemberId primary = {};  // 0: nobody is
  std::optional<VersionedValue> value = {};
  std::exception_ptr thrown = {};  // by the application's data
  std::string reason = {};         // for people: which store it is about
};

class StoreRules {
 public:
  using Done = UniqueFunction<void(StoreResult)>;
  using Reply = UniqueFunction<void(StoreReply)>;

  // `run` differs after each start. All outlive this object.
  StoreRules(EventLoop& loop, MemberId self, std::uint64_t run, StoreData& data, StorePorts& ports);

  // First of all.
  void start(StoreClaim claim, StoreRegistration::Started started);
  // The newest that this node knows, as often as it likes.
  void follow(OwnershipMap map);
  MemberId primaryOf(const std::string& key) const;  // 0: nobody is

  // As the primary. The answer comes once every owner has the write, or at the deadline.
  void write(std::string key, std::optional<std::string> bytes, MonotonicTime deadline, Done done);
  // As the primary. Linearizable.
  void read(std::string key, MonotonicTime deadline, Done done);
  // Of another store or a client.
  void receive(StoreRequest request, Reply reply);

  // What the application's `copy` has thrown.
  void copyFailed(PartitionId partition, std::string_view what) { data_.logThrown("copy", partition, what); }

 private:
  struct Write {
    PartitionId partition;
    std::string key;
    std::optional<std::string> bytes;
    MonotonicTime deadline;
    Done done;
    bool again = false;  // a value from before this primary's time
    // The version that it had when another primary took over.
    std::optional<WriteVersion> earlier = {};
    VersionedValue value = {};
    Epoch epoch = {};
    std::set<MemberId> missing = {};  // owners that have not stored it
    InSyncWatch::Ticks waited = {};   // for each of them
  };
  using WriteId = std::uint64_t;

  struct Copy {
    ClusterId cluster;
    PartitionId partition;
    LogIndex order;
    std::size_t attempt = 0;
    Owners sources = {};  // still to copy from, the last one first
  };
  struct Shard {
    Epoch epoch;  // known last; 0: none yet
    bool whole = false, mayHaveData = true;
    std::uint64_t generation = 0;  // another one when it ceases to be whole, and at a drop
    Epoch office;                  // since which this store is primary without a break; 0: it is not
    LogIndex order;                // to copy; 0: none
    std::optional<Copy> due;       // begins with the partition's next chore
    std::uint64_t lastNumber = 0;
    std::map<std::string, std::deque<WriteId>> lines;  // by key; the first of each is under way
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
  void copyFromNext(Copy copy);
  void endCopy(const Copy& copy, std::uint64_t run);
  void reportCopy(const Copy& copy);
  bool tryToMark(PartitionId partition);
  void addChore(PartitionId partition);
  void doNextChore();
  void dropIfOthersHaveIt(PartitionId partition);

  void enqueue(Write write);
  void begin(WriteId id);
  void handOver(WriteId id);
  bool isAt(WriteId id, Epoch epoch) const;
  void sendTo(WriteId id, MemberId owner);
  void onReply(WriteId id, Epoch epoch, MemberId owner, const std::optional<StoreReply>& reply);
  void complete(WriteId id);
  void finish(WriteId id, StoreResult result);
  void expire(WriteId id);
  InSyncWatch::Ticks countWaits();
  void answerRead(const std::string& key, MonotonicTime deadline, Done done);

  const PartitionOwnership& at(PartitionId partition) const { return map_.partitions[partition.value]; }
  std::optional<StoreResult> whyNotPrimary(PartitionId partition) const;
  bool isEarly(const StoreRequest& request) const;
  StoreReply answerTo(const StoreRequest& request);
  StoreReply answerFromData(const StoreRequest& request, Epoch epoch);
  static StoreResult thrownByData() {
    return {.code = StoreResult::Code::Unknown, .thrown = std::current_exception()};
  }
  void answerWaiting();
  void respond(StoreRequest request, StoreReply answer, Reply reply);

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
  std::optional<int> behindFor_;  // ticks since another store has shown a newer epoch than the node's
  std::uint64_t lastGeneration_ = 0;
  std::set<PartitionId> chores_;  // to copy, to mark or to drop
  std::vector<Shard> shards_;
  std::map<WriteId, Write> writes_;
  WriteId lastWrite_ = 0;
  std::deque<Waiting> waiting_;  // requests of an epoch that has not been heard of
  Lifetime lifetime_;
};

}  // namespace clusterkit
