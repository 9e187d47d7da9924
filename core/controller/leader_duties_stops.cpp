// The leader tells whether the cluster can spare a node.
#include "controller/leader_duties.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

// Programs report at least once a second.
constexpr Duration kProgramReportTimeout = std::chrono::seconds(2);
constexpr Duration kProgramReportPoll = std::chrono::milliseconds(100);

bool permitsStop(const Result<DutyResult>& result) {
  return result && result.value().stop.value_or(StopVerdict()).canStop;
}

}  // namespace

// A program counts as silent unless it has reported after `since`.
Result<DutyResult> LeaderDuties::judgeStop(const NodeId& id, MonotonicTime since) {
  if (sinks_) sinks_->update();
  if (!sinks_ || !controller_.leads() || !lookAtConsensus())
    return Failure{Status::NotLeader, "leadership changed"};
  const NodeRecord* node = parts_.coordinator.current().findNode(id);
  if (node == nullptr) return Failure{Status::NotFound, "no node '" + id + "'"};
  const SinkPacer& pacer = sinks_->pacer();
  DutyResult result;
  result.stop =
      controller_.judgeStop(*node, {pacer.pace().behind, pacer.silentPrograms(since), pacer.failedHooks()});
  return result;
}

// Only a permission needs new evidence. So a caller that waits for one causes no writes meanwhile.
void LeaderDuties::checkStop(const StopCheckDuty& duty, DutyAnswer respond) {
  Result<DutyResult> first = judgeStop(duty.node, MonotonicTime::min());
  if (!permitsStop(first)) return respond(std::move(first));
  awaitProgramReports(duty.node, parts_.loop.now(), std::move(respond));
}

// A program that was killed a moment ago still counts as running, and one that has restarted copies without
// any event. Only a report from after the request rules out both.
void LeaderDuties::awaitProgramReports(const NodeId& id, MonotonicTime since, DutyAnswer respond) {
  const NodeRecord* node = parts_.coordinator.current().findNode(id);
  if (!sinks_ || node == nullptr) return respond(judgeStop(id, since));
  sinks_->refresh();
  const MemberId member = node->spec.member;
  const bool isAnySilent = std::ranges::any_of(
      sinks_->pacer().silentPrograms(since), [member](const AwaitedSink& one) { return one.node != member; });
  if (!isAnySilent || parts_.loop.now() - since >= kProgramReportTimeout)
    return callRollForStop(*node, since, std::move(respond));
  parts_.loop.timerAfter(kProgramReportPoll,
                         lifetime_.guard([this, id, since, a = std::move(respond)]() mutable {
                           if (sinks_) sinks_->update();
                           awaitProgramReports(id, since, std::move(a));
                         }));
}

void LeaderDuties::callRollForStop(const NodeRecord& node, MonotonicTime since, DutyAnswer respond) {
  const MemberId member = node.spec.member;
  rollCall_.afterTestWrite(membersOtherThan(member), [this, id = node.spec.id, member, since,
                                                      a = std::move(respond)](bool completed) mutable {
    Result<DutyResult> second = judgeStop(id, since);
    if (second && !completed)
      second.value().stop = StopVerdict::notNow("the cluster does not complete writes");
    if (permitsStop(second) && member == parts_.coordinator.self() && !parts_.consensus.quorumOutside())
      confirmOwnStop(std::move(second.value()), std::move(a));
    else
      a(std::move(second));
  });
}

// The other voters must elect a leader over links that carry nothing now.
void LeaderDuties::confirmOwnStop(DutyResult permission, DutyAnswer respond) {
  std::vector<MemberId> voters = parts_.coordinator.membership()->all(MemberKind::Voter);
  const std::size_t others = voters.size() / 2;
  std::erase_if(voters, [this](MemberId voter) {
    return voter == parts_.coordinator.self() || writeWatch_.fails(voter);
  });
  linkSurvey_.run(voters, others, std::min(2 * probeTimeout_, kProposalLimit / 2),
                  [result = std::move(permission), a = std::move(respond)](bool connected) mutable {
                    if (!connected)
                      result.stop =
                          StopVerdict::notNow("the other voters do not reach each other; check the network");
                    a(std::move(result));
                  });
}

}  // namespace clusterkit
