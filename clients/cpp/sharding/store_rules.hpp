// The rules by which a store beside a node loses no acknowledged write (see protocol.md).
#pragma once

#include <optional>
#include <string>

#include "clients/cpp/sharding/partition_copier.hpp"
#include "clients/cpp/sharding/partition_work_queue.hpp"
#include "clients/cpp/sharding/primary_reader.hpp"
#include "clients/cpp/sharding/stop_progress.hpp"
#include "clients/cpp/sharding/store_registration.hpp"
#include "clients/cpp/sharding/store_server.hpp"

namespace clusterkit {

// StoreRules runs one store for all its partitions. It owns the parts that implement the rules, and passes
// maps, ticks and calls to them in the right order. It does no I/O of its own (see store_ports.hpp). Use it
// on the store's loop. No callback runs after its destruction, and none may destroy it.
class StoreRules {
 public:
  using Done = StoreResult::Callback;
  using Reply = StoreServer::Reply;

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
  void receive(StoreRequest request, Reply reply) { server_.receive(std::move(request), std::move(reply)); }

  // Logs what the application's `copy` has thrown.
  void copyFailed(PartitionId partition, std::string_view what) { data_.logThrown("copy", partition, what); }

 private:
  void startServing();
  void stopServing();
  void enterEpoch(PartitionId partition);
  void workOn(PartitionId partition);
  void tick();

  EventLoop& loop_;
  // A part refers only to those above it, and so is destroyed before them. The callbacks of `registration_`
  // and `work_` reach later parts, so no destructor may call them.
  StoreView view_;
  WatchedData data_;
  StoreMarks marks_;
  StoreRegistration registration_;
  InSyncWatch inSync_;
  StaleMapWatch staleMap_;
  LocalPartitions local_;
  PartitionWorkQueue work_;
  PartitionCopier copier_;
  PrimaryWriter writer_;
  PrimaryReader reader_;
  StoreServer server_;
  bool isTicking_ = false;
  Lifetime lifetime_;
};

}  // namespace clusterkit
