#include "parts/local_reads.hpp"

#include <utility>

namespace clusterkit::raft {

std::optional<RequestId> LocalReads::nextRequest(MonotonicTime now, MemberId leader) {
  if (asked_.empty()) {
    if (waiting_.empty()) return std::nullopt;
    asked_ = std::exchange(waiting_, {});
    lastId_ = RequestId{lastId_.value + 1};
  } else if (askedOf_ == leader && now - askedAt_ < retryAfter_) {
    return std::nullopt;
  }
  askedOf_ = leader;
  askedAt_ = now;
  return lastId_;
}

bool LocalReads::noteReply(MonotonicTime now, const ReadIndexReply& reply, const ApplyCursor& cursor,
                           Ready& ready) {
  if (reply.id != lastId_ || asked_.empty() || !reply.confirmed) return false;
  for (const PendingRead& read : std::exchange(asked_, {})) confirm(read, reply.index, cursor, ready);
  // These reads have waited for the previous request, not for a quorum. On a slow link, most would expire.
  for (PendingRead& read : waiting_) read.deadline = now + readTimeout_;
  return true;
}

std::vector<PendingRead> LocalReads::takeForwarded() {
  std::vector<PendingRead> all = std::exchange(asked_, {});
  all.insert(all.end(), waiting_.begin(), waiting_.end());
  waiting_.clear();
  return all;
}

void LocalReads::confirm(const PendingRead& read, LogIndex index, const ApplyCursor& cursor, Ready& ready) {
  if (cursor.hasReached(index)) {
    ready.finish(read.handle, OutcomeCode::Ok, index);
  } else {
    confirmed_.emplace(index, read);
  }
}

void LocalReads::finishApplied(LogIndex applied, Ready& ready) {
  while (!confirmed_.empty() && confirmed_.begin()->first <= applied) {
    ready.finish(confirmed_.begin()->second.handle, OutcomeCode::Ok, confirmed_.begin()->first);
    confirmed_.erase(confirmed_.begin());
  }
}

void LocalReads::expire(MonotonicTime now, Ready& ready) {
  const auto expires = [&](const PendingRead& read) {
    if (now < read.deadline) return false;
    ready.finish(read.handle, OutcomeCode::Timeout);
    return true;
  };
  std::erase_if(asked_, expires);
  std::erase_if(waiting_, expires);
  std::erase_if(confirmed_, [&](const auto& item) { return expires(item.second); });
}

}  // namespace clusterkit::raft
