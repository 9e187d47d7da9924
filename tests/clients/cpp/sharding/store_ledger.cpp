#include "clients/cpp/sharding/store_ledger.hpp"

#include <algorithm>

namespace clusterkit {

void StoreLedger::answered(const std::string& key, const WriteVersion& version, MonotonicTime began,
                           const Owners& whole) {
  Write write{key, version, {}};
  for (const MemberId store : whole)
    if (lostAt_[store] < began) write.holders.insert(store);
  write.hasLostHolder =
      std::ranges::any_of(lostAt_, [](const auto& lost) { return lost.second > MonotonicTime(); });
  std::vector<Write>& writes = writes_[partitionOfKey(key, partitions_)];
  std::erase_if(writes, [&write](const Write& old) {
    return old.holders.empty() ||
           (old.key == write.key && old.version < write.version && old.holders == write.holders);
  });
  writes.push_back(std::move(write));
}

void StoreLedger::isWhole(const SimulatedStore& store, PartitionId partition) {
  for (Write& write : writes_[partition]) {
    if (write.holders.empty()) continue;
    if (!store.has(write.key, write.version, partitions_)) fail("is whole without", store.member(), write);
    write.holders.insert(store.member());
  }
}

void StoreLedger::lostDisk(MemberId store, MonotonicTime now) {
  lostAt_[store] = now;
  for (auto& [partition, writes] : writes_)
    for (Write& write : writes) {
      write.holders.erase(store);
      write.hasLostHolder = true;
    }
}

void StoreLedger::dropped(MemberId store, PartitionId partition) {
  for (Write& write : writes_[partition])
    if (write.holders.erase(store) > 0 && write.holders.empty() && !write.hasLostHolder)
      fail("drops the last copy of", store, write);
}

void StoreLedger::fail(const std::string& what, MemberId store, const Write& write) {
  if (!broken_.empty()) return;
  broken_ = "store " + std::to_string(store.value) + " " + what + " " + write.key + " of epoch " +
            std::to_string(write.version.epoch) + ", number " + std::to_string(write.version.number);
}

}  // namespace clusterkit
