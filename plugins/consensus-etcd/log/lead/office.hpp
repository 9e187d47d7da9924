// Who leads. A member that has applied the whole log campaigns by one transaction, which puts `leader` under its
// lease and appends the first entry of the next epoch. Safety rests on the comparison with `leader` in every
// later write; the lease only decides when others may try.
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

class Office {
 public:
  struct Parts {
    Context& context;
    const Replica& replica;
    Chain& chain;
    Reader& reader;
    const Presence& presence;
    const Peers& peers;
  };
  // What the host has been told last.
  struct Told {
    std::uint32_t role = CK_ROLE_FOLLOWER;
    std::uint64_t epoch = 0, leader = 0;
    bool operator==(const Told&) const = default;
  };

  explicit Office(const Parts& parts);

  // `appending`: commands of this leader are not yet in the log.
  void advance(bool appending);
  void stepDown(std::uint64_t to, ck_token token);

  const std::optional<Leader>& term() const { return term_; }  // while this node leads
  bool takesCommands() const { return term_ && !handOver_; }
  const Told& told() const { return told_; }
  MonotonicTime electedAt() const { return electedAt_; }
  bool canvasses() const { return shunned_ && reader_.isGood() && !reader_.view().leader; }

 private:
  struct HandOver {
    ck_token token;
    std::uint64_t asked, heir;
    MonotonicTime since;
  };

  void keep(const Leader& term, bool appending);
  void leave(std::uint64_t heir);
  std::uint64_t heirOfABadDisk();
  std::uint64_t bestFollower(std::uint64_t leastApplied) const;
  std::uint64_t heirOfTheUnheard(std::uint64_t epoch) const;

  // office_campaign.cpp
  void seek();
  void claim(const Leader& own);
  void release(const Leader& own);
  bool hearsHalf() const;
  Duration campaignDelay() const;
  void campaign();
  void awaitSurvey(const Response& response);

  std::uint64_t knownLeader(std::uint64_t epoch);
  void tell();
  void settleHandOver();

  Context& context_;
  const Replica& replica_;
  Chain& chain_;
  Reader& reader_;
  const Presence& presence_;
  const Peers& peers_;

  std::optional<Leader> term_;
  std::uint64_t lastLed_ = 0;  // an epoch that was given up is never taken again
  std::uint64_t heir_ = 0;     // of that epoch
  std::uint64_t judgedSurvey_ = 0;
  std::optional<HandOver> handOver_;
  bool shunned_ = false;  // it has resigned because most members could not reach it

  bool writing_ = false;
  std::uint64_t awaitedSurvey_ = 0;
  std::optional<MonotonicTime> vacantSince_;
  MonotonicTime retryAt_, electedAt_;
  Told told_;
};

}  // namespace clusterkit::etcd
