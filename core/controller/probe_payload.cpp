#include "controller/probe_payload.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// Questions for the time alone have this bit, so that they never meet those of failure detection.
constexpr std::uint64_t kForTime = std::uint64_t{1} << 62;
constexpr Duration kRefresh = 500ms;

}  // namespace

ProbePayload::ProbePayload(EventLoop& loop, Coordinator& coordinator, HeldBack heldBack)
    : loop_(loop), coordinator_(coordinator), heldBack_(std::move(heldBack)), lastQuestion_(kForTime) {}

ProbePayload::~ProbePayload() {
  if (waitEnds_) loop_.cancel(waitEnds_);
}

void ProbePayload::setOthers(std::vector<MemberId> others) {
  others_ = std::move(others);
  std::erase_if(fullDisks_, [this](MemberId member) {
    return std::find(others_.begin(), others_.end(), member) == others_.end();
  });
  coordinator_.clock().setOthers(others_);
}

Probe ProbePayload::question(MemberId to, std::uint64_t sequence) {
  lookAround();
  coordinator_.clock().asked(to, sequence, loop_.now());
  Probe probe{sequence, coordinator_.clock().tell(now()), {}};
  if (news_ != NodeConditions()) probe.news = news_;
  return probe;
}

void ProbePayload::answered(MemberId from, const ProbeAnswer& answer) {
  coordinator_.clock().answered(from, answer.sequence, answer.time, now());
  if (answer.diskFull)
    fullDisks_.insert(from);
  else
    fullDisks_.erase(from);
  if (waiting_ && coordinator_.clock().isKnown()) goOn();
}

void ProbePayload::agreeOnTime(Task then) {
  if (coordinator_.clock().isKnown()) return then();
  waiting_ = std::move(then);
  for (const MemberId member : others_)
    (void)coordinator_.peers().send(member, Lane::Control, question(member, ++lastQuestion_),
                                    loop_.now() + kClockWait);
  waitEnds_ = loop_.timerAfter(kClockWait, [this] {
    waitEnds_ = {};
    coordinator_.clock().trustOwn(now());
    goOn();
  });
}

void ProbePayload::goOn() {
  if (waitEnds_) loop_.cancel(std::exchange(waitEnds_, {}));
  std::exchange(waiting_, {})();
}

void ProbePayload::leaveOffice() {
  if (waitEnds_) loop_.cancel(std::exchange(waitEnds_, {}));
  waiting_.reset();
  fullDisks_.clear();
}

ProbeAnswer ProbePayload::answerTo(const Probe& probe) const {
  return {probe.sequence, coordinator_.boot(), loop_.wall(), coordinator_.storeIsFull()};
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
  NodeConditions news;
  news.fullDisks.assign(fullDisks_.begin(), fullDisks_.end());
  if (coordinator_.storeIsFull()) news.fullDisks.push_back(coordinator_.self());
  news.heldBack = heldBack_();
  for (const auto& [member, ahead] : coordinator_.clock().wrongClocks(now()))
    news.wrongClocks.push_back({member, std::chrono::round<std::chrono::seconds>(ahead)});
  if (const Duration own = coordinator_.clock().ahead(now());
      std::chrono::abs(own) > ClusterClock::kTolerated)
    news.wrongClocks.push_back({coordinator_.self(), std::chrono::round<std::chrono::seconds>(own)});
  take(std::move(news));
}

void ProbePayload::take(NodeConditions news) {
  if (news == news_) return;
  news_ = std::move(news);
  if (listener_) listener_(news_);
}

}  // namespace clusterkit
