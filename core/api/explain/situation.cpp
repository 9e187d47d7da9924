#include "api/explain/situation.hpp"

#include <utility>

#include "controller/planning/plan_cache.hpp"

namespace clusterkit::http {
namespace {

// A leader that is heard this often has had the time to suspect a silent node.
constexpr std::chrono::seconds kMaxLeaderSilence{2};

bool hasWorkingLeader(const Cluster& cluster) {
  return cluster.reader.membership()->leader && !cluster.local.isStalled() &&
         cluster.local.contactAge() <= kMaxLeaderSilence;
}

explain::Situation situationOf(const Cluster& cluster, const CheckRound* round) {
  const NodeView node = cluster.local.node();
  explain::Situation situation{*cluster.reader.state(), *cluster.reader.membership(), node.news,
                               node.wallTime - node.clockAhead};
  requireCluster(situation.state);
  if (PlanCache* cache = cluster.plans)
    situation.plans = [cache](const PlanInput& input) { return cache->get(input); };
  if (round == nullptr) return situation;
  for (const diagnosis::NodeResponse& asked : round->cluster.nodes)
    if (const NodeRecord* other = situation.state.findNode(asked.id);
        other != nullptr && asked.id != node.id && !asked.silence.empty())
      situation.silent.insert(other->spec.member);
  return situation;
}

}  // namespace

// A leader's verdict is preferred, because a node may be up although this one cannot reach its HTTP port.
void answerInSituation(const Cluster& cluster, Inquiries& inquiries, Responder& responder,
                       SituationWork work) {
  requireCluster(*cluster.reader.state());
  const auto begin = [&cluster, &inquiries, work = std::move(work)](
                         Responder& to, const std::shared_ptr<const CheckRound>& round) {
    inquiries.answer(to, [&cluster, work, round](const AbortSwitch& abort) {
      return work(situationOf(cluster, round.get()), abort);
    });
  };
  if (hasWorkingLeader(cluster))
    begin(responder, nullptr);
  else
    inquiries.afterRound(responder, begin);
}

std::function<bool()> prepareDryRun(const Cluster& cluster, explain::Situation& situation,
                                    const AbortSwitch& abort) {
  if (const PlanCache* cache = cluster.plans)
    situation.plans = [cache](const PlanInput& input) { return cache->getWithoutKeeping(input); };
  return [&abort, deadline = clusterDeadline()] {
    if (abort.aborted()) throw RequestError(ErrorCode::unavailable, "this node is stopping", Applied::no);
    return std::chrono::steady_clock::now() < deadline;
  };
}

}  // namespace clusterkit::http
