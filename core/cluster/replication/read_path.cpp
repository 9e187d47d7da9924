#include "cluster/replication/read_path.hpp"

#include <algorithm>
#include <utility>

#include "cluster/serving/stall_detector.hpp"

namespace clusterkit {
namespace {

Failure late(const SharedEngineStatus& engine) {
  if (engine && engine->stopsWrites()) return {Status::Timeout, engine->text};
  if (engine && engine->quorumOutside)
    return {Status::Timeout, engine->name + " did not confirm the read in time"};
  return {Status::Timeout, "no quorum confirmed the read in time"};
}

Result<LogIndex> resultOf(const CallOutcome& outcome, const SharedEngineStatus& engine) {
  if (outcome.ok()) return outcome.index();
  // A consensus that gives up without another reason has found no quorum.
  if (outcome.status == Status::Timeout || (outcome.status == Status::Unavailable && outcome.text.empty()))
    return late(engine);
  return Failure{outcome.status, outcome.text.empty() ? std::string(name(outcome.status)) : outcome.text};
}

}  // namespace

void ReadPath::barrier(MonotonicTime deadline, ReadHandler handler) {
  if (!gathering_) {
    gathering_ = std::make_shared<Group>();
    loop_.atTurnEnd(lifetime_.guard([this] { ask(); }));
  }
  gathering_->readers.push_back({deadline, std::move(handler)});
}

void ReadPath::ask() {
  const SharedGroup group = std::exchange(gathering_, nullptr);
  watch(group);
  send(group);
}

void ReadPath::resume() {
  if (!std::exchange(held_, false)) return;
  loop_.post(lifetime_.guard([this] {
    for (const auto& parked : std::exchange(parked_, {}))
      if (const SharedGroup group = parked.lock()) send(group);
  }));
}

void ReadPath::send(const SharedGroup& group) {
  if (held_) {
    if (parked_.size() == parked_.capacity())
      std::erase_if(parked_, [](const auto& parked) { return parked.expired(); });
    return parked_.push_back(group);
  }
  consensus_.barrier(
      [this, alive = lifetime_.watch(), group, asked = loop_.now()](const CallOutcome& outcome) {
        if (!alive.expired() && held_) return send(group);
        if (!alive.expired()) loop_.cancel(group->timer);
        // A read that takes as long as a stall does not show that the node serves: most clients have given up.
        const bool inTime = !alive.expired() && loop_.now() - asked <= StallDetector::kStallAfter;
        if (inTime && outcome.ok() && !group->readers.empty()) ++completed_;
        const bool explain = !outcome.ok() && !alive.expired();
        const Result<LogIndex> result = resultOf(outcome, explain ? consensus_.engine() : nullptr);
        for (Reader& reader : std::exchange(group->readers, {})) reader.handler(result);
      });
}

void ReadPath::watch(const SharedGroup& group) {
  const auto sooner = [](const Reader& a, const Reader& b) { return a.deadline < b.deadline; };
  const auto first = std::min_element(group->readers.begin(), group->readers.end(), sooner);
  group->timer = loop_.timerAt(first->deadline, lifetime_.guard([this, group] { expire(group); }));
}

void ReadPath::expire(const SharedGroup& group) {
  const auto inTime = [now = loop_.now()](const Reader& reader) { return now < reader.deadline; };
  const auto overdue = std::stable_partition(group->readers.begin(), group->readers.end(), inTime);
  std::vector<Reader> expired(std::make_move_iterator(overdue),
                              std::make_move_iterator(group->readers.end()));
  group->readers.erase(overdue, group->readers.end());
  if (!group->readers.empty()) watch(group);
  for (Reader& reader : expired) reader.handler(late(consensus_.engine()));
}

}  // namespace clusterkit
