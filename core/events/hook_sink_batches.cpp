// How a HookSink delivers the waiting events together, to a port that takes batches.
#include <algorithm>
#include <bit>
#include <utility>

#include "events/hook_sink.hpp"

namespace clusterkit {

// A sink may leave out the events of a batch that it already has, which must not apply to a replay.
bool HookSink::takesBatchFrom(const ClusterEvent& first) const {
  return port_->maxBatch() > 1 && rules_.delivery.concurrency == 1 && first.seq > replayEnd_ &&
         !std::holds_alternative<Gap>(first.body);
}

void HookSink::deliverBatch(Delivery first, MonotonicTime deadline) {
  const MonotonicTime now = parts_.loop.now();
  const std::size_t limit = suspects_.any() ? 1 : std::min(batchSize_.get(), port_->maxBatch());
  std::vector<DeliveryId> ids;
  std::vector<OutgoingEvent> events;
  Batch batch;
  std::size_t bytes = 0;
  for (std::optional<Delivery> next = std::move(first); next;) {
    auto line = jsonOf(*next->event);
    bytes += line->size();
    if (!ids.empty() && bytes > CK_SINK_MAX_BATCH_BYTES) {
      schedule_.putBack(next->id, now, {});
      break;
    }
    ids.push_back(next->id);
    batch.push_back(next->event);
    events.push_back({next->event, std::move(line), next->attempt, deadline});
    next = ids.size() < limit ? schedule_.nextOfBatch(*state_) : std::nullopt;
  }
  // After a crash, both ends of the batch are suspects, so the events between them come one at a time.
  const EventSeq last = events.back().event->seq;
  if (parts_.crashes && ids.size() > 1) parts_.crashes->begun(last);
  port_->deliverBatch(
      std::move(events),
      lifetime_.guard([this, ids = std::move(ids), batch = std::move(batch), last, now](SinkAnswer response) {
        statistics_.addDuration(parts_.loop.now() - now);
        if (parts_.crashes && ids.size() > 1) parts_.crashes->ended(last);
        batchAnswered(ids, batch, std::move(response), parts_.loop.now() - now);
      }));
}

// Any event of a batch may have caused its failure, so only an event that fails alone is blamed.
void HookSink::batchAnswered(const std::vector<DeliveryId>& ids, const Batch& batch, SinkAnswer response,
                             Duration took) {
  const bool ok = response.status == Status::Ok;
  const bool failed = !ok && !isProgress(response);
  const bool backsOff = batchSize_.learn(ids.size(), response, took) == BatchSize::Next::AfterBackoff;
  if (ids.size() == 1) return answered(ids.front(), std::move(response));
  const EventSeq first = underWay_.extract(ids.front()).mapped().event->seq;
  if (parts_.crashes) parts_.crashes->ended(first);
  const std::size_t taken = ok ? ids.size() : std::min<std::size_t>(response.done, ids.size() - 1);
  std::size_t finished = 0;
  for (std::size_t i = 0; i < taken; ++i) {
    noteCall(*batch[i], {});
    finished += schedule_.finish(ids[i]) ? 1 : 0;
  }
  const Duration pause =
      backsOff ? std::min(rules_.delivery.backoff, rules_.delivery.maxBackoff) : response.retryAfter;
  for (std::size_t i = taken; i < ids.size(); ++i)
    schedule_.putBack(ids[i], parts_.loop.now(), i == taken ? pause : Duration());
  if (!failed && notices_.empty()) lastError_.clear();
  if (failed && phase_ == Phase::Running) {
    lastError_ = response.text;
    if (std::has_single_bit(statistics_.addRetry()))
      parts_.log.warn("sink_batch_failed",
                      {{"sink", rules_.name}, {"seq", first}, {"reason", response.text}});
  }
  if (finished != 0) {
    statistics_.addDelivered(finished);
    saves_.addDelivery();
    save();
  }
  pump();
}

}  // namespace clusterkit
