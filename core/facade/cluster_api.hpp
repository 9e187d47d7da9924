// All that the HTTP API needs of the node it runs in. `daemon/node_api` implements it; tests use a fake.
//
// Threads: called on the threads of the HTTP server, several at once, and never blocks them. A callback comes
// exactly once, on any thread, possibly before the call returns; it may be slow for nobody (it only hands an
// answer to an HTTP loop).
#pragma once

#include <algorithm>
#include <clusterkit/types.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/published.hpp"
#include "cluster/codec/event_lines.hpp"
#include "cluster/model/command.hpp"
#include "cluster/model/outcome.hpp"
#include "cluster/model/state.hpp"
#include "cluster/replication/join_claims.hpp"
#include "cluster/replication/membership.hpp"
#include "cluster/replication/node_conditions.hpp"
#include "placement/plan_rebalance.hpp"
#include "runtime/metrics.hpp"

namespace clusterkit::http {

// --- Answers

// Why a request did not get an answer of its own. All but Unknown mean: definitely not applied.
enum class FailureKind : std::uint8_t {
  NoLeader,     // no leader was found in time, or no quorum answered a read
  NotLeader,    // leadership moved while the request was under way, before it was logged
  NotReady,     // this node is not yet part of a cluster
  Unavailable,  // stopping, a queue is full
  NoSpace,      // disk or memory is full
  Refused,      // by the present state; the message says what would break
  Removed,      // a member that was removed for good
  NotFound,
  Invalid,
  TooLarge,
  Unsupported,  // the plugin in use cannot do it
  TimedOut,     // a read or a preparation was not ready in time
  Unknown,      // a write: possibly applied
  Internal,
};

struct Failure {
  FailureKind kind = FailureKind::Internal;
  std::string message;  // one line for people
};

template <class T>
using Answer = std::variant<T, Failure>;
template <class T>
using Callback = std::function<void(Answer<T>)>;

// --- This node

enum class ConsensusRole : std::uint8_t { Follower, Candidate, Leader, Learner, Removed, NotStarted };

struct NodeView {
  NodeId id;
  std::string name;
  MemberId member;
  std::string httpAddress;  // advertised
  ConsensusRole role = ConsensusRole::NotStarted;
  Term term;
  Term lastTerm;  // of the last log entry
  LogIndex firstIndex, lastIndex, durableIndex, commitIndex, appliedIndex, snapshotIndex;
  std::chrono::milliseconds uptime{};
  bool caughtUp = false;     // since it last lost the leader, its state has been as new as that one's
  bool storeFull = false;    // the disk has no room: writes wait for some, reads go on
  bool commitsWait = false;  // it leads, and for seconds no majority of the voters has written what is new
  std::string problem;       // why nobody should ask it and what to do about it; empty: nothing is wrong
  std::vector<std::string> warnings;  // of others that it has met and that should not be there
  std::string exposure;  // what strangers on the network can do with it, and what to set; empty: nothing
  // Where other nodes find it, and which run of its data folder this is.
  std::string transportAddress, transportKey;
  std::uint64_t boot = 0, previousBoot = 0;
  // Without a cluster and without data: which seed is to found one, and what it waits for.
  std::optional<std::string> founder;
  std::string waitsFor;
  // When this node last heard the leader, or as the leader a majority; what it has applied may lag behind. Before that
  // in this run, the time of the last change that it has. None: it has nothing of any cluster.
  std::optional<WallTime> lastSync;
  WallTime wallTime{};    // by this node's clock
  Duration clockAhead{};  // of the middle of the members' clocks; negative: behind
  NodeConditions news;

  // Of what this node shows of the others.
  std::optional<std::chrono::milliseconds> age() const {
    if (!lastSync) return std::nullopt;
    return std::chrono::duration_cast<std::chrono::milliseconds>(std::max(Duration(), wallTime - *lastSync));
  }
};

// Of the file system that has the node's data.
struct DiskRoom {
  std::uint64_t free = 0, size = 0;  // bytes
};

struct PluginView {
  std::string kind;      // "consensus", "transport", "store", "sink"
  std::string instance;  // of a sink: the section's name; otherwise empty
  std::string id;        // "raft"
  std::string version;
  std::string file;     // where it was loaded from
  std::string state;    // "running", "paused", "failed"
  std::string message;  // the reason of a failure; empty when all is well
};

// --- Requests

// A node asks to become a member. `node.member` 0: a client of the original library, which has none.
struct JoinRequest {
  NodeSpec node;
  JoinClaims claims;
  std::string by = {};  // see WriteOptions
};

struct JoinAccepted {
  NodeId node;
  ClusterId cluster;
  std::uint32_t nodeCount = 0;  // with the new one
  LogIndex index;               // of the command that added it
};

struct WriteOptions {
  MonotonicTime deadline;                  // after it the outcome may be reported Unknown
  std::optional<Idempotency> idempotency;  // passed on into the command
  std::string by = {};                     // Call::by, for events and the audit
};

class ClusterApi {
 public:
  virtual ~ClusterApi() = default;

  // The newest published state; held only while one request is looked at.
  virtual Published<ClusterState>::Reading state() const = 0;
  virtual std::shared_ptr<const Membership> membership() const = 0;  // never null
  virtual NodeView node() const = 0;
  virtual std::optional<DiskRoom> disk() const { return std::nullopt; }  // none: not known
  virtual std::vector<PluginView> plugins() const = 0;
  virtual std::vector<MetricFamily> metrics() const = 0;
  // stateHash() of the state right after this index; nothing when it is not kept (any more).
  virtual std::optional<std::uint64_t> stateHashAt(LogIndex index) const = 0;

  // Events as lines of JSON, each written once for all who send it.
  virtual EventLines& eventLines() = 0;
  // `notice` is called, on any thread, after every publication that brought events; it only passes the word on. Replaces
  // the one before; publications before this call may go unnoticed.
  virtual void onEvents(std::function<void()> notice) = 0;
  // Likewise after every publication.
  virtual void onChanges(std::function<void()> notice) = 0;

  // Another node has asked for this one's status, and says who it is (kAskerHeader).
  virtual void seenBy(const std::string& asker) { (void)asker; }
  // The application's store beside this node lives.
  virtual void storeHeartbeat(std::uint64_t run) { (void)run; }

  // Proposes at the leader, wherever it is. The callback comes after this node has published a state that
  // contains the command, so that the client's next read here sees its own write.
  virtual void propose(CommandBody body, WriteOptions options, Callback<Outcome> done) = 0;
  // A linearizable read point: when it comes, state() contains every write acknowledged before the call.
  virtual void readBarrier(MonotonicTime deadline, Callback<LogIndex> done) = 0;

  // As propose(), for a command that takes locks. While nobody gets one of them yet, the outcome is LockDelayed.
  virtual void acquireLocks(CommandBody wish, WriteOptions options, Callback<Outcome> done) = 0;
  // It has its whole time again. NotFound: it has ended. The callback comes when this node knows the session.
  virtual void renewSession(std::string session, MonotonicTime deadline, Callback<LogIndex> done) = 0;

  // Checked, committed and known to this node when the callback comes.
  virtual void join(JoinRequest request, MonotonicTime deadline, Callback<JoinAccepted> done) = 0;
  // Out of consensus and out of the state; Refused below quorum, or for the last live copy without `consent`.
  virtual void removeNode(NodeId node, RemoveNode::Consent consent, WriteOptions options,
                          Callback<Outcome> done) = 0;
  // To this node, or to the best one when absent. Answers with the new leader.
  virtual void transferLeadership(std::optional<NodeId> to, WriteOptions options,
                                  Callback<MemberId> done) = 0;
  // The cluster uses what its newest members know; refused while others are older.
  virtual void finishUpgrade(WriteOptions options, Callback<Outcome> done) = 0;
  // What a rebalance would do now; empty when all is as it should be. Nothing is changed.
  virtual void previewRebalance(MonotonicTime deadline, Callback<RebalancePlan> done) = 0;
  // Plans and commits one by hand. Outcome.index names the plan; Refused when there is nothing to move.
  virtual void startRebalance(WriteOptions options, Callback<Outcome> done) = 0;
};

}  // namespace clusterkit::http
