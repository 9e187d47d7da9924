// A node whose disk is full receives no log entries, so it cannot see the outcomes of its own commands. It
// asks the leader, which remembers the latest ones.
#pragma once

#include <deque>
#include <vector>

#include "base/unique_function.hpp"
#include "cluster/model/command.hpp"
#include "cluster/model/outcome.hpp"
#include "cluster/replication/peer_link.hpp"

namespace clusterkit {

// OutcomeExchange is both sides of that exchange. Use it only on the node loop. It registers handlers with
// `peers`, which must outlive it.
class OutcomeExchange {
 public:
  static constexpr std::size_t kRemembered = 4096;
  static constexpr std::size_t kAskedAtOnce = 256;

  // Known receives the outcome of a command that this run of the node proposed, with its sequence number.
  using Known = UniqueFunction<void(std::uint64_t sequence, Outcome outcome)>;
  OutcomeExchange(PeerLink& peers, std::uint64_t boot, Known known);

  // Remembers the outcome of another node's command, on the leader. Large transaction results are not kept.
  void remember(const CommandOrigin& origin, const Outcome& outcome);
  // Requests the outcomes of the first kAskedAtOnce of `sequences`. The leader responds only for those that
  // it has applied, so ask again for the others.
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
