#include "clients/cpp/sharding/store_registration.hpp"

#include <utility>

#include "base/cluster_generation.hpp"
#include "base/text.hpp"

namespace clusterkit {
namespace {

bool hasFailed(const StoreStanding* store) {
  return store != nullptr && (store->state == StoreState::Silent || store->state == StoreState::Failing);
}

bool isKnown(const StoreStanding* store) {
  return hasFailed(store) || (store != nullptr && store->state == StoreState::Running);
}

// oneLine() may expand one byte to four.
std::string asProblem(const std::string& text) {
  return oneLine(text.substr(0, kMaxApplicationProblemBytes / 4));
}

}  // namespace

StoreRegistration::StoreRegistration(const Parts& parts, MemberId self, std::uint64_t run,
                                     std::function<void(bool)> serves)
    : loop_(parts.loop),
      ports_(parts.ports),
      map_(parts.map),
      marks_(parts.marks),
      data_(parts.data),
      self_(self),
      run_(run),
      serves_(std::move(serves)) {}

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
  return servesIn_ && (map.cluster != *servesIn_ || (map.tracksStores && !isKnown(map.storeOf(self_))));
}

void StoreRegistration::stopServing() {
  servesIn_.reset();
  wanted_ = true;
  serves_(false);
}

bool StoreRegistration::isRefused() const {
  return own() != nullptr && own()->state == StoreState::Foreign && own()->run == run_;
}

void StoreRegistration::offer() {
  if (map_.tracksStores) attempt();
}

void StoreRegistration::onMap() {
  if (!std::exchange(failed_, hasFailed(own())) && failed_) backoff_.failed(loop_.now());
  // A run of 0 means that the store started below feature level 2.
  const bool lacksRun = servesIn_ && own() != nullptr && own()->run == 0;
  const bool staysRefused = refusedIn_ == map_.cluster && (!map_.tracksStores || isRefused());
  if (lacksRun || (wanted_ && !staysRefused)) attempt();
}

void StoreRegistration::tick() {
  ports_.heartbeat(run_);
  if (exit_ == StoreExit::Stop) stop(StoreExit::Stop);
  if (exit_ || !servesIn_ || busy_) return;
  if (marks_.seesAgain()) {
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
  if (!map_.tracksStores || std::exchange(reporting_, true)) return;
  ports_.report(ReportStoreFailure{self_, run_, StoreState::Failing, asProblem(problem)},
                lifetime_.guard([this](bool) { reporting_ = false; }));
}

// --- Reporting a start ---

void StoreRegistration::attempt() {
  wanted_ = true;
  if (exit_ || std::exchange(busy_, true)) return;
  ports_.refresh(lifetime_.guard([this](bool known) {
    // A joining node has the state before it appears in it, and marks need the node's id.
    known && !map_.idOf(self_).empty() ? announce() : attemptLater();
  }));
}

void StoreRegistration::attemptLater() {
  loop_.timerAfter(kStoreRetry, lifetime_.guard([this] {
    busy_ = false;
    attempt();
  }));
}

void StoreRegistration::announce() {
  // An attempt whose response was lost must not count twice, or all copies would begin again.
  if (sentAfter_ && own() != nullptr && own()->run == run_ && (isRefused() || own()->start != *sentAfter_))
    return answered();
  std::optional<StartStore> start = describe();
  if (!start) return attemptLater();
  if (const auto refusal = untrackedRefusal()) return refuse(*refusal);
  sentAfter_ = own() != nullptr ? own()->start : LogIndex();
  sentIn_ = map_.cluster;
  if (map_.tracksStores) start = {self_, start->data, run_, map_.cluster, sentAfter_->value, marks_.list()};
  ports_.report(*std::move(start), lifetime_.guard([this](bool accepted) {
    (accepted && sentAfter_) ? answered() : attemptLater();
  }));
}

// Returns nothing if the application throws. The error is already logged.
std::optional<StartStore> StoreRegistration::describe() try {
  marks_.readAll();
  if (claim_ == StoreClaim::CompleteUnlessWiped)
    claim_ = marks_.hasOwn() ? StoreClaim::Complete : StoreClaim::Incomplete;
  if (claim_ == StoreClaim::Complete) return StartStore{self_, StoredData::Complete};
  marks_.markAllPartial();  // rule MarkPartialWhenIncomplete
  return StartStore{self_, StoredData::Incomplete};
} catch (const std::exception&) {
  return std::nullopt;
}

// Below feature level 2 the cluster does not look at marks.
std::optional<std::string> StoreRegistration::untrackedRefusal() const {
  for (std::uint32_t p = 0; !map_.tracksStores && p < map_.partitions.size(); ++p) {
    const PartitionMark* mark = marks_.find(PartitionId(p));
    if (mark == nullptr || !mark->hasData() || sameCluster(mark->cluster, map_.cluster)) continue;
    return "the store has the data of another cluster (" + hex64(mark->cluster.value) +
           "): if this cluster is to continue with that data, upgrade it, start the store again and run " +
           "'clusterkit adopt'; otherwise move the store's data aside";
  }
  return std::nullopt;
}

void StoreRegistration::answered() {
  sentAfter_.reset();
  if (isRefused()) return refuse(own()->problem);
  if (map_.cluster != sentIn_ || (map_.tracksStores && !isKnown(own())))
    return attemptLater();  // The cluster has forgotten the store again.
  wanted_ = busy_ = false;
  wasAccepted_ = true;
  claim_ = StoreClaim::Complete;
  data_.forgive();
  if (const Started started = std::exchange(started_, nullptr)) started(std::nullopt);
  if (!std::exchange(servesIn_, map_.cluster)) serves_(true);
  onMap();
}

void StoreRegistration::refuse(const std::string& reason) {
  busy_ = false;
  refusedIn_ = map_.cluster;
  ports_.log().error("store_refused", {{"reason", reason}});
  if (started_) started_(reason);
}

}  // namespace clusterkit
