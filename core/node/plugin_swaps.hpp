// Connects the changes of consensus and transport (core/swap) to this node's plugins and status.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "node/local_member.hpp"
#include "node/swap/engine_trial.hpp"
#include "swap/consensus_swap.hpp"
#include "swap/transport_swap.hpp"

namespace clusterkit {

// PluginSwaps owns the node's part in both changes, and keeps the plugins in the node's status current. It
// reports failures through NodeBase::fail(). Use it on the node loop. All references must outlive it, and it
// must live as long as the coordinator is used.
class PluginSwaps {
 public:
  // `onChange` is called whenever the running plugins, or the progress of a change, may be different.
  PluginSwaps(NodeBase& base, Startup& startup, LocalMember& member, const Settings& settings,
              std::function<void()> onChange);

  // Begins the changes that the configuration asks for. Call it once, just before the consensus starts, even
  // if nothing is to change: the node may have to serve one that has missed a change.
  void start();
  // Ends all activity. The next start of the node resumes a change.
  void stop();

  // Returns why the consensus cannot change now, or an empty text.
  std::string whyNoNewLog() const;
  // These pass findings on to TransportSwap. Call them only if the node is to change its transport.
  void sawSwitched(const Peer& peer) { transportSwap_->sawSwitched(peer); }
  void sawPreparing(MemberId member) { transportSwap_->sawPreparing(member); }

 private:
  void startConsensusSwap(const SwapParts& parts);
  void startTransportSwap(const SwapParts& parts);
  void runTrial(ClusterId nextLog, const Peer& self, CallHandler done);
  void publish();

  NodeBase& base_;
  Startup& startup_;
  LocalMember& member_;
  const Settings& settings_;
  const std::function<void()> onChange_;
  std::unique_ptr<ConsensusSwap> consensusSwap_;
  std::unique_ptr<TransportSwap> transportSwap_;  // This is null unless the node is to change its transport.
  std::unique_ptr<EngineTrial> trial_;  // This is destroyed first, which waits for the thread of its probe.
};

}  // namespace clusterkit
