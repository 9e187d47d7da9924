// Blocking access to a store plugin while no node runs.
#pragma once

#include <clusterkit/store.h>

#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "datadir/identity.hpp"
#include "datadir/offline_host.hpp"
#include "host/ports/store_port.hpp"
#include "options/options.hpp"

namespace clusterkit {

// StoreFailure means that the store has refused a call, has failed, or has not responded for ten minutes. The
// message is the plugin's own if it gave one.
struct StoreFailure : std::runtime_error {
  StoreFailure(std::string id, Status why, const std::string& text)
      : std::runtime_error(text), store(std::move(id)), status(why) {}
  // This is the id of the plugin.
  std::string store;
  Status status;
};

// BlockingStore runs a store plugin on a loop of its own, and waits for the result of each call. Only one
// thread at a time may use it. Every call to the store throws StoreFailure when it fails. A write to a full
// disk fails instead of waiting for space.
class BlockingStore final : private StoreClient {
 public:
  // The function is polled during each wait. If it returns true, the call fails with Status::Cancelled.
  using Cancelled = std::function<bool()>;

  // Creates the plugin instance and opens the store. Throws PluginError if the instance cannot be created,
  // and StoreFailure if the store cannot be opened. `log` must outlive the object.
  BlockingStore(const ck_component& component, const CheckedOptions& options, Log& log,
                Cancelled cancelled = {});
  ~BlockingStore() override;
  BlockingStore(const BlockingStore&) = delete;
  BlockingStore& operator=(const BlockingStore&) = delete;

  const std::string& id() const { return id_; }
  // Returns the store's contents as of opening. Later writes do not update the image.
  const StoreImage& image() const { return image_; }
  // Returns the host, on which the caller may run other plugins of the node.
  OfflineHost& host() { return host_; }

  // Reads the node's identity. Returns nothing if the store has none.
  std::optional<Identity> identity();
  // Reads a named value. Returns nothing if it does not exist.
  std::optional<std::string> value(const std::string& name);
  // Lists the names of all named values. Returns nothing if the plugin cannot list them.
  std::optional<std::vector<std::string>> names();
  // Reads consecutive log entries that begin at `from`, up to about 1 MiB or 8192 entries. Returns an empty
  // list beyond the last entry of image(). A gap fails with Status::Corrupt.
  std::vector<StoredEntry> entries(LogIndex from);
  // Returns true if the store's term_at() agrees with the term of each entry.
  bool knowsTermsOf(const std::vector<StoredEntry>& entries);
  // Opens the snapshot of image(). The caller must call the source on this thread until it returns nothing,
  // which closes the snapshot.
  SnapshotSource snapshot();

  // Writes a batch, and returns when it is durable.
  void write(ck_store_batch batch);
  // Writes a snapshot, and returns when it is durable. `source` is called on this thread.
  void write(const SnapshotMeta& meta, SnapshotSource source);

  // Stops the plugin, and waits up to 30 seconds for it. The destructor does the same, but ignores a failure.
  void close();

 private:
  enum class Wait { Reading, Writing, Stopping };

  void durable(std::uint64_t upto, const ck_error* error) override;
  void writable() override;
  void closeQuietly() noexcept;
  void noteFailure(const Failure& why);
  template <class F>
  void updateAndNotify(F change);
  void waitUntil(const std::function<bool()>& done, Wait wait);
  template <class T, class Call>
  T await(Wait wait, Call call);
  template <class T, class Call>
  T ask(Call call);
  CallOutcome callTable(const char* function, Wait wait, const std::function<void(ck_token)>& call);
  bool submit(const ck_store_batch& batch);
  [[noreturn]] void refuse(Status status, const std::string& text) const;

  const std::string id_;
  const Cancelled cancelled_;
  std::mutex mutex_;
  std::condition_variable changed_;
  // mutex_ guards this member and the next two.
  std::uint64_t durable_ = 0;
  std::uint64_t timesWritable_ = 0;
  std::optional<Failure> failure_;
  // This is the sequence number of the last batch that the store has accepted.
  std::uint64_t submitted_ = 0;
  bool closed_ = false;
  OfflineHost host_;
  std::unique_ptr<StorePort> port_;
  const ck_store_1* table_ = nullptr;
  void* self_ = nullptr;
  StoreImage image_;
};

}  // namespace clusterkit
