// A store that follows the protocol in simulated time. Its data survives a restart unless the data is lost.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "clients/cpp/sharding/store_rules.hpp"
#include "runtime/line_log.hpp"
#include "support/simulated_loop.hpp"

namespace clusterkit {

class SimulatedStore;

// StoreSurroundings gives a simulated store its network, the other stores, and its node.
class StoreSurroundings {
 public:
  virtual ~StoreSurroundings() = default;
  virtual Scheduler& scheduler() = 0;
  virtual Duration delay() = 0;                          // Returns the delay of the next message.
  virtual bool arrives(MemberId from, MemberId to) = 0;  // Returns whether the next message arrives.
  virtual SimulatedStore* storeOf(MemberId member) = 0;  // Returns null if the store is dead.
  // Both call `onDone` exactly once. True means that the node and its store know the state concerned.
  virtual void propose(MemberId from, StoreReport report, StorePorts::Done onDone) = 0;
  virtual void catchUp(MemberId from, StorePorts::Done onDone) = 0;
  // Returns whether `from` can open a connection to `to`. Responses to requests of `to` do not need one.
  virtual bool connects(MemberId /*from*/, MemberId /*to*/) { return true; }
  virtual void heartbeat(MemberId, std::uint64_t /*run*/) {}
  virtual void dropped(MemberId, PartitionId) {}
  virtual Duration copyDelay() { return delay(); }  // Returns the time that copying the next key takes.
};

class SimulatedStore final : public StoreData, public StorePorts {
 public:
  using Disk = std::map<PartitionId, std::map<std::string, VersionedValue>>;

  SimulatedStore(StoreSurroundings& around, MemberId member) : around_(around), member_(member) {}

  MemberId member() const { return member_; }
  bool runs() const { return rules_ != nullptr; }
  bool hasLostData() const { return lost_; }
  StoreRules& rules() { return *rules_; }
  const OwnershipMap& map() const { return map_; }

  const Disk& disk() const { return data_; }
  // Returns whether the store has the key with this version or a higher one.
  bool has(const std::string& key, const WriteVersion& version, std::uint32_t partitions) const;
  bool isBroken() const { return broken_; }
  const std::string& refusal() const { return refusal_; }  // Returns why its last start was refused.

  void start();
  void die();
  // Replaces the disk by an empty one or by an older copy. Call it only while the store is dead.
  void replaceDisk(Disk disk);
  // Goes back to a disk that has every write which the store had accepted before it got another one.
  void remount(Disk disk);
  void hear(OwnershipMap map);
  void breakData(bool broken) { broken_ = broken; }  // Broken data can be neither read nor written.

  // StoreData
  void keep(PartitionId partition, const std::string& key, const VersionedValue& value) override;
  std::optional<VersionedValue> read(PartitionId partition, const std::string& key) override;
  void drop(PartitionId partition) override;
  // StorePorts
  void send(MemberId to, const StoreRequest& request, Replied replied) override;
  void copy(PartitionId partition, MemberId from, Done onDone) override;
  void report(StoreReport report, Done onDone) override {
    around_.propose(member_, std::move(report), untilRestart(std::move(onDone)));
  }
  void refresh(Done onDone) override;
  void heartbeat(std::uint64_t run) override { around_.heartbeat(member_, run); }
  Log& log() override { return log_; }
  void catchUp(Done onDone) override { around_.catchUp(member_, untilRestart(std::move(onDone))); }

 private:
  void copyNext(PartitionId partition, MemberId from, std::vector<std::string> keys, Done onDone);
  // Wraps `onDone`, so that it is not called once the store has died.
  Done untilRestart(Done onDone);

  StoreSurroundings& around_;
  const MemberId member_;
  Disk data_;
  NoLog log_;
  std::string refusal_;
  std::unique_ptr<SimulatedLoop> loop_;
  std::unique_ptr<StoreRules> rules_;  // It is null while the store is dead.
  std::shared_ptr<char> running_ = std::make_shared<char>();
  OwnershipMap map_;
  std::uint64_t run_ = 0;
  bool lost_ = false, broken_ = false, isRemounted_ = false;
  // The store has not been able to write to its restored disk yet, so it starts as incomplete.
  bool hasOldMarks_ = false;
};

}  // namespace clusterkit
