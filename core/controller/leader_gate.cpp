#include "controller/leader_gate.hpp"

#include <utility>

namespace clusterkit {
namespace {

// A larger plan stays encoded, so that the caller can decode it off the loop.
constexpr std::size_t kMaxInlinePlanBytes = std::size_t{64} * 1024;

Result<Duty> dutyIn(std::string_view bytes) {
  DutyRecord::Opened request;
  Duty duty;
  if (!DutyRecord::open(bytes, request)) return Failure{Status::Invalid, "a request that cannot be read"};
  if (request.body.kind == fields::AnyRecord::none)
    return Failure{Status::Unsupported, "a request of a newer version"};
  if (!DutyRecord::decode(request.body, duty))
    return Failure{Status::Invalid, "a request that this version does not understand"};
  return duty;
}

// Who hands leadership over may not be able to say so any more: then the new leader is the answer.
LeaderForwarder::SettledBy byNewLeader(NodeId wanted, const Coordinator& coordinator) {
  return [&coordinator, wanted = std::move(wanted)](Role, MemberId leader) -> std::optional<std::string> {
    if (!leader || (!wanted.empty() && wanted != coordinator.current().nodeIdOf(leader))) return std::nullopt;
    DutyResult done;
    done.leader = leader;
    return fields::encode(done);
  };
}

// The consensus can tell a node of its removal before the leader's answer arrives, and the node ends at once.
LeaderForwarder::SettledBy byOwnRemoval(const Coordinator& coordinator) {
  return [&coordinator](Role role, MemberId) -> std::optional<std::string> {
    if (role != Role::Removed) return std::nullopt;
    DutyResult done;
    done.outcomeCode = static_cast<std::uint32_t>(OutcomeCode::Applied);
    done.index = coordinator.current().appliedIndex;
    return fields::encode(done);
  };
}

LeaderForwarder::SettledBy settledBy(const Duty& duty, const Coordinator& coordinator) {
  if (const auto* transfer = std::get_if<TransferDuty>(&duty))
    return byNewLeader(transfer->node, coordinator);
  const auto* removal = std::get_if<RemoveDuty>(&duty);
  if (removal != nullptr && removal->node == coordinator.current().nodeIdOf(coordinator.self()))
    return byOwnRemoval(coordinator);
  return {};
}

// A leader does not remove itself, but hands over. The other nodes usually see that before its response.
MemberId neverDoneBy(const Duty& duty, const Coordinator& coordinator) {
  const auto* removal = std::get_if<RemoveDuty>(&duty);
  if (removal == nullptr) return {};
  const NodeRecord* node = coordinator.current().findNode(removal->node);
  return node != nullptr ? node->spec.member : MemberId();
}

}  // namespace

LeaderGate::LeaderGate(Coordinator& coordinator, DutyHandler& handler)
    : coordinator_(coordinator), handler_(handler) {
  coordinator_.leaderPath().serve(this);
}

LeaderGate::~LeaderGate() { coordinator_.leaderPath().serve(nullptr); }

void LeaderGate::ask(Duty duty, MonotonicTime deadline, DutyAnswer answer) {
  if (!coordinator_.leading() && !coordinator_.membership()->leader) handler_.noLeaderFor(duty);
  std::string request = DutyRecord::encode({}, duty);
  LeaderForwarder::SettledBy settled = settledBy(duty, coordinator_);
  const MemberId handsOver = neverDoneBy(duty, coordinator_);
  auto answered = [this, alive = lifetime_.watch(), duty = std::move(duty), deadline,
                   answer = std::move(answer)](Result<std::string> bytes) mutable {
    const bool leaderWasLost = !bytes && bytes.failure().status == Status::Unknown && !alive.expired();
    if (leaderWasLost && isRenewal(duty) && coordinator_.now() < deadline)
      return ask(std::move(duty), deadline, std::move(answer));
    DutyResult result;
    if (!bytes) return answer(bytes.failure());
    if (std::holds_alternative<PreviewDuty>(duty) && bytes.value().size() > kMaxInlinePlanBytes)
      result.encoded = std::move(bytes.value());
    if (!result.encoded.empty() || fields::decode(bytes.value(), result))
      answer(std::move(result));
    else
      answer(Failure{Status::Unknown, "the leader's response cannot be read"});
  };
  coordinator_.leaderPath().ask(std::move(request), deadline, std::move(answered), std::move(settled),
                                handsOver);
}

void LeaderGate::handle(std::string_view request, MonotonicTime deadline, RequestAnswer answer) {
  const Result<Duty> duty = dutyIn(request);
  if (!duty) return answer(duty.failure());
  handler_.handle(duty.value(), deadline,
                  [answer = std::move(answer)](const Result<DutyResult>& result) mutable {
                    if (!result) return answer(result.failure());
                    const DutyResult& value = result.value();
                    answer(value.encoded.empty() ? fields::encode(value) : value.encoded);
                  });
}

}  // namespace clusterkit
