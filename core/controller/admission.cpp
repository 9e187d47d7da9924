#include "controller/admission.hpp"

#include <algorithm>
#include <utility>

#include "cluster/codec/command_codec.hpp"
#include "cluster/codec/upgrade.hpp"
#include "controller/join_check.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kReachLimit = 2s;
constexpr Duration kReachPoll = 5ms;

template <class Body>
std::optional<Body> commandIn(const std::string& bytes) {
  auto decoded = decodeCommand(bytes);
  auto* command = std::get_if<Command>(&decoded);
  Body* body = command != nullptr ? std::get_if<Body>(&command->body) : nullptr;
  return body != nullptr ? std::optional(std::move(*body)) : std::nullopt;
}

std::string reasonOf(const CallOutcome& outcome) {
  return outcome.text.empty() ? std::string(name(outcome.status)) : outcome.text;
}

}  // namespace

Result<DutyResult> dutyResultOf(const WriteResult& result, ClusterId cluster) {
  if (result.fate != WriteResult::Fate::Applied) {
    const Status status = result.fate == WriteResult::Fate::Unknown ? Status::Unknown : result.reason;
    return Failure{status, result.text};
  }
  DutyResult out;
  out.index = result.outcome.index;
  out.cluster = cluster;
  out.outcomeCode = static_cast<std::uint32_t>(result.outcome.code);
  out.outcomeVersion = result.outcome.version;
  out.outcomeMessage = result.outcome.message;
  return out;
}

Admission::Admission(EventLoop& loop, Coordinator& coordinator, TransportPort& transport,
                     const NodeSpec& self, LastSeen lastSeen, HoldsBack holdsBack, WhyNotRemove whyNotRemove,
                     WhyNotTransfer whyNotTransfer, Successor successor)
    : loop_(loop),
      coordinator_(coordinator),
      transport_(transport),
      self_(peerOf(self)),
      lastSeen_(std::move(lastSeen)),
      holdsBack_(std::move(holdsBack)),
      whyNotRemove_(std::move(whyNotRemove)),
      whyNotTransfer_(std::move(whyNotTransfer)),
      successor_(std::move(successor)) {}

void Admission::answerLater(DutyAnswer answer, Result<DutyResult> result) {
  loop_.post([a = std::move(answer), r = std::move(result)]() mutable { a(std::move(r)); });
}

void Admission::propose(CommandBody body, CommandRequest request, MonotonicTime deadline, DutyAnswer answer) {
  coordinator_.propose(
      std::move(body), std::move(request), deadline,
      [cluster = coordinator_.current().facts->id, a = std::move(answer)](WriteResult result) mutable {
        a(dutyResultOf(result, cluster));
      },
      Route::HereOnly);
}

// One that may still be applied counts until the term ends.
void Admission::proposeNode(CommandBody body, std::string by, MonotonicTime deadline, DutyAnswer answer) {
  ++*underWay_;
  propose(std::move(body), {{}, std::move(by)}, deadline,
          [underWay = underWay_, a = std::move(answer)](Result<DutyResult> result) mutable {
            if (result || !possiblyDone(result.failure().status)) --*underWay;
            a(std::move(result));
          });
}

void Admission::finishUpgrade(const FinishUpgradeDuty& duty, MonotonicTime deadline, DutyAnswer answer) {
  if (isTakingIn())
    return answerLater(std::move(answer), Failure{Status::Unavailable, "another node is joining"});
  propose(RaiseLevel{newestLevel(coordinator_.current())}, {{}, duty.by}, deadline, std::move(answer));
}

void Admission::join(const JoinDuty& duty, MonotonicTime deadline, DutyAnswer answer) {
  auto command = commandIn<AddNode>(duty.command);
  if (!command)
    return answerLater(std::move(answer), Failure{Status::Invalid, "the join request cannot be read"});
  const ClusterState& state = coordinator_.current();
  if (!state.exists())
    return answerLater(std::move(answer), Failure{Status::Unavailable, "the cluster is still bootstrapping"});
  if (auto refusal = joinRefusal(state, command->node, duty))
    return answerLater(std::move(answer), Failure{refusal->status, "join refused: " + refusal->text});
  if (auto refusal = certificateRefusal(coordinator_.membership()->members, peerOf(command->node)))
    return answerLater(std::move(answer), Failure{Status::Conflict, "join refused: " + *refusal});
  if (auto refusal = forgetfulVoterRefusal(coordinator_.membership()->members, command->node.member, duty))
    return answerLater(std::move(answer), Failure{Status::Conflict, "join refused: " + *refusal});
  if (isMigrating(state) && state.findNode(command->node.member) == nullptr)
    return answerLater(std::move(answer), Failure{Status::Unavailable, migrationText(state)});
  if (auto why = whyNoNewMember())
    return answerLater(std::move(answer), Failure{Status::Unavailable, *std::move(why)});
  auto candidate = std::make_shared<Candidate>();
  candidate->command = std::move(*command);
  candidate->by = duty.by;
  candidate->deadline = deadline;
  candidate->reachableBy = std::min(deadline, loop_.now() + kReachLimit);
  candidate->answer = std::move(answer);
  const Peer peer = peerOf(candidate->command.node);
  candidate->standing = standingOf(peer);
  // Whoever claims the name of a member that answers must not cut its link.
  if (candidate->standing == Standing::Moved && transport_.isUp(peer.member))
    return answerLater(std::move(candidate->answer),
                       Failure{Status::Conflict, "join refused: this member responds at another address"});
  // A member counts already, and it may be this node that it does not let in: it was away when this node
  // joined, and learns the members, with their keys, from the answer.
  if (candidate->standing == Standing::Member) {
    transport_.removeCandidate(peer.member);  // it was tried elsewhere, and is where it was
    return admit(std::move(candidate));
  }
  transport_.addCandidate(peer);
  awaitReachable(std::move(candidate));
}

// A cluster of one may take another name, but not once a second member has been told the old one.
std::optional<std::string> Admission::whyNoNewMember() const {
  if (!certificateRefusal(coordinator_.membership()->members, self_)) return std::nullopt;
  return "the new name of the leader's certificate is not stored yet";
}

void Admission::tryMoved(const JoinDuty& duty) {
  const auto command = commandIn<AddNode>(duty.command);
  if (!command) return;
  const NodeRecord* known = coordinator_.current().findNode(command->node.member);
  if (known != nullptr && isOlderCopy(known->spec, command->node, duty.previousBoot)) return;
  const Peer peer = peerOf(command->node);
  if (transport_.isUp(peer.member) || certificateRefusal(coordinator_.membership()->members, peer)) return;
  const Standing standing = standingOf(peer);
  if (standing == Standing::Moved) transport_.addCandidate(peer);
  if (standing == Standing::Member) transport_.removeCandidate(peer.member);  // it is back where it was
}

Admission::Standing Admission::standingOf(const Peer& peer) const {
  for (const Member& member : coordinator_.membership()->members)
    if (member.peer.member == peer.member) return member.peer == peer ? Standing::Member : Standing::Moved;
  return Standing::New;
}

// A link is up once the other side has proved at that address that it is the member it claims to be. A node
// that cannot be reached must not become a member: it would count towards the quorum.
void Admission::awaitReachable(std::shared_ptr<Candidate> candidate) {
  const NodeSpec& node = candidate->command.node;
  if (transport_.isUp(node.member)) return reached(std::move(candidate));
  if (loop_.now() < candidate->reachableBy) {
    loop_.timerAfter(kReachPoll,
                     lifetime_.guard([this, candidate]() mutable { awaitReachable(std::move(candidate)); }));
    return;
  }
  const std::string why = transport_.whyDown(node.member);
  transport_.removeCandidate(node.member);
  candidate->answer(Failure{
      Status::Conflict, "join refused: transport address " + node.transportAddress +
                            " cannot be reached from the leader" +
                            (why.empty() ? ", or another member responds there" : ", which says: " + why)});
}

// A member that answers at a new address is first told to all, or only this leader would find it.
void Admission::reached(std::shared_ptr<Candidate> candidate) {
  if (candidate->standing != Standing::Moved) return admit(std::move(candidate));
  const NodeSpec spec = candidate->command.node;
  updatePeer(spec, [this, alive = lifetime_.watch(), candidate](std::optional<Failure> failure) mutable {
    if (!alive.expired() && !failure) return admit(std::move(candidate));
    candidate->answer(failure.value_or(Failure{Status::Unavailable, "stopping"}));
  });
}

// Failures are counted when they are applied. A node that restarts faster than its returns commit has an
// unknown count, so it is held back. The controller readmits it at once if it turns out not to be flapping.
bool Admission::holdsBackReturn(const NodeSpec& node) {
  const ClusterState& state = coordinator_.current();
  const NodeRecord* known = state.findNode(node.member);
  if (known == nullptr || isMigrating(state)) return false;
  const std::uint64_t earlier = std::exchange(announcedBoots_[node.member], node.boot);
  const bool uncounted = earlier > known->spec.boot && earlier != node.boot;
  return uncounted || holdsBack_(node.member);
}

void Admission::admit(std::shared_ptr<Candidate> candidate) {
  candidate->command.lastSeenAt = WallTime();
  const MemberId member = candidate->command.node.member;
  AddNode command = candidate->command;
  command.heldBack = holdsBackReturn(command.node);
  proposeNode(
      std::move(command), candidate->by, candidate->deadline,
      [this, alive = lifetime_.watch(), member, candidate](Result<DutyResult> result) {
        const bool refused =
            !result || result.value().outcomeCode != static_cast<std::uint32_t>(OutcomeCode::Applied);
        if (refused && !alive.expired() && coordinator_.current().findNode(member) == nullptr)
          transport_.removeCandidate(member);
        if (result && refused)
          candidate->answer(Failure{Status::Conflict, "join refused: " + result.value().outcomeMessage});
        else
          candidate->answer(std::move(result));
      });
}

void Admission::announce(const AnnounceDuty& duty, MonotonicTime deadline, DutyAnswer answer) {
  auto command = commandIn<RejoinNode>(duty.command);
  if (!command)
    return answerLater(std::move(answer), Failure{Status::Invalid, "the announcement cannot be read"});
  const ClusterState& state = coordinator_.current();
  if (state.findNode(command->node.member) == nullptr)
    return answerLater(std::move(answer), Failure{Status::NotFound, "no such member"});
  const auto membership = coordinator_.membership();
  if (membership->members.size() > 1)  // nobody else knows the name of a cluster of one
    if (auto refusal = certificateRefusal(membership->members, peerOf(command->node)))
      return answerLater(std::move(answer), Failure{Status::Conflict, std::move(*refusal)});
  command->lastSeenAt = lastSeen_(command->node.member);
  command->heldBack = holdsBackReturn(command->node);
  const NodeSpec spec = command->node;  // the command is moved into the handler
  updatePeer(spec, [this, alive = lifetime_.watch(), command = std::move(*command), deadline,
                    answer = std::move(answer)](std::optional<Failure> failure) mutable {
    if (alive.expired() || failure) return answer(failure.value_or(Failure{Status::Unavailable, "stopping"}));
    proposeNode(std::move(command), {}, deadline, std::move(answer));
  });
}

// A node that came back at another address is told to all by the consensus' configuration.
void Admission::updatePeer(const NodeSpec& spec, UniqueFunction<void(std::optional<Failure>)> done) {
  const auto membership = coordinator_.membership();
  const auto known = std::find_if(membership->members.begin(), membership->members.end(),
                                  [&](const Member& m) { return m.peer.member == spec.member; });
  if (known == membership->members.end() || known->peer == peerOf(spec)) {
    loop_.post([d = std::move(done)]() mutable { d(std::nullopt); });
    return;
  }
  coordinator_.consensus().changeMembers({ChangeKind::UpdatePeer, peerOf(spec)},
                                         [d = std::move(done)](CallOutcome outcome) mutable {
                                           if (outcome.ok())
                                             d(std::nullopt);
                                           else
                                             d(Failure{outcome.status, std::move(outcome.text)});
                                         });
}

void Admission::remove(const RemoveDuty& duty, MonotonicTime deadline, DutyAnswer answer) {
  const ClusterState& state = coordinator_.current();
  // By the node's id: which member it was is forgotten once it is gone, and another may have come under it.
  auto key = idempotencyOf(duty, "remove " + std::string(toString(duty.consent)) + " " + duty.node);
  if (auto known = key ? outcomeOfRepeated(state, *key) : std::nullopt)
    return answerLater(
        std::move(answer),
        dutyResultOf(WriteResult{WriteResult::Fate::Applied, *known, {}, {}}, state.facts->id));
  const NodeRecord* node = state.findNode(duty.node);
  if (node == nullptr)
    return answerLater(std::move(answer), Failure{Status::NotFound, "no node '" + duty.node + "'"});
  const MemberId member = node->spec.member;
  if (std::string why = whyNotRemove_(member, duty.consent); !why.empty())
    return answerLater(std::move(answer), Failure{Status::Conflict, std::move(why)});
  if (member == coordinator_.self()) return handOverFirst(std::move(answer));
  propose(RemoveNode{member, LeaveReason::RemovedByAdmin, duty.consent}, {std::move(key), duty.by}, deadline,
          std::move(answer));
}

// A leader does not remove itself: it hands over, and the asker finds the new leader.
void Admission::handOverFirst(DutyAnswer answer) {
  if (std::string why = whyNotTransfer_(MemberId()); !why.empty()) {
    if (!coordinator_.membership()->quorumOutside) why += "; drain it first, which gives another node a vote";
    return answerLater(std::move(answer), Failure{Status::Conflict, "the leader cannot hand over: " + why});
  }
  coordinator_.consensus().stepDown(successor_(), [a = std::move(answer)](CallOutcome outcome) mutable {
    a(outcome.ok() ? Failure{Status::NotLeader, "leadership was handed over first"}
                   : Failure{Status::Conflict, "the leader cannot hand over: " + reasonOf(outcome)});
  });
}

void Admission::transfer(const TransferDuty& duty, DutyAnswer answer) {
  const ClusterState& state = coordinator_.current();
  MemberId to;
  if (!duty.node.empty()) {
    const NodeRecord* node = state.findNode(duty.node);
    if (node == nullptr)
      return answerLater(std::move(answer), Failure{Status::NotFound, "no node '" + duty.node + "'"});
    to = node->spec.member;
  }
  if (std::string why = whyNotTransfer_(to); !why.empty())
    return answerLater(std::move(answer), Failure{Status::Conflict, std::move(why)});
  if (!to) to = successor_();
  const std::string what = "the transfer" + (duty.node.empty() ? "" : " to node " + duty.node);
  coordinator_.consensus().stepDown(
      to, [this, alive = lifetime_.watch(), to, what, a = std::move(answer)](CallOutcome outcome) mutable {
        if (!outcome.ok()) return a(Failure{outcome.status, what + " did not succeed: " + reasonOf(outcome)});
        DutyResult result;
        result.leader = to ? to : alive.expired() ? MemberId() : coordinator_.membership()->leader;
        a(std::move(result));
      });
}

}  // namespace clusterkit
