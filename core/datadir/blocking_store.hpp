// A store plugin outside of a running node, with calls that wait for their answers. One thread at a time.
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

// The store refuses a call, has failed, or has not answered for ten minutes. The text is the plugin's, where it has one.
struct StoreFailure : std::runtime_error {
  StoreFailure(std::string id, Status why, const std::string& text)
      : std::runtime_error(text), store(std::move(id)), status(why) {}
  std::string store;
  Status status;
};

// All calls throw StoreFailure. A full disk is not waited for.
class BlockingStore final : private StoreClient {
 public:
  using Cancelled = std::function<bool()>;  // true ends the present call with Status::Cancelled

  // Creates and opens it. `log` outlives it. Also throws PluginError.
  BlockingStore(const ck_component& component, const CheckedOptions& options, Log& log,
                Cancelled cancelled = {});
  ~BlockingStore() override;
  BlockingStore(const BlockingStore&) = delete;
  BlockingStore& operator=(const BlockingStore&) = delete;

  const std::string& id() const { return id_; }
  const StoreImage& image() const { return image_; }  // as it was opened
  OfflineHost& host() { return host_; }               // for other plugins of the node

  std::optional<Identity> identity();
  std::optional<std::string> value(const std::string& name);
  std::optional<std::vector<std::string>> names();  // of all values; nothing: the store cannot list them
  // The next megabyte of the log, without a gap; empty behind its end.
  std::vector<StoredEntry> entries(LogIndex from);
  bool knowsTermsOf(const std::vector<StoredEntry>& entries);  // whether term_at agrees with them
  // The bytes of the image's snapshot, to be called on this thread until its end.
  SnapshotSource snapshot();

  // Durable when they return. `source` is called on this thread.
  void write(ck_store_batch batch);
  void write(const SnapshotMeta& meta, SnapshotSource source);

  void close();  // the destructor closes it too, and does not tell how that went

 private:
  enum class Wait { Reading, Writing, Stopping };

  void durable(std::uint64_t upto, const ck_error* error) override;
  void writable() override;
  void closeQuietly() noexcept;
  void noteFailure(const Failure& why);
  template <class F>
  void tell(F change);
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
  std::uint64_t durable_ = 0;  // guarded by mutex_, as the next two
  std::uint64_t timesWritable_ = 0;
  std::optional<Failure> failure_;
  std::uint64_t submitted_ = 0;
  bool closed_ = false;
  OfflineHost host_;
  std::unique_ptr<StorePort> port_;
  const ck_store_1* table_ = nullptr;
  void* self_ = nullptr;
  StoreImage image_;
};

}  // namespace clusterkit
