#include "clients/cpp/sharding/store_server.hpp"

#include <utility>

namespace clusterkit {

StoreServer::StoreServer(const Dependencies& dependencies, std::uint64_t run)
    : loop_(dependencies.loop),
      view_(dependencies.view),
      local_(dependencies.local),
      data_(dependencies.data),
      marks_(dependencies.marks),
      inSync_(dependencies.inSync),
      writer_(dependencies.writer),
      run_(run) {}

void StoreServer::receive(StoreRequest request, Reply reply) {
  if (!isEarly(request) || early_.size() >= kMaxEarlyRequests)
    return respond(std::move(request), std::move(reply));
  const MonotonicTime until = loop_.now() + kMaxWait;
  early_.push_back({std::move(request), std::move(reply), until});
  loop_.timerAt(until, lifetime_.guard([this] { retryEarlyRequests(); }));
}

// The queue is taken out first, because a reply may lead to another request.
void StoreServer::retryEarlyRequests() {
  for (EarlyRequest& early : std::exchange(early_, {})) {
    if (isEarly(early.request) && loop_.now() < early.until)
      early_.push_back(std::move(early));
    else
      respond(std::move(early.request), std::move(early.reply));
  }
}

// Returns true if the sender knows owners that this store does not know yet. A write that the store took now
// could be dropped when it learns of an earlier release.
bool StoreServer::isEarly(const StoreRequest& request) const {
  const bool isOfOtherCluster = request.cluster && request.cluster != view_.map().cluster;
  if (isOfOtherCluster || !view_.knows(request.partition)) return true;
  // rules LearnNewerEpochFirst, CopyRequestsCheckEpoch
  return request.epoch > view_.epochOf(request.partition);
}

void StoreServer::respond(StoreRequest request, Reply reply) {
  if (isEarly(request)) return reply({StoreReply::Code::NotReady, {}});
  if (request.kind == StoreRequest::Kind::Finish || request.kind == StoreRequest::Kind::Settle)
    return respondAsPrimary(std::move(request), std::move(reply));
  reply(replyAsOwner(request));
}

// The request's epoch may be old, because the primary writes to the owners of its own epoch.
void StoreServer::respondAsPrimary(StoreRequest request, Reply reply) {
  const Epoch epoch = view_.epochOf(request.partition);
  if (view_.whyNotPrimary(request.partition)) return reply({StoreReply::Code::OldEpoch, epoch, run_});
  const bool settles = request.kind == StoreRequest::Kind::Settle;
  auto done = [settles, epoch, run = run_, reply = std::move(reply)](const StoreResult& result) mutable {
    StoreReply response{StoreReply::Code::Done, epoch, run};
    const bool isReplaced = result.code == StoreResult::Code::Unknown && result.value;
    if (result.code != StoreResult::Code::Done)
      response.code = isReplaced ? StoreReply::Code::Replaced : StoreReply::Code::NotReady;
    if (settles && result.value) response.value = VersionedValue{result.value->version, {}};
    reply(std::move(response));
  };
  writer_.enqueue(request.partition, std::move(request.key),
                  settles ? WritePlan::settle() : WritePlan::finish(std::move(request.value)),
                  loop_.now() + kMaxWait, std::move(done));
}

StoreReply StoreServer::replyAsOwner(const StoreRequest& request) try {
  using Code = StoreReply::Code;
  const PartitionId partition = request.partition;
  const Epoch epoch = view_.epochOf(partition);
  if (request.epoch < epoch) return {Code::OldEpoch, epoch};  // rule RefuseOlderEpoch
  const PartitionOwnership& now = view_.at(partition);
  const bool hasInSyncOwner = !now.whole.empty();
  switch (request.kind) {
    case StoreRequest::Kind::Keep:
      if (!hasInSyncOwner || request.key == markKey(partition)) break;
      marks_.mark(partition);  // rule MarkBeforeNewEpoch
      data_.keep(partition, request.key, request.value);
      return {Code::Done, epoch, run_};
    case StoreRequest::Kind::Read:
      if (!hasInSyncOwner) break;
      // A client that asks all owners itself begins with this request, and cannot report a closed one.
      if (now.primary == view_.self())
        for (const MemberId owner : now.whole) inSync_.needs(owner);
      return {Code::Done, epoch, run_, data_.read(partition, request.key)};
    case StoreRequest::Kind::BeginCopy:
    case StoreRequest::Kind::EndCopy: return replyAsSource(partition);
    case StoreRequest::Kind::Finish:
    case StoreRequest::Kind::Settle: break;  // respondAsPrimary() handles these.
  }
  return {Code::NotReady, epoch};
} catch (const std::exception&) {
  return {StoreReply::Code::NotReady, view_.epochOf(request.partition)};
}

// Says whether the sender may copy from this store (rule CopyFromWholeOwner). The sender compares `run`
// before and after its copy, so it includes the partition's generation (rule SourceWholeThroughoutCopy).
StoreReply StoreServer::replyAsSource(PartitionId partition) {
  const bool isWhole = local_.isWhole(partition);
  const bool isMerge = !view_.at(partition).mergeFrom.empty();
  // A failure is ignored, because a full disk must not keep the last copy from being rescued.
  if (isWhole || isMerge) marks_.tryToMark(partition);  // rule MarkBeforeNewEpoch
  const StoreReply::Code code = isWhole ? StoreReply::Code::Done : StoreReply::Code::NotWhole;
  return {code, view_.epochOf(partition), run_ + local_.generationOf(partition)};
}

}  // namespace clusterkit
