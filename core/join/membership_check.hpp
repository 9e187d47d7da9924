// Finds out that this node was removed from its cluster while it was away: the others no longer talk to it
// over the transport, so nobody there could tell it. When no leader has been reached for a while, it asks
// the nodes it knows by HTTP whether it may join; "removed for good" is the leader's word, and the node ends.
//
// Or finds the leader that has joined while it was away: its transport drops what a member says that it has
// not heard of, so nobody there could tell it of that one either. The answer names all members; it listens to
// those that are new to it until its own configuration has its leader.
// Everything [loop].
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "cluster/replication/coordinator.hpp"
#include "host/ports/transport_port.hpp"
#include "join/peer_client.hpp"
#include "runtime/event_loop.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

class MembershipCheck final : public ClusterObserver {
 public:
  // After an automatic removal, `peers` has the addresses at which the node can join again. Otherwise it is empty.
  using Removed = std::function<void(const std::vector<std::string>& peers)>;

  // `question` is the body of POST /join; `seeds` are asked beside the nodes that are known, which may all have
  // moved. Registers itself with the coordinator; all outlive it, and `questions` the work of `workers`.
  MembershipCheck(EventLoop& loop, Workers& workers, Coordinator& coordinator, TransportPort& transport,
                  const PeerClient& questions, Log& log, std::string question, std::vector<std::string> seeds,
                  Removed removed);
  ~MembershipCheck() override;
  MembershipCheck(const MembershipCheck&) = delete;
  MembershipCheck& operator=(const MembershipCheck&) = delete;

  void stop();  // asks nobody and tells nothing any more
  void configure(std::string question, std::vector<std::string> seeds);  // as at its creation

  void onState(const ClusterState&, Events) override {}
  void onRole(Role role, Term term, MemberId leader) override;
  void onMembers(std::span<const Member>, LogIndex) override { forgetTheTold(); }

 private:
  bool reachesLeader() const;
  void askLater();
  std::vector<std::string> knownAddresses() const;
  void ask();
  void end(bool automatic);
  void answered(const std::string& removedBecause, std::vector<Peer> members);
  void listenTo(std::vector<Peer> members);
  void forgetTheTold();

  EventLoop& loop_;
  Workers& workers_;
  Coordinator& coordinator_;
  TransportPort& transport_;
  const PeerClient& questions_;
  Log& log_;
  std::string question_;
  std::vector<std::string> seeds_;
  Removed removed_;
  std::vector<MemberId> told_;  // whom it listens to because others named them
  LoopTimer asking_;
  bool stopped_ = false;
  bool isRemoved_ = false;  // The consensus has said so.
  const std::shared_ptr<http::AbortSwitch> abort_ = std::make_shared<http::AbortSwitch>();
  Lifetime lifetime_;
};

}  // namespace clusterkit
