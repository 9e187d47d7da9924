#include "controller/liveness/failure_detector.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {

namespace {

// Inquiries that nobody answers at all before the leader trusts its own eyes.
constexpr std::uint32_t kMaxSilentInquiries = 2;
// A node that has just joined may not listen yet when the first probe comes; it waits for its partitions
// until one is answered.
constexpr Duration kFirstContact = std::chrono::milliseconds(40);
constexpr int kMaxProbeBatches = 5;  // The limit is per interval.

// After a probe without an answer the next one goes out this much earlier. Not where one failure makes a suspect.
Duration hurryOf(const FailureDetectorOptions& options) {
  return options.threshold >= 3 ? options.timeout / 2 : Duration{};
}

}  // namespace

void FailureDetector::reset(MonotonicTime now) {
  std::vector<WatchedNode> nodes;
  for (const auto& [member, watch] : watches_) nodes.push_back({member, watch.status, watch.incarnation});
  watches_.clear();
  outputs_.clear();
  plannedWake_.reset();
  setNodes(nodes, now);
}

void FailureDetector::configure(const FailureDetectorOptions& options, MonotonicTime now) {
  if (options == options_) return;
  options_ = options;
  reset(now);
}

void FailureDetector::setNodes(std::span<const WatchedNode> nodes, MonotonicTime now) {
  std::map<MemberId, Watch> next;
  std::size_t fresh = 0;
  for (const WatchedNode& node : nodes) {
    if (node.member == self_ || node.status == NodeStatus::Left) continue;
    const auto known = watches_.find(node.member);
    if (known != watches_.end() && known->second.incarnation == node.incarnation) {
      known->second.status = node.status;
      next.emplace(node.member, std::move(known->second));
      continue;
    }
    Watch watch;
    watch.status = node.status;
    watch.incarnation = node.incarnation;
    watch.watchedSince = now;
    // New ones are spread over the interval, so that probes do not go out in one burst.
    watch.nextProbeAt = now + options_.interval * fresh++ / std::max<std::size_t>(nodes.size(), 1);
    next.emplace(node.member, std::move(watch));
  }
  watches_ = std::move(next);
  plannedWake_ = nextWake();
}

std::vector<DetectorOutput> FailureDetector::tick(MonotonicTime now) {
  forgiveStandstill(now);
  gatherProbes(now);
  const bool mayJudge = majorityAnswers(now);
  const Duration connecting = connectTime();
  for (auto& [node, watch] : watches_) {
    expireProbe(watch, now);
    if (watch.verdict == Verdict::Unknown && now - watch.watchedSince < connecting &&
        std::ranges::count(voters_, node) == 0)
      watch.failures = 0;
    closeInquiry(watch, now);
    if (mayJudge) {
      investigate(node, watch, now);
    } else {
      discount(watch);
    }
    judge(node, watch);
    sendProbe(node, watch, now);
  }
  plannedWake_ = nextWake();
  return std::exchange(outputs_, {});
}

// A new leader has no connection to the nodes that do not vote. Their first response needs the handshakes of
// TCP, of the encryption and of the transport, in both directions. On a local network this is less than one
// timeout.
Duration FailureDetector::connectTime() const {
  constexpr int kRoundTrips = 16, kMaxTimeouts = 8;
  Duration longest{};
  for (const auto& [node, watch] : watches_) longest = std::max(longest, watch.roundTrip);
  return std::min<Duration>(kRoundTrips * longest, kMaxTimeouts * options_.timeout);
}

// The first contact may need a new connection, and is not hurried.
Duration FailureDetector::headStart(const Watch& watch) const {
  return watch.failures == 0 && watch.verdict == Verdict::Alive ? hurryOf(options_) : Duration{};
}

MonotonicTime FailureDetector::endOfProbe(const Watch& watch) const {
  return watch.probe->sentAt + options_.timeout - headStart(watch);
}

// A helper denies only after its timeout. By then another one that reaches the node has had its time, too.
MonotonicTime FailureDetector::endOf(const Inquiry& inquiry) const {
  return inquiry.askedAt + options_.timeout + options_.helperMargin / (inquiry.denials > 0 ? 4 : 1);
}

// When this process did not run, answers may wait unread. Each request gets more time only once: a leader whose turns
// are long again and again must still come to a verdict.
void FailureDetector::forgiveStandstill(MonotonicTime now) {
  if (!plannedWake_ || now - *plannedWake_ <= options_.interval / 2) return;
  const MonotonicTime until = now + std::min<Duration>(options_.timeout, (now - *plannedWake_) / 2);
  for (auto& [node, watch] : watches_) {
    if (watch.probe && endOfProbe(watch) < until && !std::exchange(watch.probe->forgiven, true))
      watch.probe->sentAt += until - endOfProbe(watch);
    if (watch.inquiry && endOf(*watch.inquiry) < until && !std::exchange(watch.inquiry->forgiven, true))
      watch.inquiry->askedAt += until - endOf(*watch.inquiry);
  }
}

// A probe that is due takes along those of healthy nodes that are due soon. They stay together from then on, so
// the leader of any number of nodes wakes only a few times per interval. No probe is ever delayed.
void FailureDetector::gatherProbes(MonotonicTime now) {
  const auto isHealthyAndDue = [](const Watch& watch, MonotonicTime by) {
    return watch.verdict == Verdict::Alive && watch.failures == 0 && !watch.probe && watch.nextProbeAt <= by;
  };
  if (std::ranges::none_of(watches_, [&](const auto& item) { return isHealthyAndDue(item.second, now); }))
    return;
  for (auto& [node, watch] : watches_)
    if (isHealthyAndDue(watch, now + options_.interval / kMaxProbeBatches)) watch.nextProbeAt = now;
}

void FailureDetector::expireProbe(Watch& watch, MonotonicTime now) {
  if (!watch.probe || now < endOfProbe(watch)) return;
  const Duration early = headStart(watch);
  watch.overtaken = early > Duration{} ? watch.probe : std::nullopt;
  watch.nextProbeAt -= early;
  watch.probe.reset();
  ++watch.failures;
}

void FailureDetector::sendProbe(MemberId node, Watch& watch, MonotonicTime now) {
  const bool isDue = !watch.probe && now >= watch.nextProbeAt;
  const bool again = watch.probe && watch.verdict == Verdict::Unknown && now >= watch.probe->repeatAt;
  if (!isDue && !again) return;
  ++lastSeq_;
  if (isDue) {
    watch.probe = Probe{lastSeq_, lastSeq_, now, now + kFirstContact};
    watch.nextProbeAt = now + options_.interval;
  } else {
    watch.probe->lastSeq = lastSeq_;
    watch.probe->repeatAt = now + kFirstContact;
  }
  outputs_.emplace_back(SendProbe{node, lastSeq_});
}

void FailureDetector::closeInquiry(Watch& watch, MonotonicTime now) {
  if (!watch.inquiry) return;
  const bool over = now >= endOf(*watch.inquiry);
  if (!over && !watch.inquiry->unanswered.empty()) return;
  if (watch.inquiry->denials > 0) {
    watch.confirmation = Confirmation::Lost;
  } else if (++watch.silentInquiries >= kMaxSilentInquiries) {
    watch.confirmation = Confirmation::Lost;
  }
  watch.inquiry.reset();
}

void FailureDetector::investigate(MemberId node, Watch& watch, MonotonicTime now) {
  if (watch.status == NodeStatus::Down || watch.inquiry || watch.confirmation == Confirmation::Lost) return;
  if (watch.failures < suspectAt()) return;
  std::vector<MemberId> helpers = chooseHelpers(node, now);
  if (helpers.empty()) {  // nobody to ask: the leader's own view decides
    watch.confirmation = Confirmation::Lost;
    return;
  }
  ++lastSeq_;
  for (const MemberId helper : helpers) outputs_.emplace_back(AskIndirect{helper, node, lastSeq_});
  watch.inquiry = Inquiry{lastSeq_, now, std::move(helpers)};
}

// What is seen while the leader itself is cut off proves nothing, also when the others are back.
void FailureDetector::discount(Watch& watch) {
  watch.failures = std::min(watch.failures, suspectAt());
  watch.confirmation = Confirmation::None;
  watch.inquiry.reset();
}

void FailureDetector::judge(MemberId node, Watch& watch) {
  if (watch.failures < suspectAt() || watch.verdict == Verdict::Down) return;
  const bool lost = watch.confirmation == Confirmation::Lost;
  if (lost && watch.failures >= options_.threshold) {
    setVerdict(node, watch, Verdict::Down);
  } else if (!watch.linkBroken || lost) {  // over a link known as broken, failures alone say nothing
    setVerdict(node, watch, Verdict::Suspect);
  }
}

void FailureDetector::probeAnswered(MemberId node, std::uint64_t seq, MonotonicTime now) {
  const auto found = watches_.find(node);
  if (found == watches_.end()) return;
  Watch& watch = found->second;
  const auto isOf = [seq](const std::optional<Probe>& probe) {
    return probe && seq >= probe->firstSeq && seq <= probe->lastSeq;
  };
  if (!isOf(watch.probe) && !(isOf(watch.overtaken) && now <= watch.overtaken->sentAt + options_.timeout))
    return;
  watch.roundTrip = now - (isOf(watch.probe) ? watch.probe : watch.overtaken)->sentAt;
  watch.probe.reset();
  watch.overtaken.reset();
  signOfLife(node, watch, now);
  if (!watch.linkBroken) return;
  watch.linkBroken = false;
  outputs_.emplace_back(LinkChange{node, MemberId(), LinkChange::State::Healed});
}

void FailureDetector::indirectAnswer(MemberId target, MemberId via, std::uint64_t seq, Reachability result,
                                     MonotonicTime now) {
  const auto found = watches_.find(target);
  if (found == watches_.end() || !found->second.inquiry || found->second.inquiry->seq != seq) return;
  Watch& watch = found->second;
  if (std::erase(watch.inquiry->unanswered, via) == 0) return;
  watch.silentInquiries = 0;
  if (result == Reachability::Unreachable) {
    ++watch.inquiry->denials;
    return;
  }
  signOfLife(target, watch, now);
  if (watch.linkBroken) return;
  watch.linkBroken = true;
  outputs_.emplace_back(LinkChange{target, via, LinkChange::State::Broken});
}

void FailureDetector::signOfLife(MemberId node, Watch& watch, MonotonicTime now) {
  watch.failures = 0;
  watch.silentInquiries = 0;
  watch.confirmation = Confirmation::None;
  watch.inquiry.reset();
  watch.seenAt = now;
  setVerdict(node, watch, Verdict::Alive);
}

void FailureDetector::setVerdict(MemberId node, Watch& watch, Verdict verdict) {
  if (watch.verdict == verdict) return;
  watch.verdict = verdict;
  outputs_.emplace_back(VerdictChange{node, verdict});
}

bool FailureDetector::answers(const Watch& watch, MonotonicTime now) const {
  const bool mayStillAnswer =
      watch.failures == 1 && watch.overtaken && now <= watch.overtaken->sentAt + options_.timeout;
  return (watch.failures == 0 || mayStillAnswer) && !watch.linkBroken && watch.seenAt &&
         now - *watch.seenAt <= options_.interval + options_.timeout;
}

std::size_t FailureDetector::answeringOf(const std::vector<MemberId>& members, MonotonicTime now) const {
  std::size_t answering = 0;
  for (const MemberId member : members) {
    const auto found = watches_.find(member);
    // One lost probe is forgiven; a cut of the leader's network is older than this when it could condemn
    // anybody.
    const Duration patience = options_.interval + options_.timeout + options_.timeout / 2 - hurryOf(options_);
    const bool here = member == self_ || (found != watches_.end() && found->second.seenAt &&
                                          now - *found->second.seenAt <= patience);
    answering += here ? 1 : 0;
  }
  return answering;
}

bool FailureDetector::majorityAnswers(MonotonicTime now) const {
  if (holders_) return !holders_->empty() && 2 * answeringOf(*holders_, now) >= holders_->size();
  return voters_.empty() || answeringOf(voters_, now) > voters_.size() / 2;
}

// Others that answer just now, taken in turn.
std::vector<MemberId> FailureDetector::chooseHelpers(MemberId target, MonotonicTime now) {
  std::vector<MemberId> able;
  for (const auto& [member, watch] : watches_) {
    if (member != target && answers(watch, now)) able.push_back(member);
  }
  const std::size_t count = std::min<std::size_t>(able.size(), options_.helpers);
  std::vector<MemberId> chosen;
  for (std::size_t i = 0; i < count; ++i) chosen.push_back(able[(nextHelper_ + i) % able.size()]);
  nextHelper_ += count;
  return chosen;
}

Verdict FailureDetector::verdictOf(MemberId node) const {
  const auto found = watches_.find(node);
  return found == watches_.end() ? Verdict::Unknown : found->second.verdict;
}

std::optional<MonotonicTime> FailureDetector::lastSeen(MemberId node) const {
  const auto found = watches_.find(node);
  return found == watches_.end() ? std::nullopt : found->second.seenAt;
}

bool FailureDetector::awaitsVerdict() const {
  return std::ranges::any_of(watches_,
                             [](const auto& item) { return item.second.inquiry && !item.second.linkBroken; });
}

MonotonicTime FailureDetector::nextWake() const {
  MonotonicTime wake = MonotonicTime::max();
  for (const auto& [node, watch] : watches_) {
    wake = std::min(wake, watch.probe ? endOfProbe(watch) : watch.nextProbeAt);
    if (watch.probe && watch.verdict == Verdict::Unknown) wake = std::min(wake, watch.probe->repeatAt);
    if (watch.inquiry) wake = std::min(wake, endOf(*watch.inquiry));
  }
  return wake;
}

}  // namespace clusterkit
