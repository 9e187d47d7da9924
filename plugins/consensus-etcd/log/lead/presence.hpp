// This member's lease, and its key `alive` under it. While another run holds that key this one holds nothing: the
// other is this node's last run, whose lease ends soon, or the original of a copied data folder.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "log/follow/reader.hpp"
#include "log/node/context.hpp"

namespace clusterkit::etcd {

class Presence {
 public:
  Presence(Context& context, Reader& reader)
      : context_(context), reader_(reader), ttl_(context.settings.lease) {}

  // `misses`: see Holder.
  void advance(bool wanted, std::uint64_t misses);

  // The lease is sure to last a little longer, and the engine shows this run as the member's.
  bool holds() const;
  LeaseId lease() const { return lease_; }  // 0 = none
  std::chrono::seconds ttl() const { return ttl_; }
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

  std::optional<Holder> rival_;
  MonotonicTime rivalSince_;
};

}  // namespace clusterkit::etcd
