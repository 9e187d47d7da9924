// The node's consensus as the core sees it. Everything [loop]. Handlers run on the loop, never inside the
// call that they belong to. Upcalls to the listener may come inside start(), applied(), compact(), barrier(),
// changeMembers() and stepDown(), so call these last in a function; propose() calls nothing before the turn's
// end.
#pragma once

#include <clusterkit/consensus.h>

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/cluster_types.hpp"
#include "base/lifetime.hpp"
#include "host/instance/plugin_instance.hpp"
#include "host/ports/engine_status.hpp"
#include "host/ports/log_shift.hpp"
#include "host/ports/store_port.hpp"
#include "host/ports/transport_port.hpp"

namespace clusterkit {

class ConsensusPlugin;
class EnginePort;
struct ConsensusMeters;

struct Committed {
  LogIndex index;
  Term term;
  std::string_view command;  // borrowed during commit()
};

// What the consensus tells the core; the coordinator.
class ConsensusListener {
 public:
  using Restored = UniqueFunction<void(CallOutcome)>;

  virtual ~ConsensusListener() = default;
  // Committed commands in order; indexes rise and may have gaps. False: nothing was taken, call applied()
  // once there is room, and they come again.
  virtual bool commit(std::span<const Committed> entries) = 0;
  virtual void role(Role role, Term term, MemberId leader) = 0;
  virtual void members(std::span<const Member> members, LogIndex index) = 0;
  // Write a snapshot of the state as of exactly meta.index, then call compact(meta). At most one at a time.
  virtual void snapshot(const SnapshotMeta& meta) = 0;
  // Replace the state by the store's newest snapshot, then call restored (not inside this call's stack is
  // fine, too).
  virtual void restore(const SnapshotMeta& meta, Restored restored) = 0;
};

enum class BootKind : std::uint32_t { New = CK_BOOT_NEW, Join = CK_BOOT_JOIN, Restart = CK_BOOT_RESTART };

struct ClusterBoot {
  BootKind kind = BootKind::New;
  ClusterId cluster;
  Peer local;
  // See ck_local_run.
  std::uint64_t boot = 0, previousBoot = 0;
  bool restored = false, rehearsal = false;
};

enum class ChangeKind : std::uint32_t {
  AddLearner = CK_CHANGE_ADD_LEARNER,
  Promote = CK_CHANGE_PROMOTE,
  Demote = CK_CHANGE_DEMOTE,
  Remove = CK_CHANGE_REMOVE,
  UpdatePeer = CK_CHANGE_UPDATE_PEER,
};

struct MemberChange {
  ChangeKind kind = ChangeKind::AddLearner;
  Peer peer;  // only .member for Promote, Demote, Remove
};

struct MemberProgress {
  MemberId member;
  MemberKind kind = MemberKind::Voter;
  LogIndex matchIndex;
  std::optional<MonotonicTime> lastContact;  // nothing = never
  bool active = false;
  bool snapshotting = false;
};

struct ConsensusStatus {
  Role role = Role::Follower;
  Term term;
  MemberId leader;
  LogIndex commitIndex, appliedIndex, lastIndex, durableIndex, firstIndex, snapshotIndex, configIndex;
  std::uint64_t lastTerm = 0;
  std::optional<MonotonicTime> electedAt;
  std::optional<MonotonicTime> contactAt;  // with a leader, or of the leader with a majority
  std::uint64_t memberCount = 0, voterCount = 0;
  std::vector<MemberProgress> progress;  // on the leader
  SharedEngineStatus engine;
};

class ConsensusPort final : private StoreClient, private TransportClient {
 public:
  using Broken =
      UniqueFunction<void(const Failure&)>;  // a promise of the consensus was broken: stop the node

  // Throws PluginError when the component offers no complete consensus table. `store`, `transport` and
  // `listener` must outlive it.
  ConsensusPort(const ck_component& component, const ck_config& config, HostParts parts, StorePort& store,
                TransportPort& transport, ConsensusListener& listener, HostServices::FatalHandler onFatal,
                Broken onBroken);
  ~ConsensusPort() override;
  ConsensusPort(const ConsensusPort&) = delete;
  ConsensusPort& operator=(const ConsensusPort&) = delete;

  // Throws PluginError. If the image has the base snapshot of a shifted log, the plugin starts after the
  // listener has restored that, and its failure goes to `onFatal` instead.
  void start(const ClusterBoot& boot, const StoreImage& image);
  // Proposals that wait end with UNKNOWN. Only once.
  void stop(CallHandler done);

  // Outcomes: OK with index, after listener.commit() has taken the command; NotLeader with leader() (0 = not
  // known), Cancelled, Again, Unavailable, NoSpace, Invalid: definitely not done; Unknown: possibly done.
  // Proposals of one turn cross in one call, in the order of the calls here.
  void propose(std::string command, CallHandler done);
  // A linearizable read point: OK with index.
  void barrier(CallHandler done);
  // One at a time: Conflict while another is under way.
  void changeMembers(const MemberChange& change, CallHandler done);
  // 0 = to the best voter.
  void stepDown(MemberId to, CallHandler done);

  void applied(LogIndex index);
  void compact(const SnapshotMeta& meta);
  // Unavailable while it is not running.
  Result<ConsensusStatus> status();

  // Null for a consensus without an engine. Cheap, and allowed in every phase.
  SharedEngineStatus engine();
  // The nodes do not vote. The listener then gets every member as a learner, and no role Learner.
  bool quorumOutside() const { return quorumOutside_; }
  // How long an outside engine lets a dead leader keep its office; zero without an engine.
  Duration failover() const;
  // Returns true if the plugin has been started on a shifted log; see log_shift.hpp.
  bool isShifted() const { return static_cast<bool>(shift_); }
  // Returns the founder of a shifted log that the plugin joins, until a member has been reported; otherwise 0.
  MemberId awaitedFounder() const { return awaitedFounder_; }
  // Reports that founder as the only member, to the transport and to the listener.
  void introduceFounder(const Peer& founder);

  // The plugin is of no more use: every call but stop() is refused from now on; what waits ends as lost.
  void poison();
  PluginInstance& instance() { return *instance_; }

  // Creates a second plugin, which does not run. Throws PluginError. [ctl]
  void addStandby(const ck_component& component, const ck_config& config);
  ConsensusPlugin* standby() { return standby_.get(); }  // Returns null if there is none.
  // Lets the two plugins change places, before start() or after stop() has succeeded. start() may follow. A
  // plugin that has run cannot run again.
  void exchange();

 private:
  friend struct ConsensusUpcalls;
  enum class Phase { Created, AwaitsBase, StartFailed, Running, Stopping, Stopped };
  struct Proposals {
    std::vector<std::string> commands;
    std::vector<CallHandler> handlers;
  };

  // What store and transport bring.
  void durable(std::uint64_t upto, const ck_error* errorOrNull) override;
  void writable() override;
  void message(MemberId from, Lane lane, Buffer message) override;
  void peer(MemberId member, bool up) override;
  void writable(MemberId member, Lane lane) override;

  bool usable() const { return phase_ == Phase::Running && !failed_; }
  // Store, transport and upcalls still serve a consensus that is being stopped.
  bool alive() const { return (phase_ == Phase::Running || phase_ == Phase::Stopping) && !failed_; }
  std::unique_ptr<ConsensusPlugin> create(const ck_component& component, const ck_config& config);
  void usePlugin();
  void startFromBase(const StoreImage& image);
  void startPlugin(const StoreImage& image);
  CallHandler shiftingIndex(CallHandler done) const;
  Role roleOf(std::uint32_t role) const;
  bool refusesAsTooLarge(const std::string& command, CallHandler& done);
  void flushProposals();
  void handOver(std::span<std::string> commands, std::span<CallHandler> handlers);
  // 0: refused, the handler will be told.
  ck_token issue(CallHandler done, Status ifLost);

  // What the plugin calls.
  ck_status commit(const ck_committed* entries, std::uint64_t count);
  bool checkCommit(const ck_committed* entries, std::uint64_t count);
  void role(std::uint32_t role, std::uint64_t epoch, std::uint64_t leader);
  void members(const ck_member* members, std::uint64_t count, std::uint64_t index);
  void snapshot(const ck_snap_meta* meta);
  void restore(const ck_snap_meta* meta, ck_token token);
  ck_token expect(void (*done)(void* arg, const ck_result* result) noexcept, void* arg);
  bool require(bool condition, const char* function, const char* rule);
  void broken(std::string text);

  HostParts parts_;
  StorePort& store_;
  TransportPort& transport_;
  ConsensusListener& listener_;
  Broken onBroken_;
  HostServices::FatalHandler onFatal_;
  std::uint32_t needs_ = 0;  // CK_COMPONENT_NEEDS_*
  Lifetime lifetime_;
  std::unique_ptr<ConsensusPlugin> plugin_, standby_;
  // The following pointers lead into plugin_.
  HostServices* host_ = nullptr;
  PluginInstance* instance_ = nullptr;
  const ck_consensus_1* table_ = nullptr;
  void* self_ = nullptr;
  ConsensusMeters* meters_ = nullptr;
  EnginePort* engine_ = nullptr;
  bool quorumOutside_ = false;
  ClusterBoot boot_;
  LogShift shift_;
  MemberId awaitedFounder_;

  Phase phase_ = Phase::Created;
  bool failed_ = false;
  LogIndex lastCommitted_;
  Term lastCommitTerm_;
  Term lastRoleTerm_;
  Proposals gathered_;                // of this turn
  Proposals crossing_;                // reused
  std::vector<ck_span> spans_;        // reused, so that a proposal allocates nothing
  std::vector<Committed> committed_;  // reused, so that a commit allocates nothing
};

}  // namespace clusterkit
