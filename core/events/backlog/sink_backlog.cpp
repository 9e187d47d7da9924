#include "events/backlog/sink_backlog.hpp"

#include <algorithm>
#include <utility>

#include "cluster/codec/event_codec.hpp"

namespace clusterkit {
namespace {

constexpr std::uint64_t kChunkEvents = 4096;
constexpr std::size_t kChunkBytes = std::size_t{256} << 10;
// A node that catches up applies very large batches, which a healthy disk must not lose.
constexpr std::size_t kMaxQueuedBytes = std::size_t{256} << 20,
                      kMaxQueuedBytesWhileHung = std::size_t{8} << 20;
constexpr Duration kJobHangsAfter = std::chrono::seconds(5);
constexpr Duration kUpkeepInterval = std::chrono::seconds(1);
constexpr Duration kLossShownFor = std::chrono::minutes(10);

std::size_t memoryOf(const std::vector<NewChunk>& chunks) {
  std::size_t bytes = 0;
  for (const NewChunk& chunk : chunks)
    bytes += sizeof chunk + chunk.records.size() + chunk.unencoded.size() * sizeof(ClusterEvent);
  return bytes;
}

}  // namespace

SinkBacklog::SinkBacklog(const Parts& parts, std::string sink, std::unique_ptr<BacklogDisk> disk,
                         std::uint64_t maxBytes)
    : parts_(parts),
      sink_(std::move(sink)),
      store_(std::make_shared<ChunkStore>(std::move(disk), maxBytes)),
      bytesGauge_(parts.metrics.gauge("clusterkit_sink_backlog_bytes",
                                      "Size of a hook sink's backlog on disk.", {{"sink", sink_}})),
      drops_(parts.metrics.counter("clusterkit_sink_backlog_drops_total",
                                   "Times that the backlog of a hook sink has dropped events.",
                                   {{"sink", sink_}})),
      wanted_(eventTypes().size(), true),
      upkeep_(parts.loop, [this] { startJob(); }) {}

void SinkBacklog::attach(const std::set<std::string, std::less<>>& types, EventTest passes,
                         std::function<void()> readable) {
  for (std::size_t i = 0; i < wanted_.size(); ++i)
    wanted_[i] = types.empty() || types.contains(eventTypes()[i]);
  passes_ = std::move(passes);
  readable_ = std::move(readable);
}

void SinkBacklog::setCursor(std::optional<EventSeq> delivered) {
  hasCursor_ = delivered.has_value();
  if (!delivered) return;
  copied_ = *delivered < cursor_ ? *delivered : std::max(copied_, *delivered);
  cursor_ = *delivered;
  if (page_ && page_->upTo <= cursor_) page_.reset();
}

// Copying begins when the sink is 25 % of the retained events behind. So a sink that keeps up costs no write,
// and an event is on disk long before a snapshot without it replaces the log that could produce it again.
void SinkBacklog::onState(const ClusterState& state, Events events) {
  if (!state.exists()) return;
  const bool isFirst = std::exchange(facts_, state.facts) == nullptr;
  dropped_ = EventSeq(state.oldestEvent().value - 1);
  const std::uint64_t newest = state.nextEvent.value - 1;
  const std::uint64_t retained = dropped_ ? state.events.size() : facts_->eventsRetain;
  if (hasCursor_ && newest > copied_.value + std::min(retained / 4, kChunkEvents)) {
    const bool hangs = busy_ && parts_.loop.now() - jobStart_ >= kJobHangsAfter;
    if (memoryOf(queue_) < (hangs ? kMaxQueuedBytesWhileHung : kMaxQueuedBytes)) {
      const std::uint64_t limit = std::max(copied_, dropped_).value + events.size() + 4 * kChunkEvents;
      copyUpTo(EventSeq(std::min(newest, limit)), state.events, events);
    } else if (copied_ < dropped_) {
      copied_ = dropped_;
      reportLoss("the disk is too slow for the backlog");
    }
  }
  window_ = state.events;
  if (isFirst || !queue_.empty()) startJob();
}

// A command with more events than the state retains has some that are in neither window.
void SinkBacklog::copyUpTo(EventSeq last, const EventWindow& current, Events events) {
  while (copied_ < last) {
    const EventSeq seq(copied_.value + 1);
    const EventWindow& window = current.contains(seq) ? current : window_;
    copied_ = seq;
    if (window.contains(seq)) {
      NewChunk& chunk = chunkFor(seq, Form::Record);
      if (wanted_[window.typeOf(seq)] && (!passes_ || passes_(decodeEvent(window.recordOf(seq)))))
        appendChunkRecord(chunk.records, window.recordOf(seq));
    } else if (!events.empty() && seq >= events.front()->seq && seq <= events.back()->seq) {
      const auto& event = events[seq.value - events.front()->seq.value];
      NewChunk& chunk = chunkFor(seq, Form::Unencoded);
      if (wanted_[event->body.index()] && (!passes_ || passes_(*event))) chunk.unencoded.push_back(event);
    } else {
      EventSeq available(dropped_.value + 1);
      if (!window_.empty() && window_.oldest() > seq) available = std::min(available, window_.oldest());
      if (!events.empty() && events.front()->seq > seq) available = std::min(available, events.front()->seq);
      copied_ = EventSeq(available.value - 1);
    }
  }
}

NewChunk& SinkBacklog::chunkFor(EventSeq seq, Form form) {
  const EventSeq previous(seq.value - 1);
  const auto continues = [previous, form](const NewChunk& chunk) {
    return chunk.range.upTo == previous && chunk.records.size() < kChunkBytes &&
           (form == Form::Record ? chunk.unencoded.empty() : chunk.unencoded.size() < kChunkEvents);
  };
  if (queue_.empty() || !continues(queue_.back())) queue_.push_back({{previous, seq, {}}});
  NewChunk& chunk = queue_.back();
  chunk.range.upTo = seq;
  chunk.range.cluster = facts_->idAt(seq);
  return chunk;
}

std::optional<SinkBacklog::Step> SinkBacklog::next(EventSeq after) {
  if (!page_ || after < page_->after || after >= page_->upTo) {
    page_.reset();
    wantedPage_ = BacklogPage{after, dropped_};
    if (!readFailed_) startJob();
    return std::nullopt;
  }
  const EventSeq end = std::min(page_->upTo, dropped_);
  const auto found = std::partition_point(page_->events.begin(), page_->events.end(),
                                          [after](const auto& event) { return event->seq <= after; });
  if (found == page_->events.end() || (*found)->seq > end) return Step{end, nullptr, page_->lost};
  return Step{(*found)->seq, *found};
}

void SinkBacklog::startJob() {
  if (busy_) return;
  jobStart_ = parts_.loop.now();
  // The job is shared, so that its chunks can be taken back if the worker refuses it.
  auto job = std::make_shared<ChunkStore::Job>(
      ChunkStore::Job{facts_, cursor_, std::exchange(queue_, {}), wantedPage_});
  auto done = lifetime_.guard([this, reads = wantedPage_.has_value()](ChunkStore::Report report) {
    readFailed_ = reads && !report.page;
    finishJob(std::move(report));
  });
  busy_ = parts_.diskWorker.tryRun([&loop = parts_.loop, store = store_, job, done] {
    loop.post([finish = done, report = store->run(std::move(*job))]() mutable { finish(std::move(report)); });
  });
  if (busy_) return;
  queue_ = std::move(job->chunks);
  upkeep_.startAfter(kUpkeepInterval);
}

void SinkBacklog::finishJob(ChunkStore::Report report) {
  busy_ = false;
  bytes_ = report.bytes;
  bytesGauge_.set(static_cast<double>(bytes_));
  if (error_.empty() && !report.error.empty())
    parts_.log.warn("sink_backlog_failed", {{"sink", sink_}, {"reason", report.error}});
  error_ = std::move(report.error);
  if (!report.loss.empty()) reportLoss(report.loss);
  // The upkeep removes delivered chunks, repeats what has failed, and gives way when the disk fills up.
  if (bytes_ != 0 || !error_.empty()) upkeep_.startAfter(kUpkeepInterval);
  if (report.page) {
    page_ = std::move(report.page);
    wantedPage_.reset();
    if (readable_) readable_();
  }
  if (!queue_.empty() || (wantedPage_ && !readFailed_)) startJob();
}

void SinkBacklog::reportLoss(const std::string& reason) {
  if (loss_.empty() || parts_.loop.now() - lostAt_ >= kLossShownFor)
    parts_.log.error("sink_backlog_dropped", {{"sink", sink_}, {"reason", reason}});
  drops_.add(1);
  loss_ = reason;
  lostAt_ = parts_.loop.now();
}

std::string SinkBacklog::problem() const {
  const bool recent = !loss_.empty() && parts_.loop.now() - lostAt_ < kLossShownFor;
  return recent ? "events were dropped: " + loss_ : error_;
}

// Files that remain count as the backlog of a missing sink after the node's next start.
void SinkBacklog::discard() {
  bytesGauge_.set(0);
  const auto failed = [&log = parts_.log, sink = sink_](const std::string& reason) {
    if (!reason.empty()) log.warn("sink_backlog_failed", {{"sink", sink}, {"reason", reason}});
  };
  const bool taken = parts_.diskWorker.tryRun([store = store_, failed] {
    failed(store->run({std::make_shared<ClusterFacts>(), EventSeq(UINT64_MAX)}).error);
  });
  if (!taken) failed("the disk worker is busy");
}

}  // namespace clusterkit
