// Which members vote. Keeps the number of voters odd and at most `max_voters`, on live nodes in different
// zones, one safe change at a time. Pure.
//
// Two nodes have one voter and one learner. A second voter would be a second machine whose death stops all
// writes, and removes none: the first one's death stops them in both cases. The learner still gets every
// entry. The third node makes three voters of them, by two changes in a row.
//
// Voters that are down are replaced when a live learner has caught up, and never just removed: each lost vote
// would leave less to lose. A node that has left the cluster gives up its vote, and one that is drained once
// there are as many voters without it as the nodes that stay could be: while one of those is down, the vote
// of the live one is worth more than an end of the drain.
//
// A non-voter (node.voter = false) is never promoted, and does not count for the number of voters. One that still
// votes keeps its vote while it stands in for a voter that cannot write, and while the cluster would otherwise
// fall from three voters to one, or have none.
//
// Where an engine has the quorum, nobody votes: members are only added and removed, and a leader that leaves
// hands over.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "cluster/model/command.hpp"
#include "cluster/model/state.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

enum class Vote : std::uint8_t { Voter, Learner };
enum class CatchUp : std::uint8_t { Behind, CaughtUp };
// Whether the leader's consensus hears it just now. Newer than a status: a member that died under the leader
// before is still active in the state.
enum class Contact : std::uint8_t { Silent, Heard };

// A member of the consensus configuration, as the leader sees it.
struct ConsensusMember {
  MemberId member;
  Vote vote = Vote::Learner;
  CatchUp catchUp = CatchUp::Behind;
  Contact contact = Contact::Heard;
  bool failsWrites = false;  // It responds, but does not store new entries (liveness/write_watch.hpp).

  bool operator==(const ConsensusMember&) const = default;
};

// Near enough to the leader's log that promoting it cannot hold up a commit for long: few entries are
// missing, or none of those that were committed a moment ago (`earlierCommit`), for where much is written a
// few are always under way.
CatchUp catchUpOf(LogIndex matchIndex, LogIndex commitIndex,
                  std::optional<LogIndex> earlierCommit = std::nullopt);

struct ConsensusView {
  MemberId leader;
  std::vector<ConsensusMember> members;
  bool quorumOutside = false;                              // all members are learners then, and each may lead
  std::optional<std::vector<MemberId>> leaseHolders = {};  // with quorumOutside; nothing: unknown
  // The log followed a change of consensus, and may have begun with one member. A node that was down then
  // learns of the leader only by being added.
  bool addsAbsentNodes = false;

  const ConsensusMember* find(MemberId member) const;
  bool operator==(const ConsensusView&) const = default;
};

// Returns whether the member would vote and acknowledge a write now. Every decision that relies on a member
// uses this: who votes, who leads next, and who may be removed or stopped.
bool canWrite(const ConsensusView& consensus, const ClusterState& state, const ConsensusMember& member);
// Returns whether the node is neither drained nor being drained.
bool staysInCluster(const NodeRecord& node);
// Returns whether the node stays in the cluster and may be given a vote.
bool mayGetVote(const NodeRecord& node);
// Returns whether non-voters are the only nodes beside `member` that stay, so that nobody can take its vote.
bool hasOnlyNonVotersBeside(const ClusterState& state, MemberId member);
// Returns the number of voters once all nodes that stay are up.
std::size_t votersAtRest(const ConsensusView& consensus, const ClusterState& state, std::uint32_t maxVoters);

struct VoterChange {
  enum class Kind : std::uint8_t { None, AddLearner, Promote, Demote, Remove, TransferLeadership };
  Kind kind = Kind::None;
  MemberId member;     // 0 for None; the next leader for TransferLeadership
  std::string reason;  // one line for people, also for None; empty: members without votes are at rest

  explicit operator bool() const { return kind != Kind::None; }
};

inline constexpr const char* kVotersAtRest = "the voters are as they should be";  // a reason for None

// The next step from the configuration as it is to the one it should be. Call again when it is done.
VoterChange nextVoterChange(const ConsensusView& consensus, const ClusterState& state,
                            std::uint32_t maxVoters);

// Returns the other members that could lead now, and would not hand over in turn. Non-voters that still vote
// are among them only if there is nobody else.
std::vector<MemberId> successorsOf(const ConsensusView& consensus, const ClusterState& state);
// Returns "node ID", or the member's number if it has no node.
std::string describeMember(const ClusterState& state, MemberId member);

}  // namespace clusterkit
