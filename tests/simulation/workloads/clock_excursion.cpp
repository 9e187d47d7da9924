#include "simulation/workloads/clock_excursion.hpp"

#include <algorithm>

#include "cluster/replication/clock_steps.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kYear = 365 * 24h;
constexpr Duration kDateSlack = ClockSteps::kMinStep;  // the cluster does not correct a smaller error
constexpr const char* kOldToken = "old";               // from before the excursion, for half a year

}  // namespace

ClockExcursion::ClockExcursion(Cluster& cluster)
    : cluster_(cluster), dice_(cluster.plan().seed ^ 0x636c6f636bu) {
  const Plan& plan = cluster.plan();
  if (!plan.duties || std::ranges::count(plan.faults, Fault::JumpClock) > 0 || !dice_.oneIn(3)) return;
  error_ = dice_.between(Duration(1h), kYear);
  if (dice_.oneIn(4)) error_ = -error_;
}

void ClockExcursion::begin() {
  SimNode* const leader = cluster_.leader();
  if (leader == nullptr) error_ = {};
  if (error_ == Duration{}) return;
  begunAt_ = leader->loop().wall();
  trueZero_ = begunAt_ - cluster_.scheduler().now().time_since_epoch();
  createToken(*leader, kOldToken, kYear / 2);
  const Duration start = dice_.between(Duration(1ms), cluster_.plan().safety / 2);
  cluster_.scheduler().after(start, [this] { setShift(stopped_ ? Duration{} : error_); });
  cluster_.scheduler().after(start + dice_.between(Duration(200ms), Duration(6s)), [this] { setShift({}); });
  turn();
}

void ClockExcursion::stop() {
  stopped_ = true;
  setShift({});
}

void ClockExcursion::setShift(Duration shift) {
  cluster_.shiftAllClocks(shift - shift_);
  shift_ = shift;
}

void ClockExcursion::turn() {
  if (recovered_) return;
  cluster_.scheduler().after(dice_.between(Duration(1ms), Duration(400ms)), [this] { turn(); });
  const std::vector<SimNode*> nodes = cluster_.running();
  for (const SimNode* node : nodes) watchExpiredTokens(node->coordinator().current());
  if (stopped_ || nodes.empty()) return;
  const std::string name = "token-" + text(lifetimes_.size());
  const Duration lifetime = dice_.between(Duration(100ms), dice_.oneIn(2) ? Duration(2s) : Duration(10min));
  createToken(*dice_.pick(nodes), name, lifetime);
}

void ClockExcursion::createToken(SimNode& node, const std::string& name, Duration lifetime) {
  if (!node.coordinator().current().exists()) return;
  lifetimes_[name] = lifetime;
  const CreateToken command{
      name, std::string(kSecretHashBytes, 'x'), {{AccessArea::Nodes, AccessRight::Read}}, lifetime};
  node.coordinator().propose(command, {}, cluster_.scheduler().now() + 2s, [](const WriteResult&) {});
}

// Only tokens dated by the wrong clocks are checked. Others merely seem expired while the clocks are ahead.
void ClockExcursion::watchExpiredTokens(const ClusterState& state) {
  if (state.appliedIndex <= watched_) return;
  watched_ = state.appliedIndex;
  for (const auto& entry : state.tokens) {
    const AccessToken& token = entry.value;
    if (token.expired(state.lastStamp) && token.createdAt > trueTime() + kDateSlack)
      expired_.insert(entry.key);
    if (expired_.contains(entry.key) && !token.expired(state.lastStamp + kDateSlack))
      cluster_.verdict().broken("TokensExpireInTime", entry.key + " had expired, and is valid again");
  }
}

void ClockExcursion::awaitRecovery() {
  if (error_ == Duration{} || !cluster_.verdict().holds()) return;
  const auto isRight = [this] {
    SimNode* const leader = cluster_.leader();
    return leader != nullptr && leader->coordinator().current().leader &&
           leader->coordinator().current().leader->term == leader->term() &&
           leader->coordinator().current().lastStamp < trueTime() + kDateSlack;
  };
  if (cluster_.runUntil(isRight, 30s)) {
    watchExpiredTokens(cluster_.leader()->coordinator().current());
    judgeTokens(cluster_.leader()->coordinator().current());
  } else {
    cluster_.verdict().broken("ClocksRecover",
                              "timestamps are still in the future after 30 s of right clocks");
  }
  recovered_ = true;
}

void ClockExcursion::judgeTokens(const ClusterState& state) {
  for (const auto& entry : state.tokens)
    if (entry.value.expiresAt > trueTime() + lifetimes_.at(entry.key) + kDateSlack)
      cluster_.verdict().broken("TokensExpireInTime", entry.key + " outlasts its lifetime");
  const AccessToken* old = state.tokens.find(kOldToken);
  if (error_ > Duration{} && old != nullptr && old->expiresAt < begunAt_ + kYear / 2 - kDateSlack)
    cluster_.verdict().broken("TokensExpireInTime", "a token from before the excursion has lost time");
}

}  // namespace clusterkit::sim
