#include "moves/hook_roster.hpp"

#include <algorithm>
#include <utility>

#include "cluster/model/copy_waits.hpp"
#include "cluster/model/upgraded_cluster.hpp"

namespace clusterkit {
namespace {

bool hasRecord(const NodeRecord& node, const std::string& hook) {
  return std::ranges::count(node.dataHooks, hook, &HookRecord::name) > 0;
}

// With `handoff = acknowledged`, a sink or an embedded hook sends its own reports, which may come long after
// it has returned. A program's progress is such a report.
bool sendsOwnReports(const ClusterState& state, const NodeRecord& node, std::span<const HookRun> runs) {
  const auto isProgram = [](const std::string& hook) { return programOfHook(hook).has_value(); };
  return state.rebalancePolicy->handoff == HandoffMode::Acknowledged &&
         std::ranges::none_of(runs, isProgram, &HookRun::hook) &&
         std::ranges::none_of(node.dataHooks, isProgram, &HookRecord::name);
}

// A hook that is down keeps what its record says.
bool hasCallbacks(const NodeRecord& node, std::span<const HookRun> runs, const std::string& hook) {
  const auto record = std::ranges::find(node.dataHooks, hook, &HookRecord::name);
  if (std::ranges::count(runs, hook, &HookRun::hook) == 0) return record->hasCallbacks;
  return std::ranges::any_of(runs, [&](const HookRun& run) { return run.hook == hook && run.results; });
}

}  // namespace

// A sink's run is that of its node. If the application announces its own starts, the node's restart is none.
HookRoster::Hooks HookRoster::aliveHooks(const ClusterState& state, const NodeRecord& node,
                                         std::span<const HookRun> runs, MonotonicTime now) {
  Hooks hooks;
  const auto before = std::exchange(alive_, {});
  for (const HookRun& run : runs) {
    const std::uint64_t number = runNumber(state, run.hook, run.run);
    const auto found = before.find(number);
    Known known = found != before.end() ? found->second : Known{now};
    const bool isSink = !programOfHook(run.hook) && run.hook != kCallbacks;
    const bool survivesNode = isSink && announcesStarts(state, node) && hasRecord(node, run.hook);
    const bool isRecorded = recorded_.contains(number);
    known.isAdopted = !isRecorded && (known.isAdopted || survivesNode || isExempt_) && run.results == nullptr;
    known.admittedAt = !isRecorded ? LogIndex() : known.admittedAt ? known.admittedAt : node.hooksVersion;
    if (isRecorded) seen_.insert(number);
    alive_.emplace(number, known);
    hooks[run.hook].insert(number);
    stoppedCleanly_.erase(run.hook);
  }
  return hooks;
}

// A sink that the configuration no longer has is forgotten. A program that is down is not, because it may
// have data, unless it is a tool or has signed off before the cluster came to rely on it. An upgraded
// cluster takes every program for a tool until then.
void HookRoster::addAbsentHooks(const ClusterState& state, const NodeRecord& node, bool awaitsPrograms,
                                Hooks& wanted) {
  for (const HookRecord& hook : node.dataHooks) {
    const bool isProgram = programOfHook(hook.name).has_value();
    const bool hasSignedOff = stoppedCleanly_.contains(hook.name);
    for (const std::uint64_t run : hook.runs)
      if (isProgram && awaitsPrograms && !seen_.contains(run)) wanted[hook.name].insert(run);
    const bool mayHaveData = state.tracksCopies || !(hasSignedOff || wasUpgraded(state));
    if (hook.counts && (isProgram || hasSignedOff) && mayHaveData) wanted.try_emplace(hook.name);
  }
}

// rule NewNameReplaces: a program that appears while all others are down is the same application under a new
// name. One that was killed a moment ago still counts as alive, so the newcomer waits until that is known.
void HookRoster::holdBackNewPrograms(const NodeRecord& node, std::span<const HookRun> runs,
                                     Hooks& wanted) const {
  for (const auto& [name, numbers] : Hooks(wanted)) {
    if (hasRecord(node, name)) continue;
    const MonotonicTime since = alive_.at(*numbers.begin()).firstSeenAt;
    const auto mayRun = [&](const HookRecord& hook) {
      return hook.counts && wanted.contains(hook.name) && !wanted.at(hook.name).empty();
    };
    const auto runsForCertain = [&](const HookRun& run) {
      return run.seenAt >= since && std::ranges::any_of(node.dataHooks, [&](const HookRecord& hook) {
               return hook.counts && hook.name == run.hook;
             });
    };
    if (std::ranges::any_of(runs, runsForCertain)) continue;
    if (std::ranges::any_of(node.dataHooks, mayRun))
      wanted.erase(name);
    else
      std::erase_if(wanted, [](const auto& hook) { return hook.second.empty(); });
  }
}

void HookRoster::update(const ClusterState& state, std::span<const HookRun> runs, Duration lease,
                        MonotonicTime now) {
  const NodeRecord& node = *state.findNode(self_.member);
  if (!startedAt_) startedAt_ = now;
  if (std::exchange(version_, node.hooksVersion) != node.hooksVersion) withdrawn_.clear();
  Hooks recorded;
  recorded_.clear();
  for (const HookRecord& hook : node.dataHooks) {
    recorded[hook.name].insert(hook.runs.begin(), hook.runs.end());
    recorded_.insert(hook.runs.begin(), hook.runs.end());
  }
  std::erase_if(seen_, [this](std::uint64_t run) { return !recorded_.contains(run); });
  isExempt_ = !recordsHooks(state) || sendsOwnReports(state, node, runs);
  Hooks wanted = aliveHooks(state, node, runs, now);
  isCurrent_ = std::ranges::equal(recorded_, alive_, {}, {}, [](const auto& run) { return run.first; });
  addAbsentHooks(state, node, now - *startedAt_ < lease, wanted);
  holdBackNewPrograms(node, runs, wanted);
  if (isExempt_) wanted.clear();
  due_.reset();
  // A command whose outcome is unknown is made void by applying another one.
  if (!recordsHooks(state) || (wanted == recorded && withdrawn_.empty())) return;
  due_ = SetDataHooks{self_.member, self_.boot, version_, {}};
  for (const auto& [name, numbers] : wanted)
    due_->hooks.push_back({name, {numbers.begin(), numbers.end()}, false, hasCallbacks(node, runs, name)});
  for (const auto& [number, known] : alive_)
    if (known.isAdopted) due_->adopted.push_back(number);
}

std::optional<SetDataHooks> HookRoster::takeCommand() {
  if (!due_) return std::nullopt;
  std::set<std::uint64_t> omitted = recorded_;
  for (const HookRecord& hook : due_->hooks)
    for (const std::uint64_t run : hook.runs) omitted.erase(run);
  withdrawn_.merge(omitted);
  return std::exchange(due_, std::nullopt);
}

std::optional<LogIndex> HookRoster::admittedAt(std::uint64_t run) const {
  const auto known = alive_.find(run);
  if (known == alive_.end() || !recorded_.contains(run) || withdrawn_.contains(run)) return std::nullopt;
  return known->second.admittedAt;
}

}  // namespace clusterkit
