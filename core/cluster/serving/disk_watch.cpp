#include "cluster/serving/disk_watch.hpp"

#include <algorithm>
#include <utility>

#include "cluster/serving/stall_detector.hpp"

namespace clusterkit {
namespace {

constexpr int kSlowScore = 2, kMaxScore = 3;

}  // namespace

DiskWatch::Verdict DiskWatch::observe(MonotonicTime now, std::uint64_t submitted, std::uint64_t durable) {
  // The time in which the process did not run is not the disk's fault.
  const Duration gap = now - std::exchange(sampledAt_, now);
  if (busySince_ && gap > StallDetector::kMaxSampleGap) *busySince_ += gap;
  if (std::exchange(durable_, durable) != durable) {
    noteWrite(now - busySince_.value_or(now));
    busySince_.reset();
    idleSince_ = now;
  }
  if (submitted > durable && !busySince_) busySince_ = now;

  Verdict verdict;
  verdict.sendProbe = wantsProbe(now, submitted);
  const Duration waited = now - busySince_.value_or(now);
  verdict.delay = std::max(slowWrite_, waited >= kHangingWrite ? waited : Duration());
  return verdict;
}

void DiskWatch::noteWrite(Duration took) {
  const bool slow = took >= kSlowWrite;
  score_ = std::clamp(score_ + (slow ? 1 : -1), 0, kMaxScore);
  if (slow && score_ >= kSlowScore) slowWrite_ = took;
  if (score_ == 0) slowWrite_ = {};
}

bool DiskWatch::wantsProbe(MonotonicTime now, std::uint64_t submitted) {
  if (submitted > lastProbe_) probes_ = 0;
  if (score_ == 0 || busySince_ || now - idleSince_ < kProbeInterval) return false;
  if (probes_ == kMaxProbes) {
    score_ = 0;
    slowWrite_ = {};
    return false;
  }
  ++probes_;
  lastProbe_ = submitted + 1;
  idleSince_ = now;
  return true;
}

}  // namespace clusterkit
