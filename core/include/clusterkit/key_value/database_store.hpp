// The part of the store that runs on the node loop. It validates every call, serves term_at from the LogShape
// in memory, and passes all database work to the store's thread.
#pragma once

#include <algorithm>
#include <clusterkit/key_value/journal.hpp>
#include <clusterkit/key_value/snapshots.hpp>
#include <clusterkit/key_value/store_folder.hpp>
#include <clusterkit/key_value/writer.hpp>
#include <clusterkit/log_shape.hpp>
#include <clusterkit/store.hpp>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace clusterkit::key_value {

class DatabaseStore : public Store {
 public:
  static constexpr ck_option options[] = {
      option("queue_limit", CK_TYPE_SIZE, "32MiB",
             "bytes of batches waiting for the disk before more are refused", 64 * 1024,
             std::int64_t{1} << 32),
      option("high_water_sync", CK_TYPE_DURATION, "100ms",
             "how long the high-water mark, which finds lost entries after a power cut, may wait for its own "
             "sync",
             0, 60'000'000'000),
      option("space_retry", CK_TYPE_DURATION, "500ms", "how often a full disk is tried again", 1'000'000,
             60'000'000'000),
      endOfOptions};

  DatabaseStore(const Setup& setup, const std::string& id, std::unique_ptr<KeyValueDatabase> database)
      : host_(setup.host),
        limits_{setup.config.size("queue_limit"), setup.config.duration("high_water_sync"),
                setup.config.duration("space_retry")},
        folder_(host_, std::filesystem::path(setup.config.dataDir()) / ("store-" + id), std::move(database)),
        journal_(folder_),
        snapshots_(folder_, journal_.records()) {}
  ~DatabaseStore() override { writer_.reset(); }

  void open(ck_token token) override {
    if (state_ != State::idle) return refuse(token, CK_CONFLICT, "open was called before");
    upcalls_ = host_.iface<ck_store_host_1>(CK_STORE_HOST);
    if (upcalls_ == nullptr) return refuse(token, CK_UNSUPPORTED, "the host lacks " CK_STORE_HOST);
    writer_ = std::make_unique<Writer>(host_, *upcalls_, limits_, folder_, journal_);
    state_ = State::opening;
    writer_->push(taskFor(token, [this, token] {
      Recovered found = journal_.open();
      snapshots_.setNewest(found.snapshot);
      onLoop([this, token, found = std::move(found)] { opened(found, token); });
    }));
  }

  ck_status submit(const ck_store_batch& batch, std::uint64_t seq) override {
    if (state_ != State::open) return CK_UNAVAILABLE;
    const char* refusal =
        seq != lastSeq_ + 1 ? "seq does not rise by one" : shape_.refusal(batch, highestInstalling());
    if (refusal != nullptr) {
      host_.log(CK_LOG_ERROR, "store_batch_refused", {{"seq", seq}, {"reason", refusal}});
      return CK_INVALID;
    }
    if (logIsBeingReplaced() &&
        (batch.truncate_from != 0 || batch.entry_count != 0 || batch.compact_to != 0)) {
      owesWritable_ = true;  // the log's shape is unknown until the snapshot is installed
      return CK_AGAIN;
    }
    if (const ck_status admitted = writer_->admits(); admitted != CK_OK) return admitted;
    writer_->push(Batch(batch, seq, shape_));
    shape_.apply(batch);
    lastSeq_ = seq;
    return CK_OK;
  }

  void read(std::uint64_t lo, std::uint64_t hi, std::uint64_t maxBytes, ck_token token) override {
    if (refusedAsClosed(token)) return;
    if (lo == 0 || hi <= lo) return refuse(token, CK_INVALID, "the range to read is empty");
    writer_->push(taskFor(token, [this, lo, hi, maxBytes, token] {
      auto slice = journal_.read(lo, hi, maxBytes);
      ck_log_entry* first = slice->entries.data();
      const std::uint64_t count = slice->entries.size();
      host_.complete(token, CK_OK, count, 0, Buffer::ofStruct(std::move(slice), first, count));
    }));
  }

  ck_status termAt(std::uint64_t index, std::uint64_t& term) override {
    const auto found = shape_.termAt(index);
    if (found) term = *found;
    return found ? CK_OK : CK_NOT_FOUND;
  }

  void metaGet(const char* name, ck_token token) override {
    if (refusedAsClosed(token)) return;
    if (name == nullptr || *name == '\0') return refuse(token, CK_INVALID, "a name is missing");
    writer_->push(
        taskFor(token, [this, token, name = std::string(name)] { answer(token, journal_.value(name)); }));
  }

  void listNames(ck_token token) {
    if (!refusedAsClosed(token))
      writer_->push(taskFor(token, [this, token] { answer(token, journal_.names()); }));
  }

  ck_status snapCreate(const ck_snap_meta& meta, std::uint64_t& handle) override {
    if (state_ != State::open) return CK_UNAVAILABLE;
    if (meta.index == 0 || (meta.config.size != 0 && meta.config.data == nullptr)) return CK_INVALID;
    discardIncoming();
    handle = ++lastHandle_;
    incoming_ = {std::make_shared<IncomingSnapshot>(), handle, {meta.index, meta.term}, 0};
    incoming_.snapshot->header = {handle,          meta.index,    meta.term,
                                  meta.total_size, meta.checksum, std::string(view(meta.config))};
    return CK_OK;
  }

  void snapWrite(std::uint64_t handle, std::uint64_t offset, Buffer chunk, ck_token token) override {
    if (refusedAsClosed(token) || refusedAsStale(handle, token)) return;
    if (offset != incoming_.nextOffset)
      return refuse(token, CK_INVALID, "the next offset is " + std::to_string(incoming_.nextOffset));
    const auto owner = std::make_shared<Buffer>(std::move(chunk));
    incoming_.nextOffset += owner->bytes().size();
    auto write = [this, token, snapshot = incoming_.snapshot, owner, left = owner->bytes()]() mutable {
      if (!snapshots_.write(*snapshot, left)) return false;
      owner->reset();
      host_.complete(token, CK_OK);
      return true;
    };
    writer_->pushSnapshotWork({std::move(write), failing(token)});
  }

  void snapCommit(std::uint64_t handle, ck_token token) override {
    if (refusedAsClosed(token) || refusedAsStale(handle, token)) return;
    if (incoming_.position.index <= std::max(shape_.snapshot().index, highestInstalling())) {
      discardIncoming();
      return refuse(token, CK_STALE, "an equal or newer snapshot is there");
    }
    const bool kept = !logIsBeingReplaced() && shape_.contains(incoming_.position);
    const Install install{token, incoming_.position, kept ? LogAfter::kept : LogAfter::dropped};
    installing_.push_back(install);
    writer_->pushSnapshotWork(installTask(install, std::exchange(incoming_, {}).snapshot));
  }

  void snapAbort(std::uint64_t handle) override {
    if (handle == incoming_.handle) discardIncoming();
  }

  void snapOpen(ck_token token) override {
    if (refusedAsClosed(token)) return;
    writer_->pushSnapshotWork(taskFor(token, [this, token, handle = ++lastHandle_] {
      auto payload = std::make_unique<Payload<ck_snap_meta>>(snapshots_.open(handle));
      ck_snap_meta* meta = &(payload->result = payload->snapshot.meta());
      host_.complete(token, CK_OK, handle, 0, Buffer::ofStruct(std::move(payload), meta));
    }));
  }

  void snapRead(std::uint64_t handle, std::uint64_t offset, std::uint64_t max, ck_token token) override {
    if (refusedAsClosed(token)) return;
    writer_->pushSnapshotWork(taskFor(
        token, [this, handle, offset, max, token] { answer(token, snapshots_.read(handle, offset, max)); }));
  }

  void snapClose(std::uint64_t handle) override {
    if (state_ == State::open)
      writer_->pushSnapshotWork({once([this, handle] { snapshots_.close(handle); }), {}});
  }

  void stop(ck_token token) override {
    if (state_ == State::stopping) return refuse(token, CK_CONFLICT, "stop was called before");
    if (!writer_) {
      state_ = State::stopped;
      return host_.post([host = host_, token] { host.complete(token, CK_OK); });
    }
    state_ = State::stopping;
    discardIncoming();
    writer_->stop([this, token] {
      onLoop([this, token] {
        writer_.reset();
        state_ = State::stopped;
        host_.complete(token, CK_OK);
      });
    });
  }

 private:
  enum class State { idle, opening, open, stopping, stopped };  // it stays `opening` when open fails
  using LogAfter = LogShape::LogAfterSnapshot;
  struct Incoming {
    std::shared_ptr<IncomingSnapshot> snapshot;  // the store's thread works on it
    std::uint64_t handle = 0;                    // also its serial
    LogShape::Position position;
    std::uint64_t nextOffset = 0;
  };
  struct Install {
    ck_token token;
    LogShape::Position position;
    LogAfter log;
  };
  template <class Result>
  struct Payload {  // `result` points into `snapshot`
    explicit Payload(SnapshotHeader header) : snapshot(std::move(header)) {}
    SnapshotHeader snapshot;
    Result result{};
  };

  // Runs `fn` on the node loop, unless this object has been destroyed by then. [any]
  template <class F>
  void onLoop(F fn) {
    host_.post([alive = std::weak_ptr<int>(alive_), fn = std::move(fn)] {
      if (!alive.expired()) fn();
    });
  }
  template <class F>
  static std::function<bool()> once(F fn) {
    return [fn = std::move(fn)] {
      fn();
      return true;
    };
  }
  std::function<void(const ck_error&)> failing(ck_token token) const {
    return [host = host_, token](const ck_error& why) { host.fail(token, why); };
  }
  // Wraps `fn`, which must either complete the token as its last step or throw.
  template <class F>
  Task taskFor(ck_token token, F fn) const {
    return {once(std::move(fn)), failing(token)};
  }
  void answer(ck_token token, std::string bytes) const {
    const std::uint64_t size = bytes.size();
    host_.complete(token, CK_OK, size, 0, Buffer::of(std::move(bytes)));
  }

  // Fails the token in a later turn, because no operation may complete inside the call that started it.
  void refuse(ck_token token, ck_status status, const std::string& why) {
    host_.post([host = host_, token, error = makeError(status, why)] { host.fail(token, error); });
  }
  bool refusedAsClosed(ck_token token) {
    if (state_ != State::open) refuse(token, CK_UNAVAILABLE, "the store is not open");
    return state_ != State::open;
  }
  bool refusedAsStale(std::uint64_t handle, ck_token token) {
    const bool stale = !incoming_.snapshot || handle != incoming_.handle;
    if (stale) refuse(token, CK_STALE, "this snapshot is not being written");
    return stale;
  }

  void opened(const Recovered& found, ck_token token) {
    if (state_ == State::opening) state_ = State::open;
    shape_ = found.shape;
    lastHandle_ = found.snapshot.serial;
    const bool repairing = !found.missing.empty();
    if (repairing) host_.log(CK_LOG_ERROR, "store_repairing", {{"reason", found.missing}});
    auto payload = std::make_unique<Payload<ck_store_image>>(found.snapshot);
    ck_store_image* image = &payload->result;
    *image = {.size = sizeof(ck_store_image),
              .flags = repairing ? CK_STORE_REPAIRING : 0,
              .hard = found.control.hard,
              .first_index = shape_.first(),
              .last_index = shape_.last(),
              .last_term = shape_.end().term,
              .high_water_index = repairing ? found.control.repairIndex : shape_.end().index,
              .format = recordFormat,
              .snapshot = payload->snapshot.meta()};
    host_.complete(token, CK_OK, 0, 0, Buffer::ofStruct(std::move(payload), image));
  }

  void discardIncoming() {
    if (const auto snapshot = std::exchange(incoming_, {}).snapshot)
      writer_->pushSnapshotWork({once([this, snapshot] { snapshots_.discard(*snapshot); }), {}});
  }

  Task installTask(const Install& install, std::shared_ptr<IncomingSnapshot> snapshot) {
    const auto failed = [this, install](const ck_error& why) {
      onLoop([this, install, why] {
        endInstall(install);
        host_.fail(install.token, why);
      });
    };
    const auto durable = [this, install, snapshot] {
      snapshots_.setNewest(snapshot->header);
      onLoop([this, install] {
        shape_.install(install.position, install.log);
        endInstall(install);
        host_.complete(install.token, CK_OK);
      });
    };
    const auto run = [this, install, snapshot, durable, failed, writer = writer_.get()] {
      if (!snapshots_.finish(*snapshot)) return false;
      journal_.install(snapshot->header, install.log);
      writer->afterCommit({once(durable), failed});
      return true;
    };
    return {run, failed};
  }
  void endInstall(const Install& install) {
    std::erase_if(installing_, [&](const Install& each) { return each.token == install.token; });
    if (!logIsBeingReplaced() && std::exchange(owesWritable_, false)) upcalls_->writable(host_.raw()->cx);
  }
  bool logIsBeingReplaced() const {
    return std::any_of(installing_.begin(), installing_.end(),
                       [](const Install& install) { return install.log == LogAfter::dropped; });
  }
  std::uint64_t highestInstalling() const {
    return installing_.empty() ? 0 : installing_.back().position.index;
  }

  const Host host_;
  const Writer::Limits limits_;
  const ck_store_host_1* upcalls_ = nullptr;

  // Only the store's thread uses these three members.
  StoreFolder folder_;
  Journal journal_;
  Snapshots snapshots_;

  State state_ = State::idle;
  std::uint64_t lastSeq_ = 0, lastHandle_ = 0;
  LogShape shape_;  // includes all submitted batches, durable or not
  Incoming incoming_;
  std::vector<Install> installing_;
  bool owesWritable_ = false;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
  std::unique_ptr<Writer> writer_;
};

}  // namespace clusterkit::key_value
