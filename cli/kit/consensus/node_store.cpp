#include "cli/kit/consensus/node_store.hpp"

#include <algorithm>
#include <chrono>
#include <clusterkit/checksum.hpp>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace clusterkit::kit {
namespace {

ck_snap_meta wholeMetaOf(const Snapshot& snapshot) {
  ck_snap_meta meta = snapshot.abi();
  meta.total_size = snapshot.data.size();
  meta.checksum = snapshot.index == 0 ? 0 : crc64(snapshot.data);
  return meta;
}

Answer bytesResponse(std::string bytes) {
  const std::uint64_t size = bytes.size();
  return {CK_OK, size, Buffer::of(std::move(bytes))};
}

}  // namespace

NodeStore::NodeStore(Instance& user, Contents contents, std::uint64_t seed, Listener listener)
    : user_(user),
      random_(seed),
      listener_(std::move(listener)),
      live_(std::move(contents)),
      durable_(live_) {
  shape_.install({live_.snapshot.index, live_.snapshot.term}, LogShape::LogAfterSnapshot::dropped);
  for (const Entry& entry : live_.entries) shape_.append(entry.index, entry.term);
}

ck_store_image NodeStore::image() const {
  return {sizeof(ck_store_image),
          0,
          live_.hard,
          live_.first(),
          live_.last(),
          shape_.end().term,
          shape_.end().index,
          1,
          wholeMetaOf(live_.snapshot)};
}

Contents NodeStore::afterPowerCut() {
  Contents left = durable_;
  const std::size_t surviving = random_.percent(70) ? 0 : random_.below(unsynced_.size() + 1);
  for (std::size_t i = 0; i < surviving; ++i) left.apply(unsynced_[i]);
  return left;
}

void NodeStore::refuse(ck_status status) {
  if (std::exchange(refusal_, status) != CK_OK && status == CK_OK) listener_.writable();
}

ck_status NodeStore::submit(const ck_store_batch& batch, std::uint64_t seq) {
  if (seq != seq_ + 1)
    fail("the consensus submitted batch " + std::to_string(seq) + " after batch " + std::to_string(seq_));
  if (const char* wrong = shape_.refusal(batch))
    fail(std::string("the consensus submitted a batch in which ") + wrong);
  if (refusal_ != CK_OK) return refusal_;
  seq_ = seq;
  shape_.apply(batch);
  live_.apply(unsynced_.emplace_back(Batch::of(batch)));
  if (!syncing_) sync();
  return CK_OK;
}

void NodeStore::flush(std::size_t batches) {
  for (; batches > 0; --batches, unsynced_.pop_front()) durable_.apply(unsynced_.front());
}

void NodeStore::sync() {
  syncing_ = true;
  const auto takes = std::chrono::microseconds(random_.between(200, random_.percent(10) ? 40'000 : 4000));
  user_.after(takes, lifetime_.guard([this, upto = seq_] {
    if (stalled_) return;
    flush(unsynced_.size() - std::min<std::size_t>(unsynced_.size(), seq_ - upto));
    syncing_ = false;
    if (seq_ != upto) sync();
    listener_.durable(upto);
  }));
}

void NodeStore::resume() {
  if (std::exchange(stalled_, false) && syncing_) sync();
}

bool NodeStore::install(Snapshot snapshot) {
  if (snapshot.index <= live_.snapshot.index) return false;
  flush(unsynced_.size());
  const LogShape::Position position{snapshot.index, snapshot.term};
  shape_.install(position, shape_.contains(position) ? LogShape::LogAfterSnapshot::kept
                                                     : LogShape::LogAfterSnapshot::dropped);
  live_.install(snapshot);
  durable_.install(std::move(snapshot));
  return true;
}

void NodeStore::read(std::uint64_t low, std::uint64_t high, std::uint64_t maxBytes, ck_token token) {
  if (low == 0 || high <= low) return listener_.complete(token, {CK_INVALID});
  if (live_.find(low) == nullptr) return listener_.complete(token, {CK_NOT_FOUND});
  struct Slice {
    std::deque<Entry> entries;
    std::vector<ck_log_entry> abi;
  };
  auto slice = std::make_unique<Slice>();
  std::uint64_t bytes = 0;
  for (std::uint64_t index = low; index < high && index <= live_.last(); ++index) {
    bytes += live_.find(index)->data.size();
    if (index > low && bytes > maxBytes) break;
    slice->abi.push_back(slice->entries.emplace_back(*live_.find(index)).abi());
  }
  ck_log_entry* first = slice->abi.data();
  const std::uint64_t count = slice->abi.size();
  listener_.complete(token, {CK_OK, count, Buffer::ofStruct(std::move(slice), first, count)});
}

void NodeStore::commitSnapshot(std::uint64_t handle, ck_token token) {
  const bool taken = handle != 0 && handle == incomingHandle_ && install(std::move(incoming_));
  if (handle == incomingHandle_) incomingHandle_ = 0;
  listener_.complete(token, {taken ? CK_OK : CK_STALE});
}

void NodeStore::openSnapshot(ck_token token) {
  if (live_.snapshot.index == 0) return listener_.complete(token, {CK_NOT_FOUND});
  auto payload = std::make_unique<std::pair<Snapshot, ck_snap_meta>>(live_.snapshot, ck_snap_meta{});
  ck_snap_meta* meta = &payload->second;
  *meta = wholeMetaOf(payload->first);
  readable_[++lastHandle_] = live_.snapshot;
  listener_.complete(token, {CK_OK, lastHandle_, Buffer::ofStruct(std::move(payload), meta)});
}

struct NodeStore::Calls {
  static NodeStore& of(void* self) {
    auto& store = *static_cast<NodeStore*>(self);
    if (!store.user_.loop().onLoop())
      fail("the consensus called the store from another thread than the loop");
    return store;
  }
  static void hostsOwn(void*, ck_token) noexcept {
    fail("the consensus opened or stopped the store, as only the host does");
  }
  static ck_status submit(void* self, const ck_store_batch* batch, std::uint64_t seq) noexcept {
    return of(self).submit(*batch, seq);
  }
  static void read(void* self, std::uint64_t low, std::uint64_t high, std::uint64_t maxBytes,
                   ck_token token) noexcept {
    of(self).read(low, high, maxBytes, token);
  }
  static ck_status termAt(void* self, std::uint64_t index, std::uint64_t* term) noexcept {
    const auto found = of(self).live_.termAt(index);
    if (found) *term = *found;
    return found ? CK_OK : CK_NOT_FOUND;
  }
  static void value(void* self, const char* name, ck_token token) noexcept {
    NodeStore& store = of(self);
    const auto found = store.live_.values.find(name);
    store.listener_.complete(
        token, found != store.live_.values.end() ? bytesResponse(found->second) : Answer{CK_NOT_FOUND});
  }
  static ck_status create(void* self, const ck_snap_meta* meta, std::uint64_t* handle) noexcept {
    NodeStore& store = of(self);
    store.incoming_ = {meta->index, meta->term, std::string(view(meta->config))};
    *handle = store.incomingHandle_ = ++store.lastHandle_;
    return CK_OK;
  }
  static void append(void* self, std::uint64_t handle, std::uint64_t offset, ck_buf* chunk,
                     ck_token token) noexcept {
    NodeStore& store = of(self);
    const Buffer taken = Buffer::take(chunk);
    const ck_status status = handle != store.incomingHandle_         ? CK_STALE
                             : offset != store.incoming_.data.size() ? CK_INVALID
                                                                     : CK_OK;
    if (status == CK_OK) store.incoming_.data += taken.bytes();
    store.listener_.complete(token, {status});
  }
  static void commit(void* self, std::uint64_t handle, ck_token token) noexcept {
    of(self).commitSnapshot(handle, token);
  }
  static void abandon(void* self, std::uint64_t handle) noexcept {
    if (NodeStore& store = of(self); handle == store.incomingHandle_) store.incomingHandle_ = 0;
  }
  static void open(void* self, ck_token token) noexcept { of(self).openSnapshot(token); }
  static void readPart(void* self, std::uint64_t handle, std::uint64_t offset, std::uint64_t max,
                       ck_token token) noexcept {
    NodeStore& store = of(self);
    const auto found = store.readable_.find(handle);
    if (found == store.readable_.end()) return store.listener_.complete(token, {CK_STALE});
    const std::string& data = found->second.data;
    store.listener_.complete(token, bytesResponse(offset < data.size() ? data.substr(offset, max) : ""));
  }
  static void close(void* self, std::uint64_t handle) noexcept { of(self).readable_.erase(handle); }
};

const ck_store_1& NodeStore::table() {
  static constexpr ck_store_1 calls{sizeof(ck_store_1), 0,
                                    Calls::hostsOwn,    Calls::submit,
                                    Calls::read,        Calls::termAt,
                                    Calls::value,       Calls::create,
                                    Calls::append,      Calls::commit,
                                    Calls::abandon,     Calls::open,
                                    Calls::readPart,    Calls::close,
                                    Calls::hostsOwn};
  return calls;
}

}  // namespace clusterkit::kit
