// Finds out by HTTP what no message of the transport tells, for messages of strangers are dropped:
//   - the cluster went on without this node: a survivor was made the whole cluster (`clusterkit recover`);
//   - this node's data folder is a copy of another's that runs;
//   - a member has moved to another address, while no leader could tell where;
//   - another cluster is where a node of this one should be, or at a seed;
//   - a node does not have the cluster's secret;
//   - a member runs with another transport or consensus, or with the certificate of another name.
// It looks at all others when it starts and while it reaches no leader, else at those that the cluster does not hear. Who
// looks says who it is, so that the other side knows as much.
//
// Everything [loop] unless tagged.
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

class PeerScanner final : public ClusterObserver {
 public:
  struct Findings {
    // At most one of these two, once: it looks no longer then.
    std::function<void(ClusterId by)> superseded;
    std::function<void(const std::string& address)> isCopyOf;  // of the node there
    // Each time that it has changed. `problem`: why this node should serve nobody; empty: it may.
    std::function<void(std::string problem, std::vector<std::string> warnings)> met;
  };

  // `self.expected` is not used. Registers itself with the coordinator; all outlive it, and `questions` the work of
  // `workers`.
  PeerScanner(EventLoop& loop, Workers& workers, Coordinator& coordinator, TransportPort& transport,
              const PeerClient& questions, Log& log, Asker self, std::vector<std::string> seeds,
              Findings findings);
  ~PeerScanner() override;
  PeerScanner(const PeerScanner&) = delete;
  PeerScanner& operator=(const PeerScanner&) = delete;

  void stop();  // looks and tells nothing any more
  void setSeeds(std::vector<std::string> seeds);
  // Another node has looked at this one.
  void seenBy(const Asker& asker);

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  // Who has looked at this node and should not have: it is looked at in turn.
  struct Caller {
    NodeId expected;
    MonotonicTime until;
  };
  struct Stranger {
    std::string text;
    bool isProblem = false;  // rather than a warning
  };
  struct Seen {
    std::vector<ScannedPeer> nodes;
    std::map<std::string, std::string>
        unproved;  // by address: why a node there is not believed, or does not answer
  };

  bool reachesLeader() const;
  void lookLater();
  void runRound();
  void addCallers(std::vector<PeerScanRound::Target>& targets);
  void addMisfits(std::vector<PeerScanRound::Target>& targets) const;
  bool look(std::vector<PeerScanRound::Target> targets);
  void judge(const std::vector<PeerScanRound::Target>& targets, const Seen& seen);
  void judgeUnproved(const PeerScanRound::Target& target, const std::string& reason);
  void judgeOne(const PeerScanRound::Target& target, const ScannedPeer& seen);
  void judgeTwin(const PeerScanRound::Target& target, const ScannedPeer& seen);
  void judgeCaller(const NodeId& expected, const ScannedPeer& caller);
  void judgeMember(const PeerScanRound::Target& target, const ScannedPeer& seen);
  bool follow(const ScannedPeer& moved);  // false: it is an older copy of the member
  void meet(const std::string& address, std::string text, bool isProblem = false);
  void forget(const std::string& address);
  void tellMet();

  EventLoop& loop_;
  Workers& workers_;
  Coordinator& coordinator_;
  TransportPort& transport_;
  const PeerClient& questions_;
  Log& log_;
  const Asker self_;
  PeerScanRound round_;
  Findings findings_;
  std::map<std::string, Stranger> strangers_;  // by address
  std::map<std::string, Caller> callers_;      // by address
  std::map<std::string, NodeId> misfits_;      // by address: looked at again until their configuration fits
  std::map<MemberId, Peer> followed_;          // as logged
  std::string toldProblem_;
  std::vector<std::string> toldWarnings_;
  LoopTimer later_;
  Duration pause_;
  unsigned rounds_ = 0;
  bool looking_ = false, lookedAround_ = false, stopped_ = false;
  const std::shared_ptr<http::AbortSwitch> abort_ = std::make_shared<http::AbortSwitch>();
  Lifetime lifetime_;
};

}  // namespace clusterkit
