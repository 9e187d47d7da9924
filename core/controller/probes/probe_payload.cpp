#include "controller/probes/probe_payload.hpp"

#include <algorithm>
#include <utility>

#include "cluster/replication/serving_monitor.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// The probes of probeAll() have this bit in their sequence number, so that they never collide with
// those of the failure detector.
constexpr std::uint64_t kForTime = std::uint64_t{1} << 62;
constexpr Duration kRefresh = 500ms;

}  // namespace

ProbePayload::ProbePayload(EventLoop& loop, Coordinator& coordinator, AddDecisions addDecisions)
    : loop_(loop),
      coordinator_(coordinator),
      addDecisions_(std::move(addDecisions)),
      lastProbe_(kForTime),
      waitEnds_(loop, [this] {
        coordinator_.clock().trustOwn(now());
        goOn();
      }) {}

void ProbePayload::setOthers(std::vector<MemberId> others) {
  others_ = std::move(others);
  std::erase_if(fullDisks_, [this](MemberId member) {
    return std::find(others_.begin(), others_.end(), member) == others_.end();
  });
  std::erase_if(troubled_, [this](const auto& item) { return std::ranges::count(others_, item.first) == 0; });
  coordinator_.clock().setOthers(others_);
}

Probe ProbePayload::question(MemberId to, std::uint64_t sequence) {
  lookAround();
  coordinator_.clock().asked(to, sequence, loop_.now());
  Probe probe{sequence, coordinator_.clock().issueTimestamp(now()), {}};
  if (conditions_ != NodeConditions()) probe.news = conditions_;
  return probe;
}

void ProbePayload::answered(MemberId from, const ProbeAnswer& response) {
  coordinator_.clock().answered(from, response.sequence, response.time, now());
  if (response.diskFull)
    fullDisks_.insert(from);
  else
    fullDisks_.erase(from);
  if (response.stalled || response.diskDelay > Duration())
    troubled_[from] = response;
  else
    troubled_.erase(from);
  if (waiting_ && coordinator_.clock().isKnown()) goOn();
}

void ProbePayload::agreeOnTime(Task then) {
  if (coordinator_.clock().isKnown()) return then();
  waiting_ = std::move(then);
  probeAll(kClockWait);
  waitEnds_.startAfter(kClockWait);
}

void ProbePayload::probeAll(Duration timeout) {
  for (const MemberId member : others_) probeOne(member, timeout);
}

void ProbePayload::probeOne(MemberId member, Duration timeout) {
  (void)coordinator_.peers().send(member, Lane::Control, question(member, ++lastProbe_),
                                  loop_.now() + timeout);
}

void ProbePayload::goOn() {
  waitEnds_.cancel();
  std::exchange(waiting_, {})();
}

void ProbePayload::leaveOffice() {
  waitEnds_.cancel();
  waiting_.reset();
  fullDisks_.clear();
  troubled_.clear();
}

bool ProbePayload::hasFullDisk(MemberId member) const {
  return member == coordinator_.self() ? coordinator_.storeIsFull() : fullDisks_.contains(member);
}

Duration ProbePayload::diskDelayOf(MemberId member) const {
  if (member == coordinator_.self()) return coordinator_.serving().status().diskDelay;
  const auto found = troubled_.find(member);
  return found != troubled_.end() ? found->second.diskDelay : Duration();
}

ProbeAnswer ProbePayload::answerTo(const Probe& probe) const {
  const ServingStatus serving = coordinator_.serving().status();
  return {probe.sequence,    coordinator_.boot(), loop_.wall(), coordinator_.storeIsFull(),
          serving.diskDelay, serving.isStalled(), ownSinks(),   lags_ && lags_()};
}

void ProbePayload::heard(const Probe& probe) {
  if (probe.time == WallTime() || coordinator_.leading()) return;
  coordinator_.clock().heard(probe.time, now());
  take(probe.news.value_or(NodeConditions()));
}

void ProbePayload::lookAround() {
  if (loop_.now() - refreshedAt_ >= kRefresh) refresh();
}

void ProbePayload::refresh() {
  refreshedAt_ = loop_.now();
  NodeConditions conditions;
  conditions.fullDisks.assign(fullDisks_.begin(), fullDisks_.end());
  if (coordinator_.storeIsFull()) conditions.fullDisks.push_back(coordinator_.self());
  addDecisions_(conditions);
  for (const auto& [member, ahead] : coordinator_.clock().wrongClocks(now()))
    conditions.wrongClocks.push_back({member, std::chrono::round<std::chrono::seconds>(ahead)});
  if (const Duration own = coordinator_.clock().ahead(now());
      std::chrono::abs(own) > ClusterClock::kTolerated)
    conditions.wrongClocks.push_back({coordinator_.self(), std::chrono::round<std::chrono::seconds>(own)});
  addServingProblems(conditions);
  take(std::move(conditions));
}

void ProbePayload::addServingProblems(NodeConditions& conditions) const {
  const auto add = [&conditions](MemberId node, const ProbeAnswer& response) {
    if (response.diskDelay > Duration()) conditions.slowDisks.push_back({node, response.diskDelay});
    if (response.stalled) conditions.stalledNodes.push_back(node);
  };
  add(coordinator_.self(), answerTo({}));
  for (const auto& [node, response] : troubled_)
    if (coordinator_.current().isLiveMember(node)) add(node, response);
  conditions.commitWait = coordinator_.serving().commitWait();
}

void ProbePayload::take(NodeConditions conditions) {
  coordinator_.serving().setConditions(conditions);
  if (conditions == conditions_) return;
  conditions_ = std::move(conditions);
  if (listener_) listener_(conditions_);
}

}  // namespace clusterkit
