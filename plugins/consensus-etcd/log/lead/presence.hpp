// This member's lease, and its key `alive` under that lease. While another process holds the key, this one
// holds no lease. The other process is either this node's previous run, whose lease expires soon, or runs on
// another copy of the data directory.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "log/follow/reader.hpp"
#include "log/node/context.hpp"

namespace clusterkit::etcd {

// Runs on the node loop. The constructor's arguments must outlive it.
class Presence {
 public:
  Presence(Context& context, Reader& reader)
      : context_(context), reader_(reader), ttl_(context.settings.lease) {}

  // Acquires and renews the lease while `wanted`, and revokes it otherwise. Publishes `unreachableEpoch` as
  // Holder::unreachableEpoch.
  void advance(bool wanted, std::uint64_t unreachableEpoch);

  // Returns whether the lease is certain to last a little longer, and the member's key names this process.
  bool holds() const;
  LeaseId lease() const { return lease_; }  // 0 = none
  // Returns the TTL that the engine has granted, or the configured one before the first grant.
  std::chrono::seconds ttl() const { return ttl_; }
  // Returns a problem if the key's holder cannot be this node's previous run, so the data directory was
  // copied.
  std::optional<Problem> problem() const;

 private:
  bool isBlocked();
  void grant();
  void renew();
  void extend(MonotonicTime sentAt, std::chrono::seconds ttl);
  void announce(const Holder& holder);
  void giveUp();
  MonotonicTime retryAfter(const Response& response) const;

  Context& context_;
  Reader& reader_;
  LeaseId lease_ = 0;
  std::chrono::seconds ttl_;
  MonotonicTime validUntil_, leaseAt_, announceAt_;
  bool leasing_ = false, announcing_ = false;
  std::uint64_t awaitedSurvey_ = 0;

  std::optional<Holder> rival_;  // The other process that holds this member's key.
  MonotonicTime rivalSince_;
};

}  // namespace clusterkit::etcd
