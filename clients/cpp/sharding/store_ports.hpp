// All that the rules of a store ask of the world: the application's data, the other stores, the node and a log.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "base/unique_function.hpp"
#include "clients/cpp/sharding/store_message.hpp"
#include "cluster/model/command.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

// Of a request that nobody answered, or that came too early.
inline constexpr Duration kStoreRetry = std::chrono::milliseconds(100);

// What these throw ends a write or read of this store. Another store is told to ask again.
class StoreData {
 public:
  virtual ~StoreData() = default;
  // Keeps the value if its version is higher than that of the one that is there.
  virtual void keep(PartitionId partition, const std::string& key, const VersionedValue& value) = 0;
  virtual std::optional<VersionedValue> read(PartitionId partition, const std::string& key) = 0;
  virtual void drop(PartitionId partition) = 0;
};

// What a store tells the cluster.
using StoreReport = std::variant<StartStore, ReportPartitionReady, ReportStoreFailure, ReportOwnerSync>;

// Each answer comes once and never inside the call; what is lost on the way is answered with nothing or false.
class StorePorts {
 public:
  using Replied = UniqueFunction<void(std::optional<StoreReply>)>;
  using Told = UniqueFunction<void(bool)>;

  virtual ~StorePorts() = default;
  virtual void send(MemberId to, const StoreRequest& request, Replied replied) = 0;
  // Brings everything that this node's store has of the partition, each by StoreData::keep.
  virtual void copy(PartitionId partition, MemberId from, Told told) = 0;
  // True: it is in the log, and StoreRules::follow has been called with what came of it.
  virtual void report(StoreReport report, Told told) = 0;
  // True: follow has been called with what the node knows.
  virtual void refresh(Told told) = 0;
  // True: follow has been called with everything that was committed before the call.
  virtual void catchUp(Told told) = 0;
  virtual void heartbeat(std::uint64_t run) = 0;
  virtual Log& log() = 0;
};

}  // namespace clusterkit
