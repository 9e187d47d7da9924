#include "cluster/serving/stall_detector.hpp"

namespace clusterkit {

StallDetector::StallDetector(MonotonicTime start)
    : lastRead_(start), commitsWaitSince_(start), nextReadProbe_(start), nextWriteProbe_(start) {
  previous_.now = start;
}

StallVerdict StallDetector::observe(const RequestSample& sample) {
  const MonotonicTime now = sample.now;
  trackReads(sample, now - previous_.now > kMaxSampleGap);
  trackWrites(sample);
  previous_ = sample;

  StallVerdict verdict;
  verdict.caughtUp = caughtUp_;
  verdict.wasPaused = wasPaused_;
  verdict.lastRead = lastRead_;
  verdict.commitsWait = now - commitsWaitSince_;
  verdict.readsStalled = now - lastRead_ >= kStallAfter;
  verdict.writesStalled =
      verdict.commitsWait >= kStallAfter || now - writesWaitSince_.value_or(now) >= kStallAfter;
  if (sample.hasLeader) planProbes(sample, verdict);
  return verdict;
}

// A read that shows up after a pause may have completed before it, so it proves nothing about the present.
// The others may be far ahead by now, even if this node never noticed that it lost its leader.
void StallDetector::trackReads(const RequestSample& sample, bool paused) {
  if (sample.readsCompleted != previous_.readsCompleted && confirmRead(sample.now)) {
    lastRead_ = paused ? previous_.now : sample.now;
    caughtUp_ = true;
    wasPaused_ = false;
  }
  if (paused) wasPaused_ = true;
  if (paused || !sample.hasLeader) caughtUp_ = false;
  if (!sample.isMember) lastRead_ = sample.now;
}

// Where reads take about as long as their timeout, one of many succeeds. That must not end a stall, so a
// second read is tried at once. After a pause of the process, one read is enough.
bool StallDetector::confirmRead(MonotonicTime now) {
  if (wasPaused_ || previous_.now - lastRead_ < kStallAfter || now < secondReadDue_) return true;
  secondReadDue_ = now + kStallAfter;
  nextReadProbe_ = now;
  return false;
}

// Only a completed write stops the clock. A probe never starts it, or a slow cluster would probe for ever.
void StallDetector::trackWrites(const RequestSample& sample) {
  const bool completed = sample.writesCompleted != previous_.writesCompleted;
  const bool failed = sample.writesFailed != previous_.writesFailed;
  if (completed) writesWaitSince_.reset();
  if (!writesWaitSince_ && (sample.clientWritesWait || failed)) writesWaitSince_ = sample.now;
  if (!sample.isMember) writesWaitSince_.reset();
  if (!sample.uncommittedAfter || sample.uncommittedAfter != previous_.uncommittedAfter)
    commitsWaitSince_ = sample.now;
}

// A read probe does not wait for the one before it, which may have been lost. A write probe does, because
// each one may stay in the leader's log.
void StallDetector::planProbes(const RequestSample& sample, StallVerdict& verdict) {
  const MonotonicTime now = sample.now;
  const bool readIsDue = !caughtUp_ || now - lastRead_ >= kReadProbeAfter;
  if (readIsDue && (!sample.readProbeWaits || now >= nextReadProbe_)) {
    verdict.sendReadProbe = true;
    nextReadProbe_ = now + kReadProbeAfter;
  }
  const bool writeIsDue = now - writesWaitSince_.value_or(now) >= kWriteProbeAfter;
  if (writeIsDue && !sample.writeProbeWaits && now >= nextWriteProbe_) {
    verdict.sendWriteProbe = true;
    nextWriteProbe_ = now + kWriteProbeAfter / 2;
  }
}

}  // namespace clusterkit
