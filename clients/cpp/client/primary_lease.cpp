#include "clients/cpp/client/primary_lease.hpp"

#include <algorithm>

#include "clients/cpp/client/requests.hpp"
#include "http/common/client_headers.hpp"

namespace clusterkit {
namespace {

// The limit of a day keeps a malformed header from overflowing the clock.
Duration leaseGrantedBy(const http::ClientAnswer& response) {
  constexpr std::uint64_t kMaxMs = std::chrono::hours(24) / std::chrono::milliseconds(1);
  const std::uint64_t ms = std::min(response.number(http::kLeaseHeader).value_or(0), kMaxMs);
  return std::chrono::milliseconds(static_cast<std::int64_t>(ms));
}

}  // namespace

bool PrimaryLease::renew(MonotonicTime sentAt, const http::ClientAnswer& response, const Topology& map) {
  const Duration granted = leaseGrantedBy(response);
  // A node that is behind may not know yet that leases are needed, or that a node is suspect.
  const bool isCurrent = indexOf(response) >= map.index;
  if (isCurrent && response.headers.find(http::kLeaseHeader) != nullptr) {
    std::map<std::string, MonotonicTime> failingEnds;
    for (const auto& [id, node] : *map.nodes)
      if (node.status == "suspect" || node.status == "down") failingEnds[id] = endOf(id);
    failingEnds_ = std::move(failingEnds);
    end_ = std::max(end_.value_or(MonotonicTime()), sentAt + granted);
  } else if (isCurrent) {
    end_.reset();
    failingEnds_.clear();
  }
  return !end_ || granted >= kMinGood;
}

MonotonicTime PrimaryLease::endOf(const std::string& node) const {
  const auto failing = failingEnds_.find(node);
  return failing != failingEnds_.end() ? failing->second : end_.value_or(MonotonicTime());
}

bool PrimaryLease::permits(const std::string& primary, MonotonicTime now) const {
  const bool isLocal = !primary.empty() && (localNode_.empty() || primary == localNode_);
  return !end_ || !isLocal || now < endOf(primary);
}

Duration PrimaryLease::wait(Duration usual, MonotonicTime now) const {
  return end_ ? std::min(usual, std::max((*end_ - now) / 3, kMinWait)) : usual;
}

Duration PrimaryLease::grace(Duration usual, MonotonicTime now) const {
  return end_ && now < *end_ ? std::min(usual, std::max((*end_ - now) / 3, kMinGood)) : usual;
}

}  // namespace clusterkit
