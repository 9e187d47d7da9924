// A node whose disk is full gets no log, so it does not see what became of its commands. It asks the leader, which
// remembers the last ones. Everything [loop].
#pragma once

#include <deque>
#include <vector>

#include "base/unique_function.hpp"
#include "cluster/model/command.hpp"
#include "cluster/model/outcome.hpp"
#include "cluster/replication/peer_link.hpp"

namespace clusterkit {

class OutcomeExchange {
 public:
  static constexpr std::size_t kRemembered = 4096;
  static constexpr std::size_t kAskedAtOnce = 256;

  // `known` hears the outcome of a command of this node and this run, by its sequence.
  using Known = UniqueFunction<void(std::uint64_t sequence, Outcome outcome)>;
  OutcomeExchange(PeerLink& peers, std::uint64_t boot, Known known);

  // At the leader: of another node's command.
  void remember(const CommandOrigin& origin, const Outcome& outcome);
  // The leader answers for those that it has applied; ask again for the others.
  void ask(MemberId leader, std::vector<std::uint64_t> sequences, MonotonicTime expires);

 private:
  struct Applied {
    CommandOrigin origin;
    Outcome outcome;
  };
  void answer(MemberId asker, const OutcomeQuestion& question);

  PeerLink& peers_;
  const std::uint64_t boot_;
  Known known_;
  std::deque<Applied> applied_;
};

}  // namespace clusterkit
