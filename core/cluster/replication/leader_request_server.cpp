#include "cluster/replication/leader_request_server.hpp"

#include <utility>

#include "cluster/replication/request_lane.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kRemoteLimit = 10s;  // The leader works on another node's request for this long.
// A response that cannot be sent within this time is dropped. The requester then reports Unknown at its
// deadline, which is correct from its point of view.
constexpr Duration kResponseSendTimeout = 5s;

}  // namespace

LeaderRequestServer::LeaderRequestServer(EventLoop& loop, PluginStack& stack, PeerLink& peers,
                                         ClusterClock& clock)
    : loop_(loop),
      consensus_(stack.consensus()),
      peers_(peers),
      clock_(clock),
      commitSeconds_(stack.parts().metrics.timing(
          "clusterkit_commit_seconds",
          consensus_.quorumOutside() ? "Time from a proposal on the leader to its commit by the engine."
                                     : "Time from a proposal on the leader to its commit by a majority.",
          {})) {
  peers_.on<ForwardCommand>([this](MemberId from, const ForwardCommand& m) {
    if (!mustHold(m.command.size())) return onCommand(from, m);
    hold(m.command.size(), [this, from, m] { onCommand(from, m); });
  });
  peers_.on<LeaderRequest>([this](MemberId from, const LeaderRequest& m) {
    if (!mustHold(m.request.size())) return onRequest(from, m);
    hold(m.request.size(), [this, from, m] { onRequest(from, m); });
  });
}

// The intakes take the first term that they are given as the newest that an earlier run may have led. A
// term without a leader may come from a disk that is behind, so they get none before a leader is known.
void LeaderRequestServer::roleChanged(Role role, Term term, MemberId leader) {
  leader_ = leader;
  knewLeader_ = knewLeader_ || role == Role::Leader || leader;
  if (!knewLeader_) return;
  commands_.onRole(role, term);
  requests_.onRole(role, term);
  // The rest of the node has not heard of the new role yet.
  if (!held_.empty()) loop_.post(lifetime_.guard([this] { releaseHeld(); }));
}

void LeaderRequestServer::stop() {
  stopped_ = true;
  commands_.stop();
  requests_.stop();
  releaseHeld();
}

// No message overtakes those that are still held, unless it exceeds a limit.
bool LeaderRequestServer::mustHold(std::size_t bytes) const {
  if (stopped_ || (knewLeader_ && held_.empty())) return false;
  return held_.size() < kMaxHeld && heldBytes_ + bytes <= kMaxHeldBytes;
}

void LeaderRequestServer::hold(std::size_t bytes, UniqueFunction<void()> handle) {
  heldBytes_ += bytes;
  held_.push_back(std::move(handle));
}

void LeaderRequestServer::releaseHeld() {
  heldBytes_ = 0;
  for (auto& handle : std::exchange(held_, {})) handle();
}

void LeaderRequestServer::onCommand(MemberId from, const ForwardCommand& message) {
  auto decoded = decodeCommand(message.command);
  auto* command = std::get_if<Command>(&decoded);
  if (command == nullptr || command->origin.member != from)
    return;  // This is the sender's fault, and there is no ticket to respond to.
  CommandRefused refusal;
  refusal.sequence = command->origin.sequence;
  refusal.attempt = message.attempt.number;
  refusal.boot = message.attempt.boot;
  switch (commands_.judge(message.attempt.from(from))) {
    case ForwardIntake::Verdict::Take:
      return propose(*command, [this, from, refusal = std::move(refusal)](const CallOutcome& outcome) {
        refuse(from, refusal, outcome);
      });
    case ForwardIntake::Verdict::Repeated: return;
    case ForwardIntake::Verdict::Unsure:
      return refuse(from, refusal, failed(Status::Unknown, "it may have been taken before"));
    case ForwardIntake::Verdict::NotTaken: break;
  }
  CallOutcome notLeading = failed(Status::NotLeader, "this node is not the leader");
  notLeading.value0 = leader_.value;
  refuse(from, refusal, notLeading);
}

void LeaderRequestServer::refuse(MemberId to, CommandRefused refusal, const CallOutcome& outcome) {
  refusal.status = static_cast<std::uint32_t>(toAbi(outcome.status));
  refusal.leader = outcome.leader();
  refusal.text = outcome.text;
  (void)peers_.send(to, Lane::Log, std::move(refusal), loop_.now() + kResponseSendTimeout);
}

void LeaderRequestServer::carryOut(std::string_view request, MonotonicTime deadline, RequestAnswer respond) {
  if (handler_ == nullptr) return respond(Failure{Status::Unavailable, "this node carries out no requests"});
  handler_->handle(request, deadline, std::move(respond));
}

void LeaderRequestServer::onRequest(MemberId from, const LeaderRequest& request) {
  const Attempt& attempt = request.attempt;
  switch (requests_.judge(attempt.from(from))) {
    case ForwardIntake::Verdict::Take: break;
    case ForwardIntake::Verdict::Repeated: return;
    case ForwardIntake::Verdict::Unsure:
      return reply(from, attempt, Failure{Status::Unknown, "it may have been done before"});
    case ForwardIntake::Verdict::NotTaken:
      return reply(from, attempt, Failure{Status::NotLeader, "this node is not the leader"});
  }
  carryOut(request.request, loop_.now() + kRemoteLimit,
           lifetime_.guard([this, from, attempt = attempt](const Result<std::string>& result) {
             reply(from, attempt, result);
           }));
}

void LeaderRequestServer::reply(MemberId to, const Attempt& attempt, const Result<std::string>& result) {
  LeaderAnswer response;
  response.attempt = attempt.number;
  response.boot = attempt.boot;
  if (result) {
    response.answer = result.value();
  } else {
    response.status = static_cast<std::uint32_t>(toAbi(result.failure().status));
    response.text = result.failure().text;
  }
  const Lane lane = laneOfLeaderRequest(response.answer.size() + response.text.size());
  (void)peers_.send(to, lane, std::move(response), loop_.now() + kResponseSendTimeout);
}

}  // namespace clusterkit
