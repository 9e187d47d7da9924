#include "events/backlog/chunk_store.hpp"

#include <algorithm>
#include <system_error>
#include <utility>

#include "cluster/codec/event_codec.hpp"

namespace clusterkit {
namespace {

constexpr std::uint64_t kSmallChunk = std::uint64_t{32} << 10;

}  // namespace

template <class Step>
void ChunkStore::attempt(const Step& step) try {
  step();
} catch (const std::system_error& error) {
  report_.error = error.what();
}

ChunkStore::Report ChunkStore::run(Job job) {
  facts_ = std::move(job.facts);
  attempt([&] {
    if (!opened_) open();
    for (auto chunk = chunks_.begin(); chunk != chunks_.end();) {
      const bool needed = validEnd(chunk->first) > std::max(job.released, chunk->first.after);
      chunk = needed ? std::next(chunk) : erase(chunk);
    }
  });
  for (NewChunk& chunk : job.chunks)
    if (chunk.range.upTo > job.released) add(std::move(chunk));
  attempt([this] {
    enforceLimits();
    save();
  });
  limitMemory();
  attempt([&] {
    if (job.read && opened_) report_.page = read(*job.read);
  });
  report_.bytes = bytes_;
  return std::exchange(report_, {});
}

void ChunkStore::open() {
  for (const auto& [file, bytes] : disk_->list()) {
    if (const auto range = parseChunkName(file))
      insert(*range, {bytes});
    else
      disk_->remove(file);
  }
  opened_ = true;
}

// After a restore, a chunk counts only up to the last event that the restored state had.
EventSeq ChunkStore::validEnd(const ChunkRange& range) const {
  if (range.cluster == facts_->id) return range.upTo;
  for (const EarlierGeneration& generation : facts_->earlier)
    if (generation.id == range.cluster) return std::min(range.upTo, EventSeq(generation.end.value - 1));
  return {};
}

void ChunkStore::add(NewChunk chunk) {
  // After a restart, the log produces events again that are already here.
  EventSeq stored = chunk.range.after;
  for (const auto& [range, present] : chunks_)
    if (range.after <= stored) stored = std::max(stored, validEnd(range));
  if (stored >= chunk.range.upTo) return;
  for (const auto& event : chunk.unencoded) appendChunkRecord(chunk.records, encodeEvent(*event));
  bool extended = false;
  attempt([&] { extended = extendNewest(chunk); });
  if (extended) return;
  std::string file = sealChunk(chunk.range, chunk.records);
  insert(chunk.range, {file.size(), std::move(file)});
}

// Without this, the events that a filter excludes would leave a trail of empty files.
bool ChunkStore::extendNewest(const NewChunk& chunk) {
  if (chunks_.empty()) return false;
  const auto newest = std::prev(chunks_.end());
  if (newest->first.upTo != chunk.range.after || newest->first.cluster != chunk.range.cluster ||
      newest->second.bytes + chunk.records.size() > std::min(kSmallChunk, maxBytes_ / 4))
    return false;
  const auto records = recordsOf(*newest);
  if (!records) return false;
  const ChunkRange range{newest->first.after, chunk.range.upTo, chunk.range.cluster};
  std::string file = sealChunk(range, *records + chunk.records);
  const std::uint64_t bytes = file.size();
  if (newest->second.unsaved.empty()) disk_->write(chunkName(range), std::exchange(file, {}));
  insert(range, {bytes, std::move(file)});
  erase(newest);
  return true;
}

void ChunkStore::insert(const ChunkRange& range, Chunk chunk) {
  const auto [at, isNew] = chunks_.emplace(range, std::move(chunk));
  if (!isNew) return;
  bytes_ += at->second.bytes;
  unsavedBytes_ += at->second.unsaved.size();
}

ChunkStore::Chunks::iterator ChunkStore::erase(Chunks::iterator chunk) {
  if (chunk->second.unsaved.empty()) disk_->remove(chunkName(chunk->first));
  bytes_ -= chunk->second.bytes;
  unsavedBytes_ -= chunk->second.unsaved.size();
  return chunks_.erase(chunk);
}

void ChunkStore::enforceLimits() {
  while (bytes_ > maxBytes_) {
    erase(chunks_.begin());
    report_.loss = "the backlog has reached node.sink_backlog";
  }
  if (bytes_ <= kMinBytes) return;
  const std::filesystem::space_info space = disk_->space();
  const std::uint64_t wanted = std::min<std::uint64_t>(kReservedSpace, space.capacity / 4) + unsavedBytes_;
  for (std::uint64_t available = space.available; available < wanted && bytes_ > kMinBytes;) {
    available += chunks_.begin()->second.bytes;
    erase(chunks_.begin());
    report_.loss = "the disk is nearly full, and the log needs the space";
  }
}

void ChunkStore::save() {
  for (auto& [range, chunk] : chunks_) {
    if (chunk.unsaved.empty()) continue;
    disk_->write(chunkName(range), chunk.unsaved);
    unsavedBytes_ -= std::exchange(chunk.unsaved, {}).size();
  }
}

void ChunkStore::limitMemory() {
  for (auto chunk = chunks_.begin(); unsavedBytes_ > kMaxUnsavedBytes;) {
    chunk = chunk->second.unsaved.empty() ? std::next(chunk) : erase(chunk);
    report_.loss = report_.error;
  }
}

// Returns nothing if the chunk is lost. Throws for an error that may pass, such as a lack of descriptors.
std::optional<std::string> ChunkStore::recordsOf(const Chunks::value_type& chunk) try {
  const auto& [range, content] = chunk;
  const std::string file = content.unsaved.empty() ? disk_->read(chunkName(range)) : content.unsaved;
  return std::optional<std::string>(unsealChunk(range, file));
} catch (const std::system_error& error) {
  if (error.code() != std::errc::no_such_file_or_directory && error.code() != std::errc::io_error) throw;
  return std::nullopt;
}

BacklogPage ChunkStore::read(BacklogPage page) {
  auto chunk = chunks_.begin();
  while (chunk != chunks_.end() && chunk->first.after <= page.after) {
    if (validEnd(chunk->first) <= page.after) {
      ++chunk;
      continue;
    }
    const auto records = recordsOf(*chunk);
    auto events = records ? decodeChunkRecords(chunk->first, *records) : std::nullopt;
    if (!events) {
      report_.loss = "the file " + chunkName(chunk->first) + " of the backlog is missing or damaged";
      chunk = erase(chunk);
      continue;
    }
    page.upTo = validEnd(chunk->first);
    for (; !events->empty(); events->pop_front()) {
      ClusterEvent& event = events->front();
      if (event.seq <= page.after || event.seq > page.upTo) continue;
      event.id = eventId(facts_->idAt(event.seq), event.seq);
      page.events.push_back(std::make_shared<const ClusterEvent>(std::move(event)));
    }
    return page;
  }
  if (chunk != chunks_.end()) page.upTo = std::min(page.upTo, chunk->first.after);
  page.lost = true;
  return page;
}

}  // namespace clusterkit
