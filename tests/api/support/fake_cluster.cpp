#include "api/support/fake_cluster.hpp"

#include "cluster/codec/command_codec.hpp"
#include "cluster/codec/upgrade.hpp"

namespace clusterkit::http::test {
namespace {

// 2023-11-14T22:13:20Z: every stamp of the fake, so that answers can be compared byte by byte.
WallTime stamp() { return WallTime(std::chrono::seconds(1'700'000'000)); }

ClusterFacts facts() {
  ClusterFacts facts;
  facts.id = ClusterId(0xc1);
  facts.name = "test";
  facts.partitionCount = 4;
  facts.replicationFactor = 2;
  facts.eventsRetain = 200;
  return facts;
}

DutyResult resultOf(const Outcome& outcome) {
  return {outcome.index,   {}, {}, static_cast<std::uint32_t>(outcome.code), outcome.version,
          outcome.message, {}, {}};
}

template <class AnyDuty>
WriteOptions optionsOf(const AnyDuty& duty, const std::string& request) {
  WriteOptions options{{}, {}, duty.by};
  if (!duty.idempotencyKey.empty())
    options.idempotency = Idempotency{duty.idempotencyKey, duty.knownIndex, request};
  return options;
}

}  // namespace

NodeSpec specOf(std::uint64_t number) {
  NodeSpec spec;
  spec.id = "node-" + std::to_string(number);
  spec.member = MemberId(number);
  spec.boot = number;
  spec.version = versionWithLevel("0.8.0", kOldestLiveLevel);
  spec.name = "Node " + std::to_string(number);
  spec.httpAddress = "127.0.0.1:" + std::to_string(8000 + number);
  spec.transportAddress = "127.0.0.1:" + std::to_string(9000 + number);
  spec.transportKey = "\x01\xfe";
  spec.zone = "z" + std::to_string(number);
  return spec;
}

FakeCluster::FakeCluster(Start start, Answers answers)
    : answers_(answers),
      membership_(std::make_shared<const Membership>()),
      builder_(ClusterState{}),
      state_(std::make_unique<const ClusterState>()) {
  if (answers_ == Answers::OnItsThread) thread_ = std::thread([this] { run(); });
  view.id = "node-1";
  view.caughtUp = true;
  view.name = "Node 1";
  view.member = MemberId(1);
  view.httpAddress = "127.0.0.1:8001";
  if (start == Start::Empty) return;
  const bool isNew = start == Start::NewCluster;
  apply(CreateCluster{.facts = facts(),
                      .firstNode = specOf(1),
                      .level = kOldestLiveLevel,
                      .accessProtected = isNew,
                      .checksHost = isNew});
  for (std::uint64_t number : {2u, 3u}) {
    apply(AddNode{specOf(number), stamp()});
    apply(SetNodeStatus{MemberId(number), 0, NodeStatus::Active, stamp(), {}, Epoch()});
  }
  apply(AnnounceLeader{MemberId(1)});
  Membership membership;
  membership.leader = MemberId(1);
  membership.leaderSince = stamp();
  membership.configIndex = LogIndex(4);
  for (std::uint64_t number : {1u, 2u, 3u})
    membership.members.push_back(
        {{MemberId(number), {}, {}}, number == 3 ? MemberKind::Learner : MemberKind::Voter});
  setMembership(membership);
  view.role = ConsensusRole::Leader;
  view.term = view.lastTerm = Term(3);
  view.firstIndex = LogIndex(1);
  view.lastIndex = view.durableIndex = LogIndex(9);
  view.commitIndex = view.appliedIndex = LogIndex(8);
  view.snapshotIndex = LogIndex(2);
  view.uptime = std::chrono::milliseconds(3'723'400);
  view.lastSync = view.wallTime = stamp();
}

FakeCluster::~FakeCluster() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    held_ = false;
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

void FakeCluster::run() {
  std::unique_lock lock(mutex_);
  for (;;) {
    changed_.wait(lock, [this] { return !held_ && (stopping_ || !queue_.empty()); });
    if (queue_.empty()) return;
    const auto work = std::move(queue_.front());
    queue_.pop_front();
    lock.unlock();
    work();
    lock.lock();
  }
}

void FakeCluster::post(std::function<void()> work) {
  if (answers_ == Answers::AtOnce) return work();
  {
    const std::lock_guard lock(mutex_);
    queue_.push_back(std::move(work));
  }
  changed_.notify_all();
}

void FakeCluster::holdBack() {
  const std::lock_guard lock(mutex_);
  held_ = true;
}

void FakeCluster::release() {
  {
    const std::lock_guard lock(mutex_);
    held_ = false;
  }
  changed_.notify_all();
}

Outcome FakeCluster::apply(CommandBody body, std::optional<Idempotency> idempotency) {
  const std::lock_guard lock(applying_);
  Command command;
  command.stamp = stamp();
  command.idempotency = std::move(idempotency);
  command.body = std::move(body);
  const LogIndex index(builder_.state().appliedIndex.value + 1);
  const Outcome outcome = builder_.apply(index, Term(3), command);
  state_.publish(std::make_unique<const ClusterState>(builder_.state()));
  const auto events = builder_.takeEvents();
  valueHistory_.onState(builder_.state(), events);
  notifyListeners();
  return outcome;
}

void FakeCluster::applyAtNextBarrier(CommandBody body) {
  const std::lock_guard lock(mutex_);
  unapplied_.push_back(std::move(body));
}

void FakeCluster::upgrade() {
  for (const std::uint64_t number : {1u, 2u, 3u}) {
    NodeSpec spec = specOf(number);
    spec.version = versionWithLevel("0.9.0", kNewestLevel);
    apply(UpdateNode{spec});
  }
  apply(RaiseLevel{kNewestLevel});
}

void FakeCluster::onChanges(const void* owner, std::function<void()> notice) {
  const std::lock_guard lock(applying_);
  listeners_[owner] = std::move(notice);
}

void FakeCluster::notifyListeners() const {
  for (const auto& [owner, notice] : listeners_) notice();
}

NodeView FakeCluster::node() const {
  NodeView now = view;
  now.stall = *stall_.read();
  return now;
}

void FakeCluster::stall(std::optional<Stall> stall) {
  const std::lock_guard lock(applying_);
  stall_.publish(std::make_unique<const std::optional<Stall>>(std::move(stall)));
  notifyListeners();
}

void FakeCluster::fail(std::optional<Failure> failure) {
  const std::lock_guard lock(mutex_);
  failure_ = std::move(failure);
}

void FakeCluster::setMembership(Membership membership) {
  const std::lock_guard lock(mutex_);
  membership_ = std::make_shared<const Membership>(std::move(membership));
}

std::shared_ptr<const Membership> FakeCluster::membership() const {
  const std::lock_guard lock(mutex_);
  return membership_;
}

std::vector<JoinRequest> FakeCluster::joins() const {
  const std::lock_guard lock(mutex_);
  return joins_;
}

std::vector<WriteOptions> FakeCluster::writes() const {
  const std::lock_guard lock(mutex_);
  return writes_;
}

int FakeCluster::barriers() const {
  const std::lock_guard lock(mutex_);
  return barriers_;
}

std::optional<std::uint64_t> FakeCluster::stateHashAt(LogIndex index) const {
  return index == LogIndex(2) ? std::optional<std::uint64_t>(0xabc) : std::nullopt;
}

template <class T>
bool FakeCluster::failed(const Callback<T>& done) {
  std::optional<Failure> failure;
  {
    const std::lock_guard lock(mutex_);
    failure = failure_;
  }
  if (failure) post([done, failure] { done(*failure); });
  return failure.has_value();
}

void FakeCluster::propose(CommandBody body, WriteOptions options, Callback<Outcome> done) {
  if (failed(done)) return;
  {
    const std::lock_guard lock(mutex_);
    writes_.push_back(options);
  }
  post([this, body = std::move(body), options, done] { done(apply(body, options.idempotency)); });
}

void FakeCluster::readBarrier(MonotonicTime, Callback<LogIndex> done) {
  if (failed(done)) return;
  post([this, done] {
    std::vector<CommandBody> unapplied;
    {
      const std::lock_guard lock(mutex_);
      ++barriers_;
      unapplied.swap(unapplied_);
    }
    for (CommandBody& body : unapplied) apply(std::move(body));
    done(state()->appliedIndex);
  });
}

void FakeCluster::ask(Duty duty, MonotonicTime, Callback<DutyResult> done) {
  if (failed(done)) return;
  post([this, duty = std::move(duty), done] {
    done(std::visit([this](const auto& one) { return this->carryOut(one); }, duty));
  });
}

DutyResult FakeCluster::write(CommandBody body, const WriteOptions& options) {
  {
    const std::lock_guard lock(mutex_);
    writes_.push_back(options);
  }
  return resultOf(apply(std::move(body), options.idempotency));
}

Answer<DutyResult> FakeCluster::carryOut(const AcquireLockDuty& duty) {
  Command wish = std::get<Command>(decodeCommand(duty.command));
  {
    const std::lock_guard lock(mutex_);
    lockRequests_.push_back(duty);
  }
  DutyResult result = write(std::move(wish.body), {{}, wish.idempotency, wish.by});
  if (duty.wait > Duration{} && result.outcomeCode == static_cast<std::uint32_t>(OutcomeCode::Locked))
    result.queuedIn = state()->leader->term;
  return result;
}

Answer<DutyResult> FakeCluster::carryOut(const AbandonLockDuty& duty) {
  const std::lock_guard lock(mutex_);
  abandonedLocks_.push_back(duty);
  return DutyResult();
}

std::vector<AcquireLockDuty> FakeCluster::lockRequests() const {
  const std::lock_guard lock(mutex_);
  return lockRequests_;
}

std::vector<AbandonLockDuty> FakeCluster::abandonedLocks() const {
  const std::lock_guard lock(mutex_);
  return abandonedLocks_;
}

Answer<DutyResult> FakeCluster::carryOut(const RenewSessionDuty& duty) const {
  if (state()->sessions.find(duty.session) == nullptr)
    return Failure{FailureKind::NotFound, "there is no session " + duty.session};
  return resultOf({OutcomeCode::Applied, state()->appliedIndex, 0, {}});
}

Answer<DutyResult> FakeCluster::carryOut(const RenewWorkerDuty& duty) {
  loads = duty.loads;
  return write(duty.report, {{}, {}, duty.by});
}

Answer<DutyResult> FakeCluster::carryOut(const GroupLoadsDuty&) const {
  DutyResult result;
  result.loads = loads;
  return result;
}

Answer<DutyResult> FakeCluster::carryOut(const StopCheckDuty&) {
  return facade::Failure{facade::FailureKind::Unsupported, "a request of a newer version"};
}

Answer<DutyResult> FakeCluster::carryOut(const JoinDuty& duty) {
  const NodeSpec node = std::get<AddNode>(std::get<Command>(decodeCommand(duty.command)).body).node;
  {
    const std::lock_guard lock(mutex_);
    joins_.push_back({node, duty, duty.by});
  }
  const Outcome outcome = apply(AddNode{node, stamp()});
  if (!outcome.applied()) return Failure{FailureKind::Refused, outcome.message};
  DutyResult result = resultOf(outcome);
  result.cluster = ClusterId(0xc1);
  return result;
}

Answer<DutyResult> FakeCluster::carryOut(const AnnounceDuty&) {
  return Failure{FailureKind::Unsupported, "no front end announces"};
}

Answer<DutyResult> FakeCluster::carryOut(const RemoveDuty& duty) {
  const WriteOptions options = optionsOf(duty, "remove " + duty.node);
  if (const auto known =
          options.idempotency ? outcomeOfRepeated(*state(), *options.idempotency) : std::nullopt)
    return resultOf(*known);
  RemoveNode command;
  if (state()->findNode(duty.node) != nullptr) command.member = state()->findNode(duty.node)->spec.member;
  command.consent = duty.consent;
  return write(command, options);
}

Answer<DutyResult> FakeCluster::carryOut(const TransferDuty& duty) {
  transferredTo = duty.node.empty() ? std::nullopt : std::optional(duty.node);
  DutyResult result;
  result.leader = MemberId(2);
  return result;
}

Answer<DutyResult> FakeCluster::carryOut(const FinishUpgradeDuty& duty) {
  const RaiseLevel command{newestLevel(*state())};
  return write(command, {{}, {}, duty.by});
}

Answer<DutyResult> FakeCluster::carryOut(const PreviewDuty&) const {
  DutyResult result;
  result.moves = plan.moves;
  return result;
}

Answer<DutyResult> FakeCluster::carryOut(const RebalanceDuty& duty) {
  StartRebalance command;
  command.mapEpoch = state()->mapEpoch();
  command.handoff = HandoffMode::Acknowledged;
  command.moves = plan.ownerChanges();
  return write(std::move(command), optionsOf(duty, "rebalance"));
}

}  // namespace clusterkit::http::test
