// Leader election. A member that has applied the whole log campaigns with one transaction, which puts
// `leader` under its lease and appends the first entry of the next epoch. Safety rests on the condition on
// `leader` in every later write. The lease only decides when others may campaign.
//
// The rules are in ../README.md, "Leadership". A lease holder is a node that has its key `alive/<member>` in
// the engine. A survey is a read that also fetches those keys (reader.hpp). The member id 0 means none.
#pragma once

#include <cstdint>
#include <optional>

#include "log/follow/chain.hpp"
#include "log/follow/reader.hpp"
#include "log/lead/peers.hpp"
#include "log/lead/presence.hpp"
#include "log/node/context.hpp"
#include "log/node/replica.hpp"

namespace clusterkit::etcd {

// Runs on the node loop. The objects in Parts must outlive it.
class Leadership {
 public:
  struct Parts {
    Context& context;
    const Replica& replica;
    Chain& chain;
    Reader& reader;
    const Presence& presence;
    const Peers& peers;
  };
  // The role, the epoch and the leader (0 = unknown) that were last reported to the host.
  struct ReportedRole {
    std::uint32_t role = CK_ROLE_FOLLOWER;
    std::uint64_t epoch = 0, leader = 0;
    bool operator==(const ReportedRole&) const = default;
  };

  explicit Leadership(const Parts& parts);

  // Campaigns, keeps the leadership or gives it up, and reports changes to the host. `appending` says that
  // some commands of this leader are not in the log yet; a handover waits briefly for them.
  void advance(bool appending);
  // Hands the leadership to `to`, or for 0 to the follower that has applied the most. The token completes
  // with CK_OK once that member (for 0, any other) leads, and otherwise with CK_TIMEOUT. It fails at once
  // with CK_NOT_LEADER or CK_UNAVAILABLE if this node does not lead, and with CK_CONFLICT if a handover is in
  // progress, the engine is full, or the successor holds no lease.
  void stepDown(std::uint64_t to, ck_token token);

  // Returns this node's value of the key `leader` while it leads, and nothing otherwise.
  const std::optional<Leader>& leaderValue() const { return leaderValue_; }
  bool leads() const { return leaderValue_.has_value(); }
  bool takesCommands() const { return leaderValue_ && !handOver_; }
  const ReportedRole& reported() const { return reported_; }
  // Returns when the leader or the epoch in reported() last changed.
  MonotonicTime electedAt() const { return electedAt_; }
  // Returns whether this node should probe all lease holders: it has resigned as unreachable, and nobody
  // leads. It campaigns again only when it hears from half of them, counting itself.
  bool probesHolders() const { return resignedAsUnreachable_ && reader_.isGood() && !reader_.view().leader; }

 private:
  struct HandOver {
    ck_token token;
    std::uint64_t requested;  // The successor that the caller has named; 0 = any.
    std::uint64_t successor;
    MonotonicTime since;
  };

  void resignIfRequired(const Leader& own, bool appending);
  bool hasLostLeadership(const Leader& own) const;
  void stopLeading(std::uint64_t successor);
  // These three return a successor, or 0 if there is none or no reason to resign.
  std::uint64_t successorIfUnreachable(std::uint64_t epoch) const;
  std::uint64_t successorIfDiskIsBad();
  std::uint64_t bestFollower(std::uint64_t minApplied) const;
  bool isMember(std::uint64_t id) const { return replica_.members().find(id) != nullptr; }

  // These are in leadership_campaign.cpp.
  void tryToLead();
  void leadOrRelease(const Leader& own);
  void releaseLeaderKey(const Leader& own);
  bool hearsHalfOfHolders() const;
  Duration campaignDelay() const;
  void campaign();
  void awaitSurvey(const Response& response);

  std::uint64_t knownLeader(std::uint64_t epoch);
  std::uint32_t role() const;
  void reportRole();
  void settleHandOver();

  Context& context_;
  const Replica& replica_;
  Chain& chain_;
  Reader& reader_;
  const Presence& presence_;
  const Peers& peers_;
  const MonotonicTime startedAt_ = context_.clock();

  std::optional<Leader> leaderValue_;
  // The last epoch that this node has led or given up. It is never claimed again.
  std::uint64_t lastLedEpoch_ = 0;
  std::uint64_t successor_ = 0;        // The preferred successor for that epoch; 0 = none.
  std::uint64_t evaluatedSurvey_ = 0;  // The last survey that was checked for reports about this leader.
  std::optional<HandOver> handOver_;
  bool resignedAsUnreachable_ = false;  // This node has resigned because most members could not reach it.

  bool writing_ = false;             // A campaign or a deletion of `leader` is waiting for its response.
  std::uint64_t awaitedSurvey_ = 0;  // The first survey that shows the result of that write.
  std::optional<MonotonicTime> vacantSince_;  // Since when this node has seen no key `leader`.
  MonotonicTime retryAt_, electedAt_;
  ReportedRole reported_;
};

}  // namespace clusterkit::etcd
