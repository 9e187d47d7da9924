#include "clients/cpp/sharding/primary_reader.hpp"

#include <utility>

namespace clusterkit {

void PrimaryReader::read(std::string key, MonotonicTime deadline, StoreResult::Callback done) {
  // rule ConfirmPrimaryBeforeRead
  ports_.catchUp(
      lifetime_.guard([this, key = std::move(key), deadline, done = std::move(done)](bool caughtUp) mutable {
        caughtUp ? readConfirmed(key, deadline, std::move(done)) : done({StoreResult::Code::NotPrimary});
      }));
}

// The map has everything that was committed before the read began.
void PrimaryReader::readConfirmed(const std::string& key, MonotonicTime deadline,
                                  StoreResult::Callback done) {
  if (!view_.serves()) return done({StoreResult::Code::NotPrimary});
  const PartitionId partition = view_.partitionOf(key);
  const auto notPrimary = view_.whyNotPrimary(partition);
  if (notPrimary) return done(*notPrimary);  // rule OnlyPrimaryReads
  if (key == markKey(partition)) return done({});
  std::optional<VersionedValue> value;
  try {
    value = data_.read(partition, key);
  } catch (const std::exception&) {
    return done(StoreResult::fromCurrentException());
  }
  // A value from before this store became the primary may not have reached every owner.
  const bool isInherited = value && value->version.epoch < view_.primarySince(partition).value;
  if (!isInherited) return done({.value = value});  // rule RewriteInheritedValue
  writer_.enqueue(partition, key, WritePlan::rewrite(), deadline, std::move(done));
}

}  // namespace clusterkit
