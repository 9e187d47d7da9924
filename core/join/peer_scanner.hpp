// Detects, over HTTP, problems that the transport cannot report because it drops messages from non-members:
//   - The cluster continued without this node: `clusterkit recover` made a survivor the whole cluster.
//   - This node's data directory is a copy of that of another running node.
//   - This node leads alone from an old copy of its data directory, beside its real cluster.
//   - No seed leads to a member any more.
//   - A member has moved to another address while there was no leader to announce it.
//   - Another cluster runs at the address of a node of this cluster, or at a seed. A single node then refuses
//     clients, because its configuration says that it should be part of that cluster.
//   - A node does not have the cluster's secret.
//   - A member runs another transport or consensus, or has a certificate with another name.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "cluster/replication/coordinator.hpp"
#include "host/ports/transport_port.hpp"
#include "http/client/http_client.hpp"
#include "join/peer_client.hpp"
#include "join/peer_scan_round.hpp"
#include "join/peer_status.hpp"
#include "runtime/event_loop.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

// PeerScanner contacts all other nodes at the start, while it reaches no leader or is the sole voter, and in
// every 20th round. Otherwise it contacts only those that are down or suspect. Each request identifies this
// node, so the other side learns the same facts. Use it on the node loop; the requests run on a worker.
class PeerScanner final : public ClusterObserver {
 public:
  struct Findings {
    // At most one of the first two callbacks is called, and only once. The scanner has stopped by then.
    std::function<void(ClusterId by)> superseded;
    std::function<void(const std::string& address)> isCopyOf;  // The original runs at `address`.
    // This is called whenever the findings change. `problem` says why this node must not serve requests, and
    // is empty if it may.
    std::function<void(std::string problem, std::vector<std::string> warnings)> met;
    // This member runs only the transport that this node is to change to.
    std::function<void(const Peer& member)> hasSwitched = {};
    // This member is to change to the same transport as this node.
    std::function<void(MemberId member)> isPreparing = {};
    // This is called whenever PeerScanRound::seedsAreStale() changes.
    std::function<void(bool stale)> seedsAreStale = {};
    // This is true from the start until the seeds have been asked, and while one is in another cluster.
    std::function<void(bool doubts)> doubtsSeeds = {};
  };

  // Registers the scanner as an observer of the coordinator. `self.expected` is ignored. All references must
  // outlive the scanner. `loop` and `client` must also outlive the tasks that it gives to `workers`.
  PeerScanner(EventLoop& loop, Workers& workers, Coordinator& coordinator, TransportPort& transport,
              const PeerClient& client, Log& log, Asker self, std::vector<std::string> seeds,
              Findings findings);
  ~PeerScanner() override;
  PeerScanner(const PeerScanner&) = delete;
  PeerScanner& operator=(const PeerScanner&) = delete;

  void stop();  // Aborts the scan. No further request is sent, and no callback is called.
  void setSeeds(std::vector<std::string> seeds);
  void setPlugins(PluginNames plugins);
  // Reports that another node has requested this node's status. An unexpected asker is contacted in return.
  void seenBy(const Asker& asker);

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  // A Caller has contacted this node unexpectedly, and is scanned in return until `until`.
  struct Caller {
    NodeId expected;
    MonotonicTime until;
  };
  struct Finding {
    std::string text;
    bool isProblem = false;  // If this is false, the text is only a warning.
  };
  struct Seen {
    std::vector<ScannedPeer> nodes;
    // This says, by address, why the node there is not trusted or refuses this node.
    std::map<std::string, std::string> unproved;
  };

  bool reachesLeader() const;
  bool leadsAlone() const;
  bool isOnlyNode() const;
  bool isOutdatedBy(const ScannedPeer& seen) const;
  void scheduleRound();
  void runRound();
  void addCallers(std::vector<PeerScanRound::Target>& targets);
  void addMismatched(std::vector<PeerScanRound::Target>& targets) const;
  bool startScan(std::vector<PeerScanRound::Target> targets);
  void checkResponses(const std::vector<PeerScanRound::Target>& targets, const Seen& seen);
  void recordUntrusted(const PeerScanRound::Target& target, const std::string& reason);
  void checkPeer(const PeerScanRound::Target& target, const ScannedPeer& seen);
  void checkDuplicate(const PeerScanRound::Target& target, const ScannedPeer& seen);
  void checkCaller(const NodeId& expected, const ScannedPeer& caller);
  void checkMember(const PeerScanRound::Target& target, const ScannedPeer& seen);
  bool runsFromOlderCopy(const ScannedPeer& seen) const;
  void follow(const ScannedPeer& moved);
  void recordFinding(const std::string& address, std::string text, bool isProblem = false);
  void forget(const std::string& address);
  void reportFindings();

  EventLoop& loop_;
  Workers& workers_;
  Coordinator& coordinator_;
  TransportPort& transport_;
  const PeerClient& client_;
  Log& log_;
  Asker self_;
  PeerScanRound round_;
  Findings findings_;
  std::map<std::string, Finding> findingsByAddress_;  // by address
  std::map<std::string, Caller> callers_;             // by address
  // These addresses are scanned again until the configuration there matches.
  std::map<std::string, NodeId> mismatched_;
  std::map<MemberId, Peer> followed_;  // These moves have been logged.
  // The other cluster's holders keep working while it has an election or misses a scan. So a problem lasts
  // until the node stops, and a seed counts as foreign until it responds otherwise or is no seed any more.
  std::string lastingProblem_;
  std::map<std::string, std::string> foreignSeeds_;  // Each address has the description of its cluster.
  bool awaitsSeeds_ = false, reportedDoubt_ = false;
  std::string reportedProblem_;
  std::vector<std::string> reportedWarnings_;
  LoopTimer later_;
  Duration pause_;
  unsigned rounds_ = 0;
  unsigned eagerRounds_ = 0;  // This many rounds run as if there were no leader.
  bool reportedStaleSeeds_ = false, hasLed_ = false;
  bool scanning_ = false, hasScanned_ = false, stopped_ = false;
  const std::shared_ptr<http::AbortSwitch> abort_ = std::make_shared<http::AbortSwitch>();
  Lifetime lifetime_;
};

}  // namespace clusterkit
