// Who leads and who votes, as the consensus of this node sees it. A new object for every change, so that
// comparing pointers tells whether anything has changed.
#pragma once

#include <algorithm>
#include <vector>

#include "base/cluster_types.hpp"
#include "cluster/model/node.hpp"

namespace clusterkit {

struct Membership {
  Role role = Role::Follower;  // of this node
  Term term;
  MemberId leader;         // 0: none known
  WallTime leaderSince{};  // when this node learned of it; meaningless without a leader
  LogIndex configIndex;    // of the configuration in force
  std::vector<Member> members;
  bool quorumOutside = false;  // an engine has the quorum: nobody votes, and every member may lead
  std::uint64_t log = 0;       // The consensus plugin has been changed this many times.
  bool shifted = false;        // A new node must fetch a snapshot first; see log_shift.hpp.

  std::vector<MemberId> all(MemberKind kind) const {
    std::vector<MemberId> out;
    for (const Member& member : members)
      if (member.kind == kind) out.push_back(member.peer.member);
    return out;
  }
  std::vector<MemberId> mayLead() const {
    return all(quorumOutside ? MemberKind::Learner : MemberKind::Voter);
  }
  std::vector<MemberId> mayNotLead() const {
    return quorumOutside ? std::vector<MemberId>() : all(MemberKind::Learner);
  }
};

// How many of the nodes vote once all is at rest: the largest odd number that the nodes and the limit allow.
constexpr std::size_t votersAmong(std::size_t nodes, std::size_t maxVoters) {
  const std::size_t most = std::max<std::size_t>(1, std::min(nodes, maxVoters));
  return most % 2 == 1 ? most : most - 1;
}

// Returns the same for `willing` nodes and `declining` voters with node.voter = false. The latter count only as far as
// three voters need them, because a single voter tolerates no failure.
constexpr std::size_t votersAmong(std::size_t willing, std::size_t declining, std::size_t maxVoters) {
  return std::max(votersAmong(willing, maxVoters),
                  votersAmong(willing + declining, std::min<std::size_t>(3, maxVoters)));
}

// How many disks have a write when it is answered: those of a majority. Beside a single voter, a learner that keeps up
// counts, too.
constexpr std::size_t disksPerWrite(std::size_t voters, std::size_t liveNodes) {
  return voters == 1 ? std::min<std::size_t>(2, std::max<std::size_t>(1, liveNodes)) : voters / 2 + 1;
}

inline Peer peerOf(const NodeSpec& spec) { return {spec.member, spec.transportAddress, spec.transportKey}; }

}  // namespace clusterkit
