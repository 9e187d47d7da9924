#include "moves/copy_agent.hpp"

#include <algorithm>
#include <utility>

#include "cluster/model/primary_lease.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// Leases and backoffs end without any notification, so the agent looks this often while the node has a hook.
constexpr Duration kAgentTick = 250ms;
constexpr Duration kAgentProposalTimeout = 5s, kAgentRetry = 200ms;
// The copies that finish within this time share a log entry, unless the agent was idle.
constexpr Duration kReportPause = 20ms;
constexpr Duration kSignOffTimeout = 1s, kSignOffPoll = 5ms;

bool knowsThisRun(const ClusterState& state, NodeRun self) {
  const NodeRecord* node = state.findNode(self.member);
  return node != nullptr && self.of(node->spec);
}

// A node that restarts first sees its last snapshot, which may be from before the upgrade was finished.
bool needsNoAdmission(const ClusterState& state, NodeRun self) {
  return state.exists() && !recordsHooks(state) &&
         (isSafe(state) || !state.rebalancePolicy || knowsThisRun(state, self));
}

// The followed service may be registered later, and the node gets no copies until then.
std::string whyUnreachable(const ClusterState& state, const NodeRecord& node, const std::string& service) {
  if (followed(state) == service || !serviceAddressOf(node, service).empty()) return {};
  std::string others;
  for (const auto& [name, address] : addressOf(node).services) others += (others.empty() ? "" : ", ") + name;
  return missingAddress(node.spec.id, service) + (others.empty() ? "" : "; the node has " + others);
}

}  // namespace

CopyAgent::CopyAgent(Parts parts)
    : parts_(std::move(parts)),
      roster_(parts_.self),
      ledger_(parts_.self),
      wake_(parts_.loop, [this] { work(); }) {
  parts_.coordinator.addObserver(*this);
  ledger_.onState(parts_.coordinator.current(), {});
  wake();
}

void CopyAgent::onState(const ClusterState& state, Events events) {
  ledger_.onState(state, events);
  if (std::exchange(topologyIndex_, state.topologyIndex) != state.topologyIndex ||
      std::exchange(recordsHooks_, recordsHooks(state)) != recordsHooks(state))
    wake();
}

std::optional<std::vector<HookRun>> CopyAgent::updateRoster() {
  const ClusterState& state = parts_.coordinator.current();
  const NodeRecord* node = state.findNode(parts_.self.member);
  std::vector<HookRun> runs = parts_.runs();
  std::erase_if(runs, [this](const HookRun& run) { return signedOff_.contains(run.hook); });
  const bool isKnown = knowsThisRun(state, parts_.self);
  if (isKnown) roster_.update(state, runs, parts_.programLease(), parts_.loop.now());
  const auto callbacks = std::ranges::find(runs, parts_.embeddedHook, &HookRun::hook);
  // A hook that runs while the cluster begins to record hooks continues to serve.
  const bool isExempt = needsNoAdmission(state, parts_.self) || (isKnown && roster_.isExempt());
  const bool keepsServing =
      (isKnown && mayCallbacksServe_) || (isExempt && parts_.embeddedHook == kCallbacks);
  mayCallbacksServe_ =
      callbacks != runs.end() &&
      (keepsServing || (isKnown && roster_.admittedAt(runNumber(state, callbacks->hook, callbacks->run))));
  if (!runs.empty() || (node != nullptr && !node->dataHooks.empty()))
    wake_.startNoLaterThan(parts_.loop.now() + kAgentTick);
  return isKnown ? std::optional(std::move(runs)) : std::nullopt;
}

void CopyAgent::work() {
  if (isStopped_) return;
  const auto runs = updateRoster();
  if (!runs) return;
  if (isReady(rosterLane_))
    if (auto command = roster_.takeCommand()) propose(rosterLane_, *std::move(command));
  if (roster_.isCurrent() && isReady(ledgerLane_))
    if (auto report = ledger_.next(parts_.coordinator.current(), *runs, parts_.loop.now()))
      propose(ledgerLane_, *std::move(report));
  for (const Lane* lane : {&rosterLane_, &ledgerLane_})
    if (lane->notBefore > parts_.loop.now()) wake_.startNoLaterThan(lane->notBefore);
}

void CopyAgent::propose(Lane& lane, CommandBody command) {
  lane.isBusy = true;
  auto done = [this, &lane](const WriteResult& result) {
    const bool isApplied = result.fate == WriteResult::Fate::Applied && result.outcome.applied();
    if (!isApplied)
      parts_.log.debug("copies_not_reported", {{"reason", result.outcome.message + result.text}});
    // A node with a full disk does not see the effect of its command.
    const bool isSeen = isApplied && parts_.coordinator.current().appliedIndex >= result.outcome.index;
    lane = {.notBefore = parts_.loop.now() + (isSeen ? kReportPause : kAgentRetry)};
    wake();
  };
  parts_.coordinator.propose(std::move(command), {}, parts_.loop.now() + kAgentProposalTimeout,
                             lifetime_.guard(done));
}

ProgramGrant CopyAgent::grantFor(const std::string& hook, const std::string& run) {
  const ClusterState& state = parts_.coordinator.current();
  wake();
  if (needsNoAdmission(state, parts_.self)) return {};
  const auto index = updateRoster() ? roster_.admittedAt(runNumber(state, hook, run)) : std::nullopt;
  if (!index) return {.isRequired = true};  // rule StartIsRecordedFirst
  return {.isRequired = true,
          .isAdmitted = true,
          .index = *index,
          .lease = fencesPrimaries(state) ? parts_.programLease() : Duration()};
}

std::optional<std::string> CopyAgent::whyNoCallbacks(const std::string& service) const {
  const ClusterState& state = parts_.coordinator.current();
  if (!knowsThisRun(state, parts_.self) || !state.rebalancePolicy) return std::nullopt;
  if (recordsHooks(state)) return whyUnreachable(state, *state.findNode(parts_.self.member), service);
  if (isSafe(state))
    return "merge and drop callbacks do not work with handoff = safe: run clusterkit rebalance settings "
           "handoff=immediate, or use ShardedStore";
  return "merge and drop callbacks need a finished upgrade: upgrade all nodes, and run clusterkit upgrade "
         "finish";
}

void CopyAgent::signOff(const std::string& hook, Task done) {
  roster_.noteCleanStop(hook);
  rosterLane_.notBefore = {};
  work();
  awaitSignOff(hook, parts_.loop.now() + kSignOffTimeout, std::move(done));
}

void CopyAgent::signOffWithNode(std::set<std::string> hooks) {
  signedOff_ = std::move(hooks);
  for (const std::string& hook : signedOff_) roster_.noteCleanStop(hook);
  rosterLane_.notBefore = {};
  work();
}

void CopyAgent::awaitSignOff(const std::string& hook, MonotonicTime deadline, Task done) {
  const NodeRecord* node = parts_.coordinator.current().findNode(parts_.self.member);
  const auto runs = [&hook](const HookRecord& record) { return record.name == hook && !record.runs.empty(); };
  if (node == nullptr || std::ranges::none_of(node->dataHooks, runs) || isStopped_ ||
      !parts_.coordinator.membership()->leader || parts_.loop.now() >= deadline)
    return done();
  parts_.loop.timerAfter(kSignOffPoll,
                         lifetime_.guard([this, hook, deadline, then = std::move(done)]() mutable {
                           awaitSignOff(hook, deadline, std::move(then));
                         }));
}

}  // namespace clusterkit
