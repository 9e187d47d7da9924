#include "clients/cpp/sharding/store_rules.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// A request waits this long for this node to learn its epoch.
constexpr Duration kCatchUpLimit = 2s;
constexpr std::size_t kMaxWaiting = 10'000;  // At most this many requests wait so.

bool isForPrimary(const StoreRequest& request) {
  return request.kind == StoreRequest::Kind::Finish || request.kind == StoreRequest::Kind::Settle;
}

}  // namespace

StoreRules::StoreRules(EventLoop& loop, MemberId self, std::uint64_t run, StoreData& data, StorePorts& ports)
    : loop_(loop),
      self_(self),
      run_(run),
      ports_(ports),
      data_(loop, data, ports.log()),
      marks_(data_, map_, self),
      registration_({loop, ports, map_, marks_, data_}, self, run,
                    [this](bool serves) { serves ? beginToServe() : stopServing(); }),
      inSync_(loop, ports, map_, self) {}

void StoreRules::start(StoreClaim claim, StoreRegistration::Started started) {
  registration_.start(claim, std::move(started));
  if (!std::exchange(ticks_, true)) tick();
}

StopProgress StoreRules::stopProgress() const {
  if (!started_ || !map_.tracksStores) return StopProgress::Needed;
  if (registration_.isRunning())
    return registration_.isCloseRefused() ? StopProgress::Needed : StopProgress::Unreported;
  if (!writes_.empty()) return StopProgress::Waiting;
  StopProgress progress = StopProgress::Done;
  for (std::size_t p = 0; p < map_.partitions.size(); ++p) {
    const PartitionOwnership& now = map_.partitions[p];
    if (!now.isWhole(self_) && !now.isSource(self_)) continue;
    const bool isHandedOver = now.primary && now.primary != self_;
    if (isHandedOver && registration_.exit() == StoreExit::Close) continue;
    // After an election, this store stays in sync until the new primary has confirmed that it works.
    const StoreStanding* primary = map_.storeOf(now.primary);
    if (!now.filling.empty() || (primary != nullptr && primary->state == StoreState::Running))
      return StopProgress::Waiting;
    progress = StopProgress::Needed;
  }
  return progress;
}

bool StoreRules::isInSync() const {
  if (!started_ || (map_.tracksStores && !registration_.isRunning())) return false;
  for (std::size_t p = 0; p < map_.partitions.size(); ++p)
    if (map_.partitions[p].isOwner(self_) && !map_.partitions[p].isWhole(self_)) return false;
  return true;
}

void StoreRules::tick() {
  loop_.timerAfter(kStoreTick, lifetime_.guard([this] { tick(); }));
  registration_.tick();
  if (!started_) return;
  inSync_.tick(countWaits());
  if (behindFor_ && ++*behindFor_ % kStoreTimeoutTicks == 0)
    registration_.reportFailure("its node does not get the newest changes of the cluster");
}

void StoreRules::beginToServe() {
  started_ = true;
  shards_.assign(map_.partitions.size(), Shard());
  for (std::uint32_t p = 0; p < shards_.size(); ++p) {
    const PartitionMark* mark = marks_.find(PartitionId(p));
    // Such data may have to be dropped.
    shards_[p].mayHaveData = mark != nullptr ? mark->hasData() : !marks_.isBlind();
    shards_[p].generation = ++lastGeneration_;
    followOne(PartitionId(p));
  }
  answerWaiting();
}

void StoreRules::stopServing() {
  started_ = false;
  chores_.clear();
  while (!writes_.empty()) expire(writes_.rbegin()->first);
}

void StoreRules::follow(OwnershipMap map) {
  const SharedArray<PartitionOwnership> before = map_.partitions;
  // The map is a repetition, or outdated.
  if (map.partitions.empty() || !map.isNewerThan(map_)) return;
  if (registration_.isForgottenIn(map)) registration_.stopServing();  // rule ReportAgainWhenForgotten
  map_ = std::move(map);
  behindFor_.reset();
  registration_.onMap();
  if (!started_) return;
  for (const std::uint32_t p : map_.partitions.changedSince(before))
    if (shards_[p].epoch != map_.partitions[p].epoch) followOne(PartitionId(p));
  answerWaiting();
}

// Applies the newest map to a partition. Skipped maps need no attention, because a store that was out in
// between gets a new order to copy.
void StoreRules::followOne(PartitionId partition) {
  Shard& shard = shards_[partition.value];
  shard.epoch = at(partition).epoch;
  shard.mayHaveData = shard.mayHaveData || at(partition).isOwner(self_);
  if (std::exchange(shard.whole, at(partition).isWhole(self_)) && !shard.whole)
    shard.generation = ++lastGeneration_;  // rule SourceWholeThroughoutCopy
  if (shard.mayHaveData) addChore(partition);
  const PartitionMark* mark = marks_.find(partition);
  if (at(partition).whole.empty() && !at(partition).isOwner(self_) && mark != nullptr && mark->hasData())
    registration_.offer();

  const auto why = whyNotPrimary(partition);
  if (why)
    shard.office = Epoch();
  else if (!shard.office)
    shard.office = shard.epoch;

  const LogIndex order = at(partition).orderFor(self_);
  const bool isNew = order && order != shard.order;
  shard.order = order;
  if (isNew) queueCopy({map_.cluster, partition, order});
  leaveLostSource(partition);

  // Writes in progress begin again under the new epoch, or at the new primary.
  std::vector<WriteId> begun, queued;
  for (const auto& [key, line] : shard.lines) {
    begun.push_back(line.front());
    queued.insert(queued.end(), line.begin() + 1, line.end());
  }
  for (const WriteId id : why ? queued : std::vector<WriteId>()) finish(id, *why);
  for (const WriteId id : begun) why ? handOver(id) : begin(id);  // rule RestartWriteOnNewEpoch
}

void StoreRules::send(MemberId to, StoreRequest request, StorePorts::Replied replied) {
  request.cluster = map_.cluster;
  ports_.send(to, request,
              lifetime_.guard([replied = std::move(replied)](std::optional<StoreReply> reply) mutable {
                replied(std::move(reply));
              }));
}

MemberId StoreRules::primaryOf(const std::string& key) const {
  if (map_.partitions.empty()) return {};
  return at(partitionOfKey(key, static_cast<std::uint32_t>(map_.partitions.size()))).primary;
}

std::optional<StoreResult> StoreRules::whyNotPrimary(PartitionId partition) const {
  const MemberId primary = at(partition).primary;
  if (started_ && primary == self_) return std::nullopt;
  StoreResult result{StoreResult::Code::NotPrimary, primary};
  const std::vector<NodeId>& awaited = at(partition).waitsFor;
  if (!primary)
    result.reason = toString(partition) + (awaited.empty() ? " has no in-sync owner: see 'clusterkit check'"
                                                           : " waits for the store of " + joined(awaited));
  return result;
}

// --- Reads ---

void StoreRules::read(std::string key, MonotonicTime deadline, Done done) {
  // rule ConfirmPrimaryBeforeRead
  ports_.catchUp(
      lifetime_.guard([this, key = std::move(key), deadline, done = std::move(done)](bool caughtUp) mutable {
        caughtUp ? respondToRead(key, deadline, std::move(done)) : done({StoreResult::Code::NotPrimary});
      }));
}

// A value from before this store became the primary may not have reached every owner.
void StoreRules::respondToRead(const std::string& key, MonotonicTime deadline, Done done) {
  if (!started_) return done({StoreResult::Code::NotPrimary});
  const PartitionId partition = partitionOfKey(key, static_cast<std::uint32_t>(map_.partitions.size()));
  const auto why = whyNotPrimary(partition);
  if (why) return done(*why);  // rule OnlyPrimaryReads
  if (key == markKey(partition)) return done({});
  std::optional<VersionedValue> value;
  try {
    value = data_.read(partition, key);
  } catch (const std::exception&) {
    return done(thrownByData());
  }
  const bool settled = !value || value->version.epoch >= shards_[partition.value].office.value;
  if (settled) return done({.value = value});  // rule RewriteInheritedValue
  enqueue({partition, key, {}, deadline, std::move(done), true});
}

// --- Requests of others ---

void StoreRules::receive(StoreRequest request, Reply reply) {
  StoreReply response = answerTo(request);
  if (!isEarly(request) || waiting_.size() >= kMaxWaiting)
    return respond(std::move(request), std::move(response), std::move(reply));
  const MonotonicTime until = loop_.now() + kCatchUpLimit;
  waiting_.push_back({std::move(request), std::move(reply), until});
  loop_.timerAt(until, lifetime_.guard([this] { answerWaiting(); }));
}

void StoreRules::answerWaiting() {
  std::deque<Waiting> waiting = std::exchange(waiting_, {});
  for (Waiting& one : waiting) {
    StoreReply response = answerTo(one.request);
    if (isEarly(one.request) && loop_.now() < one.until)
      waiting_.push_back(std::move(one));
    else
      respond(std::move(one.request), std::move(response), std::move(one.reply));
  }
}

void StoreRules::respond(StoreRequest request, StoreReply response, Reply reply) {
  if (!isForPrimary(request) || response.code != StoreReply::Code::Done) return reply(std::move(response));
  const bool settles = request.kind == StoreRequest::Kind::Settle;
  auto done = [settles, reply = std::move(reply),
               response = std::move(response)](const StoreResult& result) mutable {
    const bool isReplaced = result.code == StoreResult::Code::Unknown && result.value;
    if (result.code != StoreResult::Code::Done)
      response.code = isReplaced ? StoreReply::Code::Replaced : StoreReply::Code::NotReady;
    if (settles && result.value) response.value = VersionedValue{result.value->version, {}};
    reply(std::move(response));
  };
  enqueue({.partition = request.partition,
           .key = std::move(request.key),
           .bytes = std::move(request.value.bytes),
           .deadline = loop_.now() + kCatchUpLimit,
           .done = std::move(done),
           .earlier = settles ? std::nullopt : std::optional(std::move(request.value.version)),
           .settles = settles});
}

bool StoreRules::isEarly(const StoreRequest& request) const {
  return !started_ || (request.cluster && request.cluster != map_.cluster) ||
         request.partition.value >= shards_.size() ||
         request.epoch >
             shards_[request.partition.value].epoch;  // rules LearnNewerEpochFirst, CopyRequestsCheckEpoch
}

StoreReply StoreRules::answerTo(const StoreRequest& request) {
  using Code = StoreReply::Code;
  if (isEarly(request)) return {Code::NotReady, {}};
  const Epoch epoch = shards_[request.partition.value].epoch;
  if (isForPrimary(request))
    return {whyNotPrimary(request.partition) ? Code::OldEpoch : Code::Done, epoch, run_};
  if (request.epoch < epoch) return {Code::OldEpoch, epoch};  // rule RefuseOlderEpoch
  try {
    return respondFromData(request, epoch);
  } catch (const std::exception&) {
    return {Code::NotReady, epoch};
  }
}

StoreReply StoreRules::respondFromData(const StoreRequest& request, Epoch epoch) {
  using Code = StoreReply::Code;
  const PartitionId partition = request.partition;
  const Shard& shard = shards_[partition.value];
  const bool isServed = !at(partition).whole.empty();
  switch (request.kind) {
    case StoreRequest::Kind::Keep:
      if (!isServed || request.key == markKey(partition)) break;
      marks_.mark(partition);  // rule MarkBeforeNewEpoch
      data_.keep(partition, request.key, request.value);
      return {Code::Done, epoch, run_};
    case StoreRequest::Kind::Read:
      if (!isServed) break;
      // A client that asks all owners itself begins with this request, and cannot report a closed one.
      if (at(partition).primary == self_)
        for (const MemberId owner : at(partition).whole) inSync_.needs(owner);
      return {Code::Done, epoch, run_, data_.read(partition, request.key)};
    case StoreRequest::Kind::BeginCopy:
    case StoreRequest::Kind::EndCopy:
      // A failure is ignored, because a full disk must not keep the last copy from being rescued.
      if (shard.whole || !at(partition).mergeFrom.empty()) tryToMark(partition);
      return {shard.whole ? Code::Done : Code::NotWhole, epoch, run_ + shard.generation};
    case StoreRequest::Kind::Finish:
    case StoreRequest::Kind::Settle: break;  // answerTo() has handled these.
  }
  return {Code::NotReady, epoch};
}

}  // namespace clusterkit
