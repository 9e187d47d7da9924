// What a node knows only while it has a role; leaving the role forgets it.
#pragma once

#include <map>
#include <optional>
#include <variant>

#include "batching/commit_news.hpp"
#include "batching/group_commit.hpp"
#include "batching/learner_budget.hpp"
#include "disk_pace.hpp"
#include "messages.hpp"
#include "parts/read_rounds.hpp"
#include "progress.hpp"
#include "ready.hpp"
#include "types.hpp"

namespace clusterkit::raft {

struct FollowerState {};

enum class Campaign : std::uint8_t { PreVote, Vote };

struct CandidateState {
  Campaign campaign = Campaign::PreVote;
  VoteReason reason = VoteReason::Timeout;
  std::map<MemberId, bool> votes;
  BatchNumber selfVote;  // the own vote counts, and the requests leave, once this batch is durable
  // The votes of the current term, while a pre-vote for the next one runs. They still elect this node, so a voter
  // with a slow disk or link costs time, but no further term. Empty unless this node has asked for votes.
  std::map<MemberId, bool> lateVotes;
  bool withdrawn = false;   // from this pre-vote, in favor of another candidate
  bool afterCrash = false;  // the connection to the last leader had closed when this vote began
  MonotonicTime votedAt;    // when the write of the own vote began
  MonotonicTime askedAt;    // when the vote requests of the current term left
};

// Why a leader cannot serve, and since when.
struct Unfit {
  Alarm why;
  MonotonicTime since;
};

struct LeaderState {
  Followers progress;         // every other member of the configuration
  LogIndex firstIndexOfTerm;  // the no-op
  ReadRounds reads;
  std::optional<Handle> jointChange;  // ends when the joint phase has ended
  MonotonicTime nextHeartbeat;
  MonotonicTime nextHeartbeatToAll;  // also to learners
  MonotonicTime heardUntil;          // before this, a majority cannot have been silent for too long
  std::optional<MonotonicTime>
      forgivenUntil;  // a silence that our own pause explains; once, until all is well
  std::optional<Unfit> unfit;
  MonotonicTime nextFitnessCheck;
  DiskPace disk;
  bool sendsSnapshots = false;  // to some member, since the last look at all of them
  GroupCommit group;
  CommitNews news;
  LearnerBudget learnerBudget;
  std::size_t learners = 0;            // in `progress`
  std::optional<LogIndex> earlierEnd;  // where the log ended at least one election timeout ago, at most two
  std::optional<LogIndex> sampledEnd;  // the next one
  MonotonicTime nextSample;
  // With a single voter: since when a learner's disk has been waited for without getting on, and how far it was.
  std::optional<MonotonicTime> secondAwaitedSince;
  LogIndex secondReached;
};

using RoleState = std::variant<FollowerState, CandidateState, LeaderState>;

}  // namespace clusterkit::raft
