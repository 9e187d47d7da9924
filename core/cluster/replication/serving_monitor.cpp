#include "cluster/replication/serving_monitor.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "cluster/serving/stall_causes.hpp"

namespace clusterkit {
namespace {

constexpr Duration kSampleInterval = std::chrono::milliseconds(200);
constexpr Duration kSampleSlack = std::chrono::milliseconds(100);
constexpr Duration kMaxTimeWithoutRead = std::chrono::seconds(5);
// The followers learn what the leader waits for before their own writes count as stalled.
constexpr Duration kReportCommitWaitAfter = std::chrono::seconds(1);
constexpr Duration kCheckLinksAfter = std::chrono::milliseconds(400);
constexpr const char* kDiskProbeName = "core.disk_probe";

// Returns the members that the leader waits for. With a single voter, a learner may have to store each write
// too.
std::vector<MemberId> awaitedMembers(const ConsensusStatus& status) {
  std::vector<MemberId> awaited;
  for (const MemberProgress& peer : status.progress) {
    if (peer.member == status.leader || (peer.kind != MemberKind::Voter && status.voterCount != 1)) continue;
    const bool lags = status.lastIndex > status.commitIndex && peer.matchIndex <= status.commitIndex;
    if (lags || !peer.active) awaited.push_back(peer.member);
  }
  return awaited;
}

// A node that learns this about itself runs and hears the leader, so the leader's links may be at fault.
bool isSuspect(const ClusterState& state, MemberId member) {
  const NodeRecord* node = state.findNode(member);
  return node != nullptr && node->status == NodeStatus::Suspect;
}

}  // namespace

CommandBody writeProbe(std::size_t bytes) {
  return DeleteValue{std::string(bytes, '-'), std::numeric_limits<std::uint64_t>::max()};
}

ServingMonitor::ServingMonitor(EventLoop& loop, Log& log, Coordinator& coordinator, StorePort& store,
                               const TransportPort& transport, const ReadPath& reads)
    : loop_(loop),
      log_(log),
      coordinator_(coordinator),
      store_(store),
      transport_(transport),
      reads_(reads),
      links_(loop, log, coordinator, transport),
      published_(std::make_unique<const ServingStatus>()),
      timer_(loop, [this] {
        assessLater();
        assess();
      }) {}

void ServingMonitor::start() {
  if (detector_) return;
  detector_.emplace(loop_.now());
  assess();
  assessLater();
}

void ServingMonitor::stop() {
  timer_.cancel();
  links_.stop();
  detector_.reset();
  validUntil_ = MonotonicTime::max();
}

void ServingMonitor::roleChanged() {
  conditions_.commitWait.reset();
  links_.reset();
  assess();
}

bool ServingMonitor::loopIsOverdue() const { return loop_.coarseNow() > validUntil_.load(); }

ServingStatus ServingMonitor::status() const {
  ServingStatus status = *published_.read();
  if (!status.isStalled() && loopIsOverdue())
    status.stall = Stall{.writes = true, .reads = true, .waits = {Wait{WaitCause::NodeLoop}}};
  return status;
}

bool ServingMonitor::isStalled() const { return stalled_ || loopIsOverdue(); }

void ServingMonitor::assessLater() { timer_.startAfter(kSampleInterval, kSampleSlack); }

void ServingMonitor::assess() {
  if (!detector_) return;
  const Result<ConsensusStatus> result = coordinator_.consensus().status();
  const ConsensusStatus* consensus = result ? &result.value() : nullptr;
  const RequestSample requests = sample(consensus);
  const StallVerdict verdict = detector_->observe(requests);
  const DiskWatch::Verdict disk = disk_.observe(requests.now, store_.lastSubmitted(), store_.lastDurable());

  commitWait_.reset();
  if (consensus != nullptr && verdict.commitsWait >= kReportCommitWaitAfter)
    commitWait_ = CommitWait{
        consensus->commitIndex, verdict.commitsWait >= StallDetector::kStallAfter,
        coordinator_.consensus().quorumOutside() ? std::vector<MemberId>() : awaitedMembers(*consensus)};
  publish({verdict.caughtUp, stallOf(verdict, consensus, disk.delay > Duration()), disk.delay});
  validUntil_ = verdict.lastRead + kMaxTimeWithoutRead - kSampleSlack;

  if (verdict.sendReadProbe) sendReadProbe();
  if (verdict.sendWriteProbe) sendWriteProbe();
  const Duration wait = std::max(verdict.commitsWait, coordinator_.leaderPath().longestForwardedWait());
  if (wait >= kCheckLinksAfter || isSuspect(coordinator_.current(), coordinator_.self())) links_.request();
  // The next samples show how long the probe took. A store that fails stops the node by itself.
  if (disk.sendProbe) store_.eraseMeta(kDiskProbeName, [](const CallOutcome&) {});
}

RequestSample ServingMonitor::sample(const ConsensusStatus* consensus) const {
  const auto membership = coordinator_.membership();
  const LeaderForwarder::WriteCounts writes = coordinator_.leaderPath().writeCounts();
  RequestSample sample;
  sample.now = loop_.now();
  sample.hasLeader = static_cast<bool>(membership->leader);
  sample.isMember = sample.hasLeader || !membership->members.empty() || coordinator_.current().exists();
  sample.readsCompleted = reads_.completed();
  sample.writesCompleted = writes.completed;
  sample.writesFailed = writes.failed;
  sample.clientWritesWait = writes.waiting > writeProbes_;
  sample.readProbeWaits = readProbes_ > 0;
  sample.writeProbeWaits = writeProbes_ > 0;
  if (consensus != nullptr && consensus->role == Role::Leader &&
      consensus->lastIndex > consensus->commitIndex)
    sample.uncommittedAfter = consensus->commitIndex;
  return sample;
}

std::optional<Stall> ServingMonitor::stallOf(const StallVerdict& verdict, const ConsensusStatus* consensus,
                                             bool slowDisk) const {
  const bool leads = coordinator_.leading();
  // The leader's report is out of date once this node has seen a later commit.
  const auto& report = conditions_.commitWait;
  const CommitWait* reported =
      !leads && report && consensus != nullptr && consensus->commitIndex <= report->commitIndex ? &*report
                                                                                                : nullptr;
  const bool writesStalled = verdict.writesStalled || (reported != nullptr && reported->stalled);
  if (!writesStalled && !verdict.readsStalled) return std::nullopt;

  const MemberId self = coordinator_.self();
  const SharedEngineStatus engine = coordinator_.consensus().engine();
  StallEvidence evidence{self, coordinator_.membership()->leader};
  evidence.consensusRuns = consensus != nullptr;
  evidence.quorumOutside = coordinator_.consensus().quorumOutside();
  evidence.engineStopsWrites = engine && engine->stopsWrites();
  evidence.readsStalled = verdict.readsStalled;
  evidence.wasPaused = verdict.wasPaused;
  evidence.catchesUp =
      store_.receivesSnapshot() || (consensus != nullptr && consensus->appliedIndex < consensus->commitIndex);
  evidence.commitsWait = reported != nullptr;
  if (reported != nullptr) evidence.awaited = reported->awaited;
  if (leads && consensus != nullptr) evidence.awaited = awaitedMembers(*consensus);
  for (const SlowDisk& disk : conditions_.slowDisks)
    if (disk.node != self) evidence.slowDisks.push_back(disk.node);
  for (const MemberId node : conditions_.fullDisks)
    if (node != self) evidence.fullDisks.push_back(node);
  if (slowDisk) evidence.slowDisks.push_back(self);
  if (store_.isFull()) evidence.fullDisks.push_back(self);
  return Stall{writesStalled, verdict.readsStalled, findStallCauses(evidence)};
}

// The request paths count the outcomes of probes like all others. A success is published without waiting for
// the timer.
void ServingMonitor::sendReadProbe() {
  ++readProbes_;
  coordinator_.readBarrier(loop_.now() + StallDetector::kStallAfter,
                           lifetime_.guard([this](const Result<LogIndex>& result) {
                             --readProbes_;
                             if (result.ok()) assess();
                           }));
}

void ServingMonitor::sendWriteProbe() {
  ++writeProbes_;
  const std::uint64_t bytes = probeBytes(transport_.maxMessage());
  coordinator_.propose(writeProbe(bytes), {}, loop_.now() + StallDetector::kStallAfter,
                       lifetime_.guard([this](const WriteResult& result) {
                         --writeProbes_;
                         if (result.fate == WriteResult::Fate::Applied) assess();
                       }));
}

void ServingMonitor::publish(const ServingStatus& next) {
  if (next == current_) return;
  logChanges(next);
  const auto readsWait = [](const ServingStatus& status) { return status.stall && status.stall->reads; };
  const bool worse = (next.isStalled() && !current_.isStalled()) || (readsWait(next) && !readsWait(current_));
  current_ = next;
  published_.publish(std::make_unique<const ServingStatus>(next));
  stalled_ = next.isStalled();
  if (worse && listener_) listener_();
}

void ServingMonitor::logChanges(const ServingStatus& next) {
  const bool wasSlow = current_.diskDelay > Duration(), isSlow = next.diskDelay > Duration();
  if (isSlow && !wasSlow) log_.warn("disk_slow", {{"write_ms", next.diskDelay}});
  if (wasSlow && !isSlow) log_.info("disk_recovered");
  if (next.stall == current_.stall) return;
  if (!next.stall) return log_.info("requests_resumed", {{"stalled_ms", Duration(loop_.now() - stalledAt_)}});
  if (!current_.stall) stalledAt_ = loop_.now();
  const SharedEngineStatus engine = coordinator_.consensus().engine();
  const StallNames names{coordinator_.self(), coordinator_.membership()->leader,
                         [this](MemberId node) { return std::string(coordinator_.current().nodeIdOf(node)); },
                         engine ? engine->name : ""};
  log_.warn("requests_stalled", {{"cause", wordOf(next.stall->waits.front().cause)},
                                 {"reason", describeStall(*next.stall, names)}});
}

}  // namespace clusterkit
