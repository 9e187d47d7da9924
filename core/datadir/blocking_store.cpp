#include "datadir/blocking_store.hpp"

#include <clusterkit/store_names.h>

#include <algorithm>
#include <utility>

#include "host/instance/current_plugin.hpp"

namespace clusterkit {
namespace {

constexpr std::uint64_t kBytesAtOnce = 1u << 20, kEntriesAtOnce = 8192;
constexpr std::chrono::milliseconds kCancelPollInterval{200};
constexpr std::chrono::seconds kCallTimeout{600}, kStopTimeout{30};

}  // namespace

template <class F>
void BlockingStore::updateAndNotify(F change) {
  const std::lock_guard lock(mutex_);
  change();
  changed_.notify_all();
}

// Runs `call` on the loop with a completion handler, and waits for the value that the handler receives.
template <class T, class Call>
T BlockingStore::await(Wait wait, Call call) {
  const auto response = std::make_shared<std::vector<T>>();
  host_.onLoop([&] {
    call([this, response](T value) { updateAndNotify([&] { response->push_back(std::move(value)); }); });
  });
  waitUntil([&] { return !response->empty(); }, wait);
  return std::move(response->front());
}

template <class T, class Call>
T BlockingStore::ask(Call call) {
  Result<T> result = await<Result<T>>(Wait::Reading, std::move(call));
  if (!result) refuse(result.failure().status, result.failure().text);
  return std::move(result.value());
}

BlockingStore::BlockingStore(const ck_component& component, const CheckedOptions& options, Log& log,
                             Cancelled cancelled)
    : id_(component.id), cancelled_(std::move(cancelled)), host_(log) {
  host_.onLoop([&] {
    const auto note = [this](const Failure& why) { noteFailure(why); };
    port_ = std::make_unique<StorePort>(component, options.config(), host_.parts(), note, note);
    port_->attach(*this, port_->instance().name());
    table_ = static_cast<const ck_store_1*>(port_->instance().table(CK_STORE_KIND, sizeof(ck_store_1)));
    self_ = port_->instance().self();
  });
  try {
    image_ = ask<StoreImage>([&](auto done) { port_->open(std::move(done)); });
  } catch (...) {
    closeQuietly();
    throw;
  }
}

BlockingStore::~BlockingStore() { closeQuietly(); }

void BlockingStore::close() {
  if (std::exchange(closed_, true)) return;
  const auto outcome = await<CallOutcome>(Wait::Stopping, [&](auto done) { port_->stop(std::move(done)); });
  if (!outcome.ok()) refuse(outcome.status, outcome.text);
}

// The loop uses the port, so it ends before the port does.
void BlockingStore::closeQuietly() noexcept {
  try {
    close();
  } catch (const std::exception&) {
    // The port abandons a plugin that did not stop, and logs that.
  }
  host_.end();
}

void BlockingStore::refuse(Status status, const std::string& text) const {
  throw StoreFailure(id_, status, text.empty() ? std::string(name(status)) : text);
}

void BlockingStore::noteFailure(const Failure& why) {
  updateAndNotify([&] {
    if (!failure_) failure_ = why;
  });
}

void BlockingStore::durable(std::uint64_t upto, const ck_error*) {
  updateAndNotify([&] { durable_ = upto; });  // The port reports an error separately.
}

void BlockingStore::writable() {
  updateAndNotify([&] { ++timesWritable_; });
}

// A store silently waits for disk space for a batch that it has accepted, and reports a full disk only for
// the next batch. A wait for a write therefore submits empty batches.
void BlockingStore::waitUntil(const std::function<bool()>& done, Wait wait) {
  const bool stopping = wait == Wait::Stopping;
  const std::chrono::seconds limit = stopping ? kStopTimeout : kCallTimeout;
  for (const auto end = std::chrono::steady_clock::now() + limit; std::chrono::steady_clock::now() < end;) {
    if (!stopping && cancelled_ && cancelled_()) refuse(Status::Cancelled, "it was told to stop");
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, kCancelPollInterval, [&] { return done() || (failure_ && !stopping); });
    if (done()) return;
    if (failure_ && !stopping) refuse(failure_->status, failure_->text);
    lock.unlock();
    ck_store_batch nothing{};
    nothing.size = sizeof nothing;
    if (wait == Wait::Writing) submit(nothing);
  }
  refuse(Status::Timeout, "the plugin has not responded for " + std::to_string(limit.count()) + " s");
}

CallOutcome BlockingStore::callTable(const char* function, Wait wait,
                                     const std::function<void(ck_token)>& call) {
  CallOutcome outcome = await<CallOutcome>(wait, [&](auto done) {
    const PluginInstance& instance = port_->instance();
    const ck_token token =
        host_.parts().tokens.issue({&instance.name(), Status::Unavailable}, std::move(done));
    const OnPluginStack onStack(instance.host().label(), function);
    if (token != 0) call(token);
  });
  if (!outcome.ok()) refuse(outcome.status, outcome.text);
  return outcome;
}

std::optional<Identity> BlockingStore::identity() {
  return ask<std::optional<Identity>>([&](auto done) { loadIdentity(*port_, std::move(done)); });
}

std::optional<std::string> BlockingStore::value(const std::string& name) {
  return ask<std::optional<std::string>>([&](auto done) { port_->getMeta(name, std::move(done)); });
}

std::optional<std::vector<std::string>> BlockingStore::names() {
  const auto* table = static_cast<const ck_store_names_1*>(
      port_->instance().tableIfOffered(CK_STORE_NAMES, sizeof(ck_store_names_1)));
  if (table == nullptr) return std::nullopt;
  const CallOutcome listed =
      callTable("list", Wait::Reading, [&](ck_token token) { table->list(self_, token); });
  std::vector<std::string> all;
  for (std::string_view rest = listed.payload.bytes(); !rest.empty();) {
    const std::size_t end = rest.find('\0');
    if (end == 0 || end == std::string_view::npos) refuse(Status::Internal, "its list of names is malformed");
    all.emplace_back(rest.substr(0, end));
    rest.remove_prefix(end + 1);
  }
  return all;
}

std::vector<StoredEntry> BlockingStore::entries(LogIndex from) {
  if (!image_.last || from > image_.last) return {};
  const LogIndex end(std::min(image_.last.value + 1, from.value + kEntriesAtOnce));
  auto some = ask<std::vector<StoredEntry>>(
      [&](auto done) { port_->readLog(from, end, kBytesAtOnce, std::move(done)); });
  for (std::size_t i = 0; i < std::max<std::size_t>(some.size(), 1); ++i)
    if (some.empty() || some[i].index.value != from.value + i)
      refuse(Status::Corrupt, "entry " + std::to_string(from.value + i) + " is missing in the log");
  return some;
}

bool BlockingStore::knowsTermsOf(const std::vector<StoredEntry>& entries) {
  bool agrees = false;
  host_.onLoop([&] {
    agrees = std::ranges::all_of(entries, [&](const StoredEntry& entry) {
      std::uint64_t term = 0;
      return port_->proxyTable()->term_at(port_->proxySelf(), entry.index.value, &term) == CK_OK &&
             term == entry.term;
    });
  });
  return agrees;
}

SnapshotSource BlockingStore::snapshot() {
  const std::uint64_t handle =
      callTable("snap_open", Wait::Reading, [&](ck_token token) { table_->snap_open(self_, token); }).value0;
  return [this, handle, offset = std::uint64_t{0}]() mutable -> std::optional<std::string> {
    const CallOutcome read = callTable("snap_read", Wait::Reading, [&](ck_token token) {
      table_->snap_read(self_, handle, offset, kBytesAtOnce, token);
    });
    const std::string_view piece = read.payload.bytes();
    offset += piece.size();
    const std::uint64_t announced = image_.snapshot.totalSize;
    if (announced != 0 && (piece.empty() ? offset < announced : offset > announced))
      refuse(Status::Corrupt, "the snapshot has another size than its meta says");
    if (!piece.empty()) return std::string(piece);
    host_.onLoop([&] { port_->proxyTable()->snap_close(port_->proxySelf(), handle); });
    return std::nullopt;
  };
}

// Returns false if the store is busy.
bool BlockingStore::submit(const ck_store_batch& batch) {
  ck_status status = CK_OK;
  host_.onLoop([&] { status = port_->proxyTable()->submit(port_->proxySelf(), &batch, submitted_ + 1); });
  if (status == CK_OK) ++submitted_;
  if (status == CK_OK || status == CK_AGAIN) return status == CK_OK;
  if (status == CK_NO_SPACE) refuse(Status::NoSpace, "the disk is full");
  host_.onLoop([] {});  // A task with the reason may still be queued.
  const std::lock_guard lock(mutex_);
  if (failure_) refuse(failure_->status, failure_->text);
  refuse(toStatus(status), "it does not take a write (" + std::string(name(toStatus(status))) + ")");
}

void BlockingStore::write(ck_store_batch batch) {
  batch.size = sizeof batch;
  batch.flags = CK_BATCH_SYNC;
  for (const auto end = std::chrono::steady_clock::now() + kCallTimeout;;) {
    std::uint64_t before = 0;
    updateAndNotify([&] { before = timesWritable_; });
    if (submit(batch)) break;
    if (std::chrono::steady_clock::now() >= end) refuse(Status::Timeout, "it stays too busy for a write");
    waitUntil([&] { return timesWritable_ != before; }, Wait::Writing);
  }
  waitUntil([this, seq = submitted_] { return durable_ >= seq; }, Wait::Writing);
}

void BlockingStore::write(const SnapshotMeta& meta, SnapshotSource source) {
  ck_snap_meta abi = meta.abi();
  abi.checksum = 0;  // Each store has its own kind of checksum.
  std::uint64_t handle = 0, offset = 0;
  ck_status status = CK_OK;
  host_.onLoop([&] { status = port_->proxyTable()->snap_create(port_->proxySelf(), &abi, &handle); });
  if (status != CK_OK)
    refuse(toStatus(status), "it begins no snapshot (" + std::string(name(toStatus(status))) + ")");
  for (auto piece = source(); piece && !piece->empty(); piece = source()) {
    const std::uint64_t at = std::exchange(offset, offset + piece->size());
    Buffer bytes = Buffer::of(std::move(*piece));
    callTable("snap_write", Wait::Writing, [&](ck_token token) {
      ck_buf chunk = bytes.release();
      table_->snap_write(self_, handle, at, &chunk, token);
    });
  }
  callTable("snap_commit", Wait::Writing, [&](ck_token token) { table_->snap_commit(self_, handle, token); });
}

}  // namespace clusterkit
