#include "driver.hpp"

#include <utility>

#include "codec.hpp"
#include "invariant.hpp"
#include "records.hpp"

namespace clusterkit::raft {
namespace {

using namespace std::chrono_literals;

// Far below what anybody notices, and longer than a client takes to write again.
constexpr Duration kGroupCommitPatience = 1ms;
constexpr Duration kCommitNewsPatience = 3ms;
constexpr Duration kReadRoundSpacing = 1ms;
constexpr Duration kSoon = 10ms;
// Each applied batch makes the core hand out the next one. After this many bytes, the loop gets a turn first.
constexpr std::size_t kMaxApplyCost = 1 << 20, kApplyCostPerEntry = 256;
constexpr Duration kApplyPause = 1ms;

ck_status statusOf(OutcomeCode code) {
  switch (code) {
    case OutcomeCode::Ok: return CK_OK;
    case OutcomeCode::NotLeader: return CK_NOT_LEADER;
    case OutcomeCode::Refused: return CK_AGAIN;
    case OutcomeCode::TooLarge: return CK_INVALID;
    case OutcomeCode::NoSpace: return CK_NO_SPACE;
    case OutcomeCode::Conflict: return CK_CONFLICT;
    case OutcomeCode::Unavailable: return CK_UNAVAILABLE;
    case OutcomeCode::Timeout: return CK_TIMEOUT;
    case OutcomeCode::Unknown: return CK_UNKNOWN;
  }
  return CK_UNKNOWN;
}

}  // namespace

Driver::Driver(const Setup& setup)
    : host_(setup.host),
      timer_(setup.host, [this] { wake(); }),
      applyTimer_(setup.host, [this] { applied(0); }) {
  const Config& config = setup.config;
  options_.heartbeatInterval = config.duration("heartbeat");
  options_.electionTimeout = config.duration("election_timeout");
  options_.snapshotEntries = config.size("snapshot_entries");
  options_.snapshotBytes = config.size("snapshot_bytes");
  options_.trailingEntries = config.size("trailing_entries");
  options_.maxEntryBytes = config.size("max_entry");
  options_.maxAppendBytes = config.size("max_append");
  options_.maxInflightMessages = config.size("max_inflight");
  options_.groupCommitPatience = kGroupCommitPatience;
  options_.commitNewsPatience = kCommitNewsPatience;
  options_.readRoundSpacing = kReadRoundSpacing;
  options_.maxUncommittedBytes = config.size("max_uncommitted");
  if (const std::string problem = options_.problem(); !problem.empty()) throw Error(CK_INVALID, problem);
}

void Driver::propose(const ck_span* commands, std::uint64_t count, ck_token first) {
  if (!running()) {
    for (std::uint64_t i = 0; i < count; ++i) host_.fail(first + i, CK_UNAVAILABLE, "the log is being read");
    return;
  }
  Propose event{{}, Handle(first)};
  event.commands.reserve(count);
  for (std::uint64_t i = 0; i < count; ++i) event.commands.emplace_back(view(commands[i]));
  feed(std::move(event));
}

void Driver::onDurable(std::uint64_t uptoSeq, const ck_error* error) {
  if (error != nullptr)
    throw Error(error->code, std::string("the store failed: ") + error->msg, error->os_errno);
  feed(Durable{BatchNumber(uptoSeq)});
}

// What is fed while a Ready is handled comes after it.
void Driver::feed(Event&& event) {
  if (!running()) return;
  if (pumping_) {
    events_.push_back(std::move(event));
    return;
  }
  now_ = now();
  pump(step(now_, event));
}

void Driver::wake() {
  if (!running() || pumping_) return;
  now_ = now();
  pump(step(Tick{now_}));
}

void Driver::pump(Ready& first) {
  pumping_ = true;
  handle(first);
  while (!events_.empty() && !stopped_) {
    const Event event = std::move(events_.front());
    events_.pop_front();
    handle(step(event));
  }
  pumping_ = false;
  appliedInPump_ = 0;
  if (stopped_) return;
  if (!raft_->isSendingSnapshot()) sender_->idle();
  if (raft_->counters() != counted_) countDropped();
  awaitDeadline();
}

// A broken invariant ends the node under its own name and exit code.
template <class... What>
Ready& Driver::step(const What&... what) {
  try {
    return raft_->step(what...);
  } catch (const InvariantBroken& broken) {
    throw Error(CK_FATAL, broken.what());
  }
}

// Nearly every event moves the deadline away. A timer that is moved only when it would soon ring in vain
// costs less than one that is moved each time; the vain ring itself would wake the loop, which costs most.
void Driver::awaitDeadline() {
  const MonotonicTime deadline = raft_->nextDeadline();
  // An idle learner gets its next event only with the next heartbeat.
  const Duration soon = raft_->role() != Role::Learner ? kSoon : options_.electionTimeout;
  const bool inVain = deadline > timerAt_ && timerAt_ - now_ < soon;
  if (timer_.running() && timerAt_ <= deadline && !inVain) return;
  timerAt_ = deadline;
  timer_.startAt(static_cast<std::uint64_t>(deadline.time_since_epoch().count()));
}

void Driver::handle(Ready& ready) {
  if (ready.batch) persist(ready);
  send(ready.messages);
  for (const SnapshotStep& step : ready.snapshotSteps)
    // The store writes one snapshot at a time: an own one under way is aborted by this, and nobody tells so.
    if (std::holds_alternative<BeginSnapshot>(step)) feed(SnapshotNotWritten{});
  if (!ready.snapshotSteps.empty()) receiver_->run(std::move(ready.snapshotSteps));
  for (const SnapshotRead& read : ready.snapshotReads) sender_->read(read);
  if (ready.restore) restore(*ready.restore);
  if (ready.takeSnapshot) takeSnapshot(*ready.takeSnapshot);  // of the state before these entries
  if (!ready.committed.empty()) apply(ready.committed);
  tell(ready);
}

// In order: what the store does not take now is kept, and all behind it.
void Driver::persist(Ready& ready) {
  Batch batch{ready.batch,    ready.sync, ready.hardState, ready.truncateFrom, std::move(ready.entries),
              ready.compactTo};
  if (!kept_.empty() || submit(batch) != CK_OK) kept_.push_back(std::move(batch));
}

ck_status Driver::submit(const Batch& batch) {
  ck_hard_state hard{};
  ck_store_batch out{};
  out.size = sizeof out;
  out.flags = batch.sync == SyncNeed::Now ? CK_BATCH_SYNC : 0;
  if (batch.hardState) {
    hard = {batch.hardState->term.value, batch.hardState->votedFor.value, batch.hardState->commit.value};
    out.hard = &hard;
  }
  out.truncate_from = batch.truncateFrom.value_or(LogIndex{}).value;
  out.compact_to = batch.compactTo.value_or(LogIndex{}).value;
  const LogRecords records(batch.entries);
  out.entries = records.data();
  out.entry_count = records.size();

  const ck_status status = ports_->store->submit(ports_->storeSelf, &out, batch.number.value);
  if (status == CK_NO_SPACE && !std::exchange(storeFull_, true)) feed(StoreFull{});
  if (status != CK_OK && status != CK_AGAIN && status != CK_NO_SPACE)
    throw Error(status, "the store refused batch " + std::to_string(batch.number.value));
  return status;
}

void Driver::onStoreWritable() {
  if (!running()) return;
  while (!kept_.empty() && submit(kept_.front()) == CK_OK) kept_.pop_front();
  if (kept_.empty() && std::exchange(storeFull_, false)) feed(StoreWritable{});
}

// A lost message is repeated by the core when it matters, so a full lane only costs time.
void Driver::send(const std::vector<Message>& messages) {
  if (messages.empty()) return;
  const auto urgent =
      static_cast<std::uint64_t>((now_ + options_.electionTimeout).time_since_epoch().count());
  const std::span<const ck_message> out = outbox_.pack(messages, urgent);
  std::uint64_t done = 0;
  while (done < out.size()) {
    std::uint64_t accepted = 0;
    const ck_status status =
        ports_->transport->send(ports_->transportSelf, out.data() + done, out.size() - done, &accepted);
    done += accepted;
    if (done >= out.size()) break;
    if (status != CK_OK) host_.count("raft_messages_refused");
    ++done;  // that lane is full: the next message may go by another
  }
}

void Driver::apply(std::vector<Entry>& committed) {
  for (Entry& entry : committed) committed_.push_back(std::move(entry));
  commitKept();
}

void Driver::commitKept() {
  if (committed_.empty()) return;
  if (appliedInPump_ >= kMaxApplyCost)
    return applyTimer_.startAt(static_cast<std::uint64_t>((now() + kApplyPause).time_since_epoch().count()));
  handing_.clear();
  for (const Entry& entry : committed_)
    if (entry.isCommand()) handing_.push_back({entry.index.value, entry.term.value, span(entry.command())});
  const LogIndex last = committed_.back().index;
  if (!handing_.empty() && ports_->up->commit(ports_->cx(), handing_.data(), handing_.size()) != CK_OK)
    return;
  for (const Entry& entry : committed_)
    appliedInPump_ += kApplyCostPerEntry + (entry.isCommand() ? entry.command().size() : 0);
  committed_.clear();
  feed(Applied{last});
}

// The host may call back while it takes the entries. Those calls wait, as they do while a Ready is handled.
void Driver::applied(std::uint64_t) {
  if (!running()) return;
  const bool wasPumping = std::exchange(pumping_, true);
  commitKept();
  pumping_ = wasPumping;
  if (pumping_ || events_.empty()) return;
  Event first = std::move(events_.front());
  events_.pop_front();
  feed(std::move(first));
}

void Driver::tell(const Ready& ready) {
  for (const Alarm alarm : ready.alarms) sound(alarm);
  for (const MemberId member : ready.forgetful)
    host_.log(
        CK_LOG_ERROR, "member_lost_tail",
        {{"member", hex64(member.value)},
         {"effect",
          "its disk lacks entries that it has acknowledged, and it has not noticed; they are sent again. "
          "Look at its disk: with a second loss, acknowledged writes would be gone"}});
  if (ready.membersChange) tellMembers(*ready.membersChange);
  if (ready.roleChange) tellRole(*ready.roleChange);
  for (const Outcome& outcome : ready.outcomes) tellOutcome(outcome);
}

void Driver::tellRole(const RoleChange& change) {
  ports_->up->role(ports_->cx(), roleNumber(change.role), change.term.value, change.leader.value);
}

void Driver::tellMembers(const MembersChange& change) {
  std::vector<ck_member> members;
  for (const Member& m : change.configuration->members) {
    const bool votes = m.kind == MemberKind::Voter || m.outgoingVoter;
    members.push_back({sizeof(ck_member),
                       votes ? CK_MEMBER_VOTER : CK_MEMBER_LEARNER,
                       {sizeof(ck_peer), 0, m.id.value, m.endpoint.c_str(), span(m.publicKey)}});
  }
  ports_->up->members(ports_->cx(), members.data(), members.size(), change.index.value);
}

void Driver::tellOutcome(const Outcome& outcome) {
  const std::uint64_t value =
      outcome.code == OutcomeCode::NotLeader ? outcome.leader.value : outcome.index.value;
  host_.complete(outcome.handle.value, statusOf(outcome.code), value);
}

void Driver::takeSnapshot(const SnapshotMeta& meta) {
  const std::string config = configOf(meta);
  const ck_snap_meta out = toAbi(meta, config);
  ports_->up->snapshot(ports_->cx(), &out);
}

void Driver::restore(const SnapshotMeta& meta) {
  committed_.clear();  // what was not handed on is in the snapshot
  const std::string config = configOf(meta);
  const ck_snap_meta in = toAbi(meta, config);
  const ck_token token =
      ports_->expect([this, alive = std::weak_ptr(alive_), index = meta.index](StoreResult result) {
        if (alive.expired() || stopped_) return;
        if (!result.ok()) throw Error(result.status, "the snapshot cannot be restored: " + result.text);
        feed(SnapshotRestored{index});
      });
  ports_->up->restore(ports_->cx(), &in, token);
}

}  // namespace clusterkit::raft
