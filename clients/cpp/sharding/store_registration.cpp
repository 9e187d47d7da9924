#include "clients/cpp/sharding/store_registration.hpp"

#include <utility>

#include "base/text.hpp"

namespace clusterkit {
namespace {

bool hasFailed(const StoreStatus* store) {
  return store != nullptr && (store->state == StoreState::Silent || store->state == StoreState::Failing);
}

bool isKnown(const StoreStatus* store) {
  return hasFailed(store) || (store != nullptr && store->state == StoreState::Running);
}

// oneLine() may expand one byte to four.
std::string asProblem(const std::string& text) {
  return oneLine(text.substr(0, kMaxApplicationProblemBytes / 4));
}

}  // namespace

StoreRegistration::StoreRegistration(const Parts& parts, MemberId self, std::uint64_t run,
                                     std::function<void(bool)> onServing)
    : loop_(parts.loop),
      ports_(parts.ports),
      map_(parts.map),
      marks_(parts.marks),
      data_(parts.data),
      self_(self),
      run_(run),
      onServing_(std::move(onServing)) {}

void StoreRegistration::start(StoreClaim claim, Started started) {
  exit_.reset();
  // The caller has timed out before, and is trying again.
  if (servesIn_) return started(std::nullopt);
  if (!wasAccepted_) claim_ = claim;
  started_ = std::move(started);
  refusedIn_.reset();
  attempt();
}

void StoreRegistration::stop(StoreExit exit) {
  exit_ = exit;
  isCloseRefused_ = false;
  if (!isRunning()) return;
  if (exit == StoreExit::Stop) return reportFailure("it was stopped");
  ports_.report(
      ReportStoreFailure{self_, run_, StoreState::Running, "it was closed"},
      lifetime_.guard([this](bool accepted) { isCloseRefused_ = !accepted && exit_ == StoreExit::Close; }));
}

bool StoreRegistration::isRunning() const {
  return own() != nullptr && own()->state == StoreState::Running && own()->run == run_;
}

bool StoreRegistration::isForgottenIn(const OwnershipMap& map) const {
  if (!servesIn_) return false;
  // A restore or a recovery changes the cluster's ID. Its owners may then be older than this store's data,
  // and the store would drop what the cluster gives to others (rule ReportAgainWhenForgotten).
  const bool isOtherCluster = map.cluster != *servesIn_;
  return isOtherCluster || !isKnown(map.storeOf(self_));
}

void StoreRegistration::stopServing() {
  servesIn_.reset();
  mustReportStart_ = true;
  onServing_(false);
}

bool StoreRegistration::isRefused() const {
  return own() != nullptr && own()->state == StoreState::Foreign && own()->run == run_;
}

void StoreRegistration::offer() { attempt(); }

void StoreRegistration::onMap() {
  if (!std::exchange(failed_, hasFailed(own())) && failed_) backoff_.failed(loop_.now());
  // The cluster forgets the runs when the handoff mode changes.
  const bool lacksRun = servesIn_ && own() != nullptr && own()->run == 0;
  const bool staysRefused = refusedIn_ == map_.cluster && isRefused();
  if (lacksRun || (mustReportStart_ && !staysRefused)) attempt();
}

void StoreRegistration::tick() {
  ports_.heartbeat(run_);
  if (exit_ == StoreExit::Stop) stop(StoreExit::Stop);
  if (exit_ || !servesIn_ || isAttempting_) return;
  if (marks_.areReadableAgain()) {
    stopServing();
    return attempt();
  }
  if (hasFailed(own())) {
    if (backoff_.isOver(loop_.now()) && canWrite()) attempt();
    return;
  }
  const WatchedData::Verdict verdict = data_.evaluateFaults();
  if (verdict == WatchedData::Verdict::Broken || (verdict == WatchedData::Verdict::Doubtful && !canWrite()))
    reportFailure(data_.lastProblem());
}

bool StoreRegistration::canWrite() try {
  marks_.renewOne();
  return true;
} catch (const std::exception&) {
  return false;  // The error is already logged.
}

void StoreRegistration::reportFailure(const std::string& problem) {
  if (std::exchange(isReportingFailure_, true)) return;
  ports_.report(ReportStoreFailure{self_, run_, StoreState::Failing, asProblem(problem)},
                lifetime_.guard([this](bool) { isReportingFailure_ = false; }));
}

// --- Reporting a start ---

void StoreRegistration::attempt() {
  mustReportStart_ = true;
  if (exit_ || std::exchange(isAttempting_, true)) return;
  ports_.refresh(lifetime_.guard([this](bool known) {
    // A joining node has the state before it appears in it, and marks need the node's id.
    known && !map_.idOf(self_).empty() ? reportStart() : attemptLater();
  }));
}

void StoreRegistration::attemptLater() {
  loop_.timerAfter(kStoreRetry, lifetime_.guard([this] {
    isAttempting_ = false;
    attempt();
  }));
}

void StoreRegistration::reportStart() {
  // An attempt whose response was lost must not count twice, or all copies would begin again.
  const bool knowsThisRun = own() != nullptr && own()->run == run_;
  const bool isDecided = sentAfter_ && knowsThisRun && (isRefused() || own()->start != *sentAfter_);
  if (isDecided) return onStartDecided();
  const std::optional<StoredData> data = claimFromMarks();
  if (!data) return attemptLater();
  sentAfter_ = own() != nullptr ? own()->start : LogIndex();
  sentIn_ = map_.cluster;
  StartStore start{self_, *data, run_, map_.cluster, sentAfter_->value, marks_.list()};
  ports_.report(std::move(start), lifetime_.guard([this](bool accepted) {
    (accepted && sentAfter_) ? onStartDecided() : attemptLater();
  }));
}

// Decides whether the store says that it has every write that it ever took (rule CompleteOnlyWithAllWrites).
// Returns nothing if the application throws. The error is already logged.
std::optional<StoredData> StoreRegistration::claimFromMarks() try {
  marks_.readAll();
  // A wipe deletes the marks with the data. Those that a copy has brought since then name other authors.
  if (claim_ == StoreClaim::CompleteUnlessWiped)
    claim_ = marks_.hasOwn() ? StoreClaim::Complete : StoreClaim::Incomplete;
  if (claim_ == StoreClaim::Complete) return StoredData::Complete;
  // Once this start is accepted, later ones claim to be complete. The marks must not vouch for old data then.
  marks_.markAllPartial();  // rule MarkPartialWhenIncomplete
  return StoredData::Incomplete;
} catch (const std::exception&) {
  return std::nullopt;
}

void StoreRegistration::onStartDecided() {
  sentAfter_.reset();
  if (isRefused()) return refuse(own()->problem);
  if (map_.cluster != sentIn_ || !isKnown(own()))
    return attemptLater();  // The cluster has forgotten the store again.
  mustReportStart_ = isAttempting_ = false;
  wasAccepted_ = true;
  // The cluster now knows what the store lacks, so a repeated start of this run has nothing more to admit.
  claim_ = StoreClaim::Complete;
  data_.forgetFaults();
  if (const Started started = std::exchange(started_, nullptr)) started(std::nullopt);
  if (!std::exchange(servesIn_, map_.cluster)) onServing_(true);
  onMap();
}

void StoreRegistration::refuse(const std::string& reason) {
  isAttempting_ = false;
  refusedIn_ = map_.cluster;
  ports_.log().error("store_refused", {{"reason", reason}});
  if (started_) started_(reason);
}

}  // namespace clusterkit
