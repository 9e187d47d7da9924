// Leader election. A member that has applied the whole log campaigns with one transaction, which puts
// `leader` under its lease and appends the first entry of the next epoch. Safety rests on the condition on
// `leader` in every later write. The lease only decides when others may campaign.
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
  struct Told {
    std::uint32_t role = CK_ROLE_FOLLOWER;
    std::uint64_t epoch = 0, leader = 0;
    bool operator==(const Told&) const = default;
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
  const std::optional<Leader>& term() const { return term_; }
  bool takesCommands() const { return term_ && !handOver_; }
  const Told& told() const { return told_; }
  // Returns when the leader or the epoch in told() last changed.
  MonotonicTime electedAt() const { return electedAt_; }
  // Returns whether this node should probe all members: it has resigned as unreachable, and nobody leads. It
  // campaigns again only when it hears from half of the lease holders, counting itself.
  bool canvasses() const { return shunned_ && reader_.isGood() && !reader_.view().leader; }

 private:
  struct HandOver {
    ck_token token;
    std::uint64_t asked, nextLeader;  // The requested successor (0 = any), and the chosen one.
    MonotonicTime since;
  };

  void keep(const Leader& term, bool appending);
  void leave(std::uint64_t nextLeader);
  // These three return a successor, or 0 if there is none or no reason to resign.
  std::uint64_t successorIfDiskIsBad();
  std::uint64_t bestFollower(std::uint64_t leastApplied) const;
  std::uint64_t successorIfUnheard(std::uint64_t epoch) const;

  // These are in leadership_campaign.cpp.
  void seek();
  void claim(const Leader& own);
  void release(const Leader& own);
  bool hearsHalf() const;
  Duration campaignDelay() const;
  void campaign();
  void awaitSurvey(const Response& response);

  std::uint64_t knownLeader(std::uint64_t epoch);
  void reportRole();
  void settleHandOver();

  Context& context_;
  const Replica& replica_;
  Chain& chain_;
  Reader& reader_;
  const Presence& presence_;
  const Peers& peers_;
  const MonotonicTime startedAt_ = context_.clock();

  std::optional<Leader> term_;
  // The last epoch that this node has led or given up. It is never claimed again.
  std::uint64_t lastLed_ = 0;
  std::uint64_t nextLeader_ = 0;  // The preferred successor for that epoch; 0 = none.
  std::uint64_t judgedSurvey_ = 0;
  std::optional<HandOver> handOver_;
  bool shunned_ = false;  // This node has resigned because most members could not reach it.

  bool writing_ = false;
  std::uint64_t awaitedSurvey_ = 0;
  std::optional<MonotonicTime> vacantSince_;  // Since when this node has seen no key `leader`.
  MonotonicTime retryAt_, electedAt_;
  Told told_;
};

}  // namespace clusterkit::etcd
