#include "controller/store_watch.hpp"

#include <algorithm>
#include <utility>

#include "cluster/codec/upgrade.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit {

StoreWatch::StoreWatch(EventLoop& loop, Coordinator& coordinator) : loop_(loop), coordinator_(coordinator) {
  coordinator.addObserver(*this);
}

void StoreWatch::heartbeat(std::uint64_t run) {
  if (run == run_) missed_ = 0;
  if (run == 0)
    serviceHasPassed_ = true;
  else
    lastHeardRun_ = run;
}

void StoreWatch::onState(const ClusterState& state, Events) {
  if (isMigrating(state)) return;
  const StoreRecord* application = state.findStore(coordinator_.self());
  const std::uint64_t run =
      application != nullptr && applicationResponds(state, coordinator_.self()) ? application->run : 0;
  if (run_ != run) missed_ = 0;
  run_ = run;
  if (run != 0 && !std::exchange(looks_, true)) look();
  const NodeRecord* node = state.findNode(coordinator_.self());
  if (node != nullptr && node->unverified && !std::exchange(verifies_, true))
    loop_.post(lifetime_.guard([this] { verify(); }));
}

void StoreWatch::onRole(Role, Term term, MemberId leader) {
  const ClusterState& state = coordinator_.current();
  if (leader && isSafe(state) && coordinator_.storeIsFull()) verifyWithFullDisk(term);
}

// Such a node cannot apply the new leader's announcement, which makes it unverified. The delay lets that
// announcement come first.
void StoreWatch::verifyWithFullDisk(Term term) {
  const auto attempt = [this, term] {
    const ClusterState& state = coordinator_.current();
    const NodeRecord* node = state.findNode(coordinator_.self());
    if (node == nullptr || coordinator_.membership()->term != term || !coordinator_.storeIsFull()) return;
    if (node->spec.boot != coordinator_.boot() || !hasSeenItWork(state, *node))
      return verifyWithFullDisk(term);
    coordinator_.propose(VerifyStore{node->spec.member, node->spec.boot}, {}, loop_.now() + 2 * kStoreTick,
                         lifetime_.guard([this, term](const WriteResult& result) {
                           if (result.fate != WriteResult::Fate::Applied) verifyWithFullDisk(term);
                         }));
  };
  loop_.timerAfter(2 * kStoreTick, lifetime_.guard(attempt));
}

void StoreWatch::look() {
  looks_ = run_ != 0;
  if (!looks_) return;
  if (++missed_ > kStoreTimeoutTicks) {
    // If the report has no effect, it is repeated two ticks later.
    missed_ = kStoreTimeoutTicks - 1;
    coordinator_.propose(ReportStoreFailure{coordinator_.self(), run_, StoreState::Silent}, {},
                         loop_.now() + 2 * kStoreTick, [](const WriteResult&) {});
  }
  loop_.timerAfter(kStoreTick, lifetime_.guard([this] { look(); }));
}

// An application without heartbeats or checks is taken to work while its node does.
bool StoreWatch::hasSeenItWork(const ClusterState& state, const NodeRecord& node) const {
  if (reportsForItself(state.findStore(node.spec.member))) return run_ == 0 || lastHeardRun_ == run_;
  if (serviceHasPassed_ || followed(state).empty()) return true;
  return std::ranges::all_of(findInstances(state, {.service = followed(state), .node = node.spec.id}),
                             [](const ServiceView& instance) { return instance.service->checks.empty(); });
}

void StoreWatch::verify() {
  const ClusterState& state = coordinator_.current();
  const NodeRecord* node = state.findNode(coordinator_.self());
  verifies_ = node != nullptr && node->unverified && node->spec.boot == coordinator_.boot() &&
              state.canServe(node->spec.member);
  if (!verifies_) return;
  if (!hasSeenItWork(state, *node)) return verifyLater();
  coordinator_.propose(VerifyStore{node->spec.member, node->spec.boot}, {}, loop_.now() + 2 * kStoreTick,
                       lifetime_.guard([this](const WriteResult& result) {
                         // A node with a full disk does not see the effect, and must not repeat the command.
                         if (result.fate == WriteResult::Fate::Applied &&
                             coordinator_.current().appliedIndex < result.outcome.index)
                           verifies_ = false;
                         else
                           verifyLater();
                       }));
}

void StoreWatch::verifyLater() {
  constexpr Duration kVerifyInterval = std::chrono::milliseconds(100);
  loop_.timerAfter(kVerifyInterval, lifetime_.guard([this] { verify(); }));
}

}  // namespace clusterkit
