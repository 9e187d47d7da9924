// One node's part in a change of the consensus plugin; see README.md.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "swap/log_installer.hpp"
#include "swap/snapshot_exchange.hpp"

namespace clusterkit {

// ConsensusSwap prepares the standby of the consensus port, seals the log if this node leads and all nodes
// are prepared, and moves the node to the new log. Every node needs one, also to serve nodes that have missed
// a seal. Use it on the node loop. It must live as long as the coordinator is used.
class ConsensusSwap final : public ClusterObserver {
 public:
  struct Hooks {
    // Returns why the node cannot switch now, or an empty text.
    std::function<std::string()> obstacle;
    // Stands in for the probe of a standby that needs a trial. It calls `done` once, later, on the loop.
    std::function<void(ClusterId nextLog, const Peer& self, CallHandler done)> runTrial;
    // Starts the consensus port again, which has the new plugin by now.
    std::function<void(const LogName&)> start;
    std::function<void()> changed;  // problem() or isSwitching() may have another result.
    std::function<void(int exitCode, const std::string& reason)> fail;  // The node must stop.
  };

  // Create it just before the consensus starts with `log`. `pending` means that the node is to change to the
  // port's standby.
  ConsensusSwap(SwapParts parts, LogName log, bool pending, Hooks hooks);
  // Ends all activity. The next start of the node resumes a switch.
  void stop();

  // Returns what keeps this node from being prepared or from switching, or an empty text.
  const std::string& problem() const { return problem_; }
  // Returns true from the seal until this node has applied an entry of the new log.
  bool isSwitching() const { return switching_; }
  // Returns true if the new log needs CK_RUN_RESTORED to begin at this node. It is valid in Hooks::start.
  bool takesOverEngine() const { return takesOverEngine_; }

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  enum class Stage { Following, Leaving, Stopped };

  ConsensusPlugin& next() const { return *parts_.stack.consensus().standby(); }
  void tick();
  bool mayProbe() const;
  void probe();
  std::string whyNotPrepared() const;
  LogStatus status() const;
  void report(MemberId to);
  void onStatus(MemberId from, const LogStatus& theirs);
  std::string trySeal();
  void onSeal(const SealLog& seal);
  void onPiece(MemberId from, const LogSnapshotPiece& piece);
  bool isSoleMemberOf(const SnapshotMeta& meta) const;
  void leave(LogInstaller::Order order, Duration delay);
  void stopOldPlugin();
  void enter(StoredLog log);
  void introduceFounder();
  void setProblem(std::string problem);

  const SwapParts parts_;
  const Hooks hooks_;
  LogName log_;
  bool pending_;
  Stage stage_ = Stage::Following;
  bool switching_ = false, sealing_ = false, takesOverEngine_ = false;
  std::string problem_;
  Result<std::uint64_t> ticket_{Failure{Status::Again, "it is checking the options"}};
  MemberId trialFounder_;  // This member has bootstrapped the trial log of ticket_.
  MonotonicTime nextProbe_{}, probedAt_{}, leftAt_{};
  Duration trialDelay_{};  // It is added to the pause between two probes.
  std::size_t round_ = 0;
  std::map<MemberId, std::pair<MonotonicTime, LogStatus>> reports_;
  SnapshotServer server_{parts_};
  SnapshotFetcher fetcher_{parts_};
  LogInstaller::Order order_;
  std::unique_ptr<LogInstaller> installer_;
  LoopTimer tick_{parts_.loop, [this] { tick(); }};
  LoopTimer linger_{parts_.loop, [this] { stopOldPlugin(); }};
  LoopTimer stopTimeout_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
