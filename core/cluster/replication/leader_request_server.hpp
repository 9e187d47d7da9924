// What the leader does for all nodes: it proposes commands, and carries out requests. Everything [loop].
//
// What another node forwards is taken at most once, and only in the term that it names (forward_intake.hpp). One hop:
// the asker decides where to go next.
#pragma once

#include <string>
#include <string_view>

#include "cluster/codec/command_codec.hpp"
#include "cluster/replication/cluster_clock.hpp"
#include "cluster/replication/forward_intake.hpp"
#include "cluster/replication/peer_link.hpp"
#include "host/ports/plugin_stack.hpp"
#include "runtime/metrics.hpp"

namespace clusterkit {

// In and out are bytes to all but the handler and who asks (controller/leader_gate.hpp). Failures: Unknown = possibly
// done; everything else: definitely not done.
using RequestAnswer = UniqueFunction<void(Result<std::string>)>;

class RequestHandler {
 public:
  virtual ~RequestHandler() = default;
  // Carries out a request; called only while this node leads.
  virtual void handle(std::string_view request, MonotonicTime deadline, RequestAnswer answer) = 0;
};

class LeaderRequestServer {
 public:
  LeaderRequestServer(EventLoop& loop, PluginStack& stack, PeerLink& peers, ClusterClock& clock);

  void serve(RequestHandler* handler) { handler_ = handler; }  // null: nobody carries out requests
  void roleChanged(Role role, Term term, MemberId leader);
  // From now on nothing is taken.
  void stop() { commands_.stop(), requests_.stop(); }

  // These two are for this node's own work, while it leads. `refused(CallOutcome)` says why a command is in no log, or
  // may not be; that it was applied is told by the log.
  template <class Refused>
  void propose(Command& command, Refused refused) {
    command.stamp = clock_.tell({loop_.now(), loop_.wall()});
    consensus_.propose(encodeCommand(command),
                       lifetime_.guard([this, since = loop_.now(),
                                        refused = std::move(refused)](CallOutcome outcome) mutable {
                         if (!outcome.ok()) return refused(std::move(outcome));
                         commitSeconds_.observe(std::chrono::duration<double>(loop_.now() - since).count());
                       }));
  }
  void carryOut(std::string_view request, MonotonicTime deadline, RequestAnswer answer);

 private:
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
  ForwardIntake commands_, requests_;  // each kind is numbered by itself
  Lifetime lifetime_;
};

}  // namespace clusterkit
