// The interfaces through which a store's rules reach the application's data, the other stores, the node and
// the log.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "base/unique_function.hpp"
#include "clients/cpp/sharding/store_message.hpp"
#include "cluster/model/command.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

// A request that got no response, or came too early, is retried after this long.
inline constexpr Duration kStoreRetry = std::chrono::milliseconds(100);

// StoreData is the application's storage. An exception from it ends a write or read of this store. If the
// read or write came from another store, the reply is NotReady.
class StoreData {
 public:
  virtual ~StoreData() = default;
  // Stores the value if its version is higher than that of the existing one.
  virtual void keep(PartitionId partition, const std::string& key, const VersionedValue& value) = 0;
  virtual std::optional<VersionedValue> read(PartitionId partition, const std::string& key) = 0;
  virtual void drop(PartitionId partition) = 0;
};

// A StoreReport is a command that a store sends to the cluster.
using StoreReport = std::variant<StartStore, ReportPartitionReady, ReportPartitionsReady, ReportStoreFailure,
                                 ReportOwnerSync>;

// StorePorts does a store's I/O. Each callback runs once, on the store's loop, and never inside the call. A
// request that is lost completes with nothing or false.
class StorePorts {
 public:
  using Replied = UniqueFunction<void(std::optional<StoreReply>)>;
  using Done = UniqueFunction<void(bool)>;

  virtual ~StorePorts() = default;
  virtual void send(MemberId to, const StoreRequest& request, Replied replied) = 0;
  // Fetches all data that the store of `from` has of the partition, and stores each value with
  // StoreData::keep.
  virtual void copy(PartitionId partition, MemberId from, Done onDone) = 0;
  // Proposes the report. True means that it is in the log, and that StoreRules::follow() has received the
  // result.
  virtual void report(StoreReport report, Done onDone) = 0;
  // True means that StoreRules::follow() has received what the node knows now.
  virtual void refresh(Done onDone) = 0;
  // True means that StoreRules::follow() has received everything that was committed before the call.
  virtual void catchUp(Done onDone) = 0;
  virtual void heartbeat(std::uint64_t run) = 0;
  virtual Log& log() = 0;
};

}  // namespace clusterkit
