// The leader's view of one other member, and how much it may send to it.
//
// Probe: one append at a time until the logs are known to agree. Replicate: appends leave without waiting, up
// to a window in messages and bytes. Snapshot: chunks, one at a time, each answered with the offset to go on
// from.
#pragma once

#include <deque>
#include <map>
#include <optional>

#include "options.hpp"
#include "parts/outgoing_snapshot.hpp"
#include "types.hpp"

namespace clusterkit::raft {

class Inflight {
 public:
  // `sharers` members divide the limit of messages among themselves, but each may have one in flight.
  bool isFull(const Options& options, std::size_t sharers) const {
    if (sent_.empty()) return false;
    return (sent_.size() + 1) * sharers > options.maxInflightMessages || bytes_ >= options.maxInflightBytes;
  }
  std::size_t messages() const { return sent_.size(); }
  std::uint64_t bytes() const { return bytes_; }
  void add(LogIndex last, std::uint64_t bytes);
  void freeUpTo(LogIndex match);
  void clear();

 private:
  void freeFirst();
  struct Sent {
    LogIndex last;
    std::uint64_t bytes;
  };
  std::deque<Sent> sent_;
  std::uint64_t bytes_ = 0;
};

enum class ProgressState : std::uint8_t { Probe, Replicate, Snapshot };

struct Progress {
  ProgressState state = ProgressState::Probe;
  LogIndex matchIndex;  // durable there and equal to ours
  LogIndex nextIndex;
  LogIndex receivedIndex;  // in its memory, by its last answer to a heartbeat
  bool probeSent = false;
  bool entriesProbed = false;  // since it became a probe
  MonotonicTime nextRewind;    // before it a rejection does not end Replicate
  Inflight inflight;
  LogIndex commitSent;
  RoundId ackedRound;
  MonotonicTime ackedAt;  // when that round was first answered
  MonotonicTime lastContact;
  bool heardInTerm = false;
  int denials = 0;           // in a row, of entries that it has acknowledged
  MonotonicTime nextDenial;  // one that comes before it may be of the same probe
  std::optional<OutgoingSnapshot> snapshot;
  bool hadSnapshot = false;  // from this leader

  void becomeProbe(LogIndex nextToSend);
  void becomeReplicate();
  // Returns whether the member has been silent for ten election timeouts.
  bool isAbsent(MonotonicTime now, const Options& options) const;
  // Counts a rejection of acknowledged entries, and returns true once the member must be believed.
  bool keepsDenying(MonotonicTime now, LogIndex rejected, const Options& options);
  // Returns whether a rejection may move nextIndex back now, and records that it does.
  bool rewinds(MonotonicTime now, const Options& options);
};

using Followers = std::map<MemberId, Progress>;

}  // namespace clusterkit::raft
