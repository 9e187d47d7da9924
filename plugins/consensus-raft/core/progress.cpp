#include "progress.hpp"

namespace clusterkit::raft {
namespace {

constexpr int denialsBelieved = 3;
constexpr int absentAfterTimeouts = 10;

}  // namespace

void Inflight::add(LogIndex last, std::uint64_t bytes) {
  sent_.push_back({last, bytes});
  bytes_ += bytes;
}

void Inflight::freeUpTo(LogIndex match) {
  while (!sent_.empty() && sent_.front().last <= match) freeFirst();
}

void Inflight::freeFirst() {
  bytes_ -= sent_.front().bytes;
  sent_.pop_front();
}

void Inflight::clear() {
  sent_.clear();
  bytes_ = 0;
}

void Progress::becomeProbe(LogIndex nextToSend) {
  state = ProgressState::Probe;
  nextIndex = nextToSend;
  probeSent = false;
  entriesProbed = false;
  inflight.clear();
  snapshot.reset();
}

void Progress::becomeReplicate() {
  state = ProgressState::Replicate;
  probeSent = false;
  inflight.clear();
  snapshot.reset();
}

// Probes and snapshot chunks do not expire, so they would fill the transport's queues for a dead member. They
// resume when it responds to a heartbeat.
bool Progress::isAbsent(MonotonicTime now, const Options& options) const {
  return now - lastContact >= absentAfterTimeouts * options.electionTimeout;
}

// Its disk has lost entries that it had acknowledged, and nothing there has noticed: without this it would
// lack them for ever, and with another voter down nothing would be committed any more. A rejection that is
// older than the acknowledgement looks the same, but it does not come with every probe.
bool Progress::keepsDenying(MonotonicTime now, LogIndex rejected, const Options& options) {
  if (state == ProgressState::Snapshot || rejected != matchIndex || now < nextDenial) return false;
  nextDenial = now + options.heartbeatInterval;
  return ++denials >= denialsBelieved;
}

// While replicating, a rejection says that an append was lost or overtaken. Those behind it speak of the same
// window: to send that again for each of them would multiply it without end when much is overtaken.
bool Progress::rewinds(MonotonicTime now, const Options& options) {
  if (state != ProgressState::Replicate) return true;
  if (now < nextRewind) return false;
  nextRewind = now + options.heartbeatInterval;
  return true;
}

}  // namespace clusterkit::raft
