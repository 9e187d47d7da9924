// Decides which value a primary sends to the owners of a key, in each attempt of one write.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "clients/cpp/sharding/store_result.hpp"
#include "clients/cpp/sharding/write_lineage.hpp"

namespace clusterkit {

// WritePlan holds what one write is meant to do, and the versions of its attempts. A write has one attempt
// per epoch. The class does no I/O, and calls nothing except the function of an update. protocol.md states
// its rules under "A new primary during a write" and "Updates".
class WritePlan {
 public:
  // Context is what the primary knows when an attempt begins.
  struct Context {
    MemberId primary;
    Epoch epoch;
    Epoch primarySince;
    std::optional<VersionedValue> present;  // The primary's own store has this value.
  };

  // Stores `bytes`. Without bytes, it deletes the key.
  static WritePlan set(std::optional<std::string> bytes);
  // Completes a set that an earlier primary began with this version, and that some owners may have.
  static WritePlan finish(VersionedValue begun);
  // Stores what `function` makes of the present value. `function` is called at most once.
  static WritePlan update(ShardedStore::UpdateFunction function);
  // Stores the present value at all owners if it is from before this store became the primary, for a read.
  static WritePlan rewrite() { return WritePlan(Kind::Rewrite); }
  // Stores the present value at all owners in the present epoch, and a missing key as deleted. No attempt of
  // an older epoch can win afterwards, so the result shows what became of an interrupted update.
  static WritePlan settle() { return WritePlan(Kind::Settle); }

  // Chooses value() for an attempt, or returns the write's result if nothing must be sent. `lastNumber` is
  // the highest number that this primary has given to a version in the partition, and rises with a new one.
  std::optional<StoreResult> beginAttempt(const Context& context, std::uint64_t& lastNumber);
  const VersionedValue& value() const { return value_; }
  // Returns the write's result, given that all owners have `stored`. The result of an update that never takes
  // effect names `primary`, where the caller can repeat it.
  StoreResult resultOf(const VersionedValue& stored, MemberId primary) const;

  bool isUpdate() const { return kind_ == Kind::Update; }
  // Returns true if the write only stores a value again that the key already has.
  bool onlyRepeatsValue() const { return kind_ == Kind::Rewrite || settles(); }
  // Returns the value that another primary is to finish. Its version stays that of the first handover,
  // because the new primary may never have seen that of a later attempt.
  VersionedValue handOver();

 private:
  enum class Kind : std::uint8_t { Set, Update, Rewrite, Settle };

  explicit WritePlan(Kind kind) : kind_(kind) {}
  bool settles() const { return kind_ == Kind::Settle || hasLostBase_; }
  StoreResult refuseForeign(const VersionedValue& present) const;
  void prepareUpdate(const std::optional<VersionedValue>& present);
  std::optional<StoreResult> chooseAfterHandover(const Context& context, std::uint64_t& lastNumber);
  std::optional<StoreResult> chooseSettled(const Context& context);
  std::optional<StoreResult> chooseRewrite(const Context& context);
  void chooseNewVersion(const Context& context, std::uint64_t& lastNumber);

  Kind kind_;
  std::optional<std::string> bytes_;
  VersionedValue value_;
  Epoch firstEpoch_;  // The first attempt began in this epoch.
  // A set had this version when another primary took over.
  std::optional<WriteVersion> handedOverAs_;

  // The remaining members belong to an update.
  ShardedStore::UpdateFunction function_;
  WriteAttempt base_;  // The function has seen this value.
  bool hasLostBase_ = false;
  std::set<WriteAttempt> attempts_;
};

}  // namespace clusterkit
