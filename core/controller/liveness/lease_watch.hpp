// Follows the primary leases (cluster/model/primary_lease.hpp) on the leader.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "cluster/model/primary_lease.hpp"

namespace clusterkit {

// LeaseWatch makes two decisions for one term of a leader. It says when a silent node may be declared down.
// It also finds the nodes that are up but cannot renew their lease, for example because their disk hangs.
// Those have stopped serving their primaries, so other owners must take over.
//
// It is pure and not thread-safe. The caller passes the time and the duration of a lease.
class LeaseWatch {
 public:
  // Call it for every state in which nodes or owners have changed.
  void observe(const ClusterState& state, MonotonicTime now);
  // Records whether a response to a probe has said that the node lags (LeaseClock::isLagging()).
  void onAnswer(MemberId node, bool lags, MonotonicTime now);
  // Records whether only other nodes reach this one, so that it can report nothing.
  void setLinkBroken(MemberId node, bool isBroken);

  // Returns whether the node cannot be acting as a primary any more, if it is silent.
  bool hasExpired(const ClusterState& state, const NodeRecord& node, Duration lease, MonotonicTime now) const;
  // Returns when the next lease of a suspect or a stopping node expires, or MonotonicTime::max().
  MonotonicTime nextExpiry(Duration lease, MonotonicTime now) const;
  // Returns the live nodes that cannot renew their lease. It returns none unless they are a minority, because
  // the cause is then the cluster's, and the other nodes would soon lag too.
  std::set<MemberId> lagging(const ClusterState& state) const;
  // Returns the command that unlists such a node where it is not in sync yet, because it may not know that it
  // is listed (rule UnfinishedOwnerIsUnlisted).
  std::optional<ReportCopies> nextUnlisting(const ClusterState& state) const;

 private:
  struct Lag {
    MonotonicTime first, last;  // These are the times of the first and the last of the reports in a row.
  };

  using Since = std::map<MemberId, MonotonicTime>;

  Since suspectSince_;
  // These nodes have announced their stop, and have no primary. A program beside one may not know that yet,
  // but every later lease comes with a map that says so.
  Since handedOverSince_;
  std::map<MemberId, Lag> lags_;
  std::set<MemberId> brokenLinks_;
};

}  // namespace clusterkit
