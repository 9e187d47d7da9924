// The leader's side of forwarding: it proposes the commands of all nodes, and carries out their requests.
//
// A forwarded message is accepted at most once, and only in the term that it names (forward_intake.hpp). It
// is never forwarded again: after a refusal, the sender decides where to send it next. Messages that
// arrive before this run of the node knows a leader are held until it does, because it may be that leader.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cluster/codec/command_codec.hpp"
#include "cluster/replication/cluster_clock.hpp"
#include "cluster/replication/forward_intake.hpp"
#include "cluster/replication/peer_link.hpp"
#include "host/ports/plugin_stack.hpp"
#include "runtime/metrics.hpp"

namespace clusterkit {

// RequestAnswer receives the result of a leader request. Requests and results are opaque bytes to everything
// but the handler and the requester (controller/leader_gate.hpp). The failure Unknown means that the request
// may have been carried out. Every other failure means that it was not.
using RequestAnswer = UniqueFunction<void(Result<std::string>)>;

class RequestHandler {
 public:
  virtual ~RequestHandler() = default;
  // Carries out a request. It is called on the node loop, and only while this node is the leader.
  virtual void handle(std::string_view request, MonotonicTime deadline, RequestAnswer respond) = 0;
  // Reports a command that this leader has just proposed. A command that the handler proposes now follows it
  // in the log, usually in the same commit.
  virtual void onProposed(const Command&) {}
};

// LeaderRequestServer must be used on the node loop. The arguments of its constructor must outlive it.
class LeaderRequestServer {
 public:
  // A message that would exceed one of these limits is handled at once.
  static constexpr std::size_t kMaxHeld = 512, kMaxHeldBytes = std::size_t{8} << 20;

  LeaderRequestServer(EventLoop& loop, PluginStack& stack, PeerLink& peers, ClusterClock& clock);

  // Sets the handler of requests. While it is null, requests fail with Unavailable.
  void serve(RequestHandler* handler) { handler_ = handler; }
  void roleChanged(Role role, Term term, MemberId leader);
  // Makes the server refuse the held messages and all further ones.
  void stop();

  // Stamps and proposes a command while this node is the leader. `refused(CallOutcome)` is called if the
  // command is not in the log, or may not be. Success is reported only through the log.
  template <class Refused>
  void propose(Command& command, Refused refused) {
    command.stamp = clock_.issueTimestamp({loop_.now(), loop_.wall()});
    consensus_.propose(encodeCommand(command),
                       lifetime_.guard([this, since = loop_.now(),
                                        refused = std::move(refused)](CallOutcome outcome) mutable {
                         if (!outcome.ok()) return refused(std::move(outcome));
                         commitSeconds_.observe(std::chrono::duration<double>(loop_.now() - since).count());
                       }));
    if (handler_ != nullptr) handler_->onProposed(command);
  }
  // Passes a request to the handler while this node is the leader. `respond` may run inside this call.
  void carryOut(std::string_view request, MonotonicTime deadline, RequestAnswer respond);

 private:
  bool mustHold(std::size_t bytes) const;
  void hold(std::size_t bytes, UniqueFunction<void()> handle);
  void releaseHeld();
  void onCommand(MemberId from, const ForwardCommand& message);
  void refuse(MemberId to, CommandRefused refusal, const CallOutcome& outcome);
  void onRequest(MemberId from, const LeaderRequest& request);
  void reply(MemberId to, const Attempt& attempt, const Result<std::string>& result);

  EventLoop& loop_;
  ConsensusPort& consensus_;
  PeerLink& peers_;
  ClusterClock& clock_;
  Timing& commitSeconds_;
  RequestHandler* handler_ = nullptr;
  MemberId leader_;
  ForwardIntake commands_, requests_;  // Commands and requests are numbered separately.
  bool knewLeader_ = false, stopped_ = false;
  std::vector<UniqueFunction<void()>> held_;
  std::size_t heldBytes_ = 0;
  Lifetime lifetime_;
};

}  // namespace clusterkit
