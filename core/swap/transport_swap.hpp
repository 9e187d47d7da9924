// One node's part in a change of the transport plugin; see README.md.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "controller/leader_gate.hpp"
#include "runtime/timer.hpp"
#include "swap/swap_parts.hpp"

namespace clusterkit {

// TransportSwap connects the running standby of the transport port to the other nodes, proposes the switch if
// this node leads and all nodes are connected, and carries the switch out. Only a node that is to change its
// transport has one. Use it on the node loop. It must live as long as the coordinator is used.
class TransportSwap final : public ClusterObserver {
 public:
  struct Hooks {
    std::function<NodeSpec()> self;  // Returns this node's record, with the address that is in use.
    std::function<void()> switched;  // The new transport is in use from now on.
    std::function<void()> changed;   // problem() or isFinished() may have another result.
    // Replaces both transports by the new one at its configured port, and passes on its address. It is empty
    // if the standby already has that port.
    std::function<void(std::function<void(const TransportAddress&)>)> takeOwnPort = {};
    // As the leader, this node orders a switch with a pause if none without is possible.
    bool mayPause = false;
    // Calls `ifClosed` later, if a node accepts connections at `first` but not at `second`.
    // It must be set if `mayPause` is.
    std::function<void(const std::string& first, const std::string& second,
                       const std::function<void()>& ifClosed)>
        testSecondPort = {};
  };

  // The standby is the plugin `plugin`, and listens at `address`. `gate` must outlive the object.
  TransportSwap(SwapParts parts, LeaderGate& gate, std::string plugin, const TransportAddress& address,
                Hooks hooks);
  void stop();

  // Reports a member that runs only the new transport, and that the old one therefore cannot reach.
  void sawSwitched(const Peer& peer);
  // Reports a member that runs, and is to change to the same transport. If the old transport has long failed
  // to connect a majority of such nodes, as with expired certificates, this node switches without a leader.
  void sawPreparing(MemberId member);

  // Returns what keeps this node from being prepared, or an empty text.
  const std::string& problem() const { return problem_; }
  // Returns true once the node has switched, and the cluster has recorded its new address.
  bool isFinished() const { return stage_ == Stage::Finished; }

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  enum class Stage { Preparing, Moving, Recording, Finished };
  struct Received {
    TransportOffer offer;
    MonotonicTime validUntil;
  };

  void tick();
  std::string whyUnfit() const;
  std::string connect();
  void onOffer(MemberId from, const TransportOffer& offer);
  void lead();
  bool allRunningNodesOffer(Duration slack) const;
  void considerPause(bool allConnected);
  void testSecondPorts(const std::vector<const SwapMember*>& down);
  void reportClosedPort(const SwapMember& member);
  void orderSwitch();
  void switchWithoutCommand(const Peer* seen = nullptr);
  void switchTo(std::vector<Peer> addresses);
  void switched();
  void record();
  bool hasNewAddress(const NodeSpec& spec) const;

  const SwapParts parts_;
  LeaderGate& gate_;
  const Hooks hooks_;
  const std::string former_, plugin_;
  SwapMember self_;
  const std::string unfit_;  // If this is set, the node never offers the new transport.
  Stage stage_ = Stage::Preparing;
  std::string problem_;
  bool busy_ = false;  // A proposal or a leader request is in progress.
  TransportPeers peers_;
  std::map<MemberId, Received> offers_;  // An offer with boot 0 stands for a member that has switched.
  std::map<MemberId, MonotonicTime> unreached_;  // See sawPreparing(). The value is when an entry expires.
  std::set<MemberId> met_;                       // The old transport has connected these members in this run.
  // A second port of these members was found closed, in the run with this boot number.
  std::map<MemberId, std::uint64_t> closedAtBoot_;
  MonotonicTime reachedLeaderAt_;
  unsigned blockedTicks_ = 0, disconnectedTicks_ = 0;
  LoopTimer ordered_{parts_.loop, [this] { switchWithoutCommand(); }};
  LoopTimer tick_{parts_.loop, [this] { tick(); }};
  LoopTimer linger_{parts_.loop, [this] { parts_.stack.transport().stopStandby([] {}); }};
  Lifetime lifetime_;
};

}  // namespace clusterkit
