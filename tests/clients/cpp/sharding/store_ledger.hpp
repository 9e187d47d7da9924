// Checks promise P9 as an invariant. A store holds an acknowledged write from when it is an in-sync owner
// until it loses or drops the data. While any store holds a write, every in-sync owner has it. Only a lost
// disk removes its last holder.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "clients/cpp/sharding/simulated_store.hpp"

namespace clusterkit {

class StoreLedger {
 public:
  explicit StoreLedger(std::uint32_t partitions) : partitions_(partitions) {}

  // Records an acknowledged write. `whole` has the primary's in-sync owners, except those whose loss of data
  // has not been reported yet.
  void answered(const std::string& key, const WriteVersion& version, MonotonicTime began,
                const Owners& whole);
  void isWhole(const SimulatedStore& store, PartitionId partition);
  void lostDisk(MemberId store, MonotonicTime now);
  void dropped(MemberId store, PartitionId partition);

  // Returns the violation, or an empty string while the promise holds.
  const std::string& broken() const { return broken_; }

 private:
  struct Write {
    std::string key;
    WriteVersion version;
    std::set<MemberId> holders;
    bool hasLostHolder = false;
  };

  void fail(const std::string& what, MemberId store, const Write& write);

  const std::uint32_t partitions_;
  std::map<PartitionId, std::vector<Write>> writes_;
  std::map<MemberId, MonotonicTime> lostAt_;
  std::string broken_;
};

}  // namespace clusterkit
