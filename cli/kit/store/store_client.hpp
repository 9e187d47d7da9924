// A store under test, with a model of what it must hold.
#pragma once

#include <clusterkit/store.h>

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/kit/harness/instance.hpp"
#include "cli/kit/store/model.hpp"
#include "cli/kit/store/script.hpp"

namespace clusterkit::kit {

// StoreClient wraps the store's asynchronous functions in calls that run the loop until the result is there.
// A function that returns an Answer or a status leaves judging it to the caller; the others fail the rule on
// an error. Use it on the loop's thread. The Trial must outlive it.
class StoreClient {
 public:
  // With Newest, a store that offers CK_STORE_UPGRADE is allowed to use its newest data format.
  enum class Form : std::uint8_t { Oldest, Newest };
  // What was read from a store.
  struct Found {
    Contents contents;
    // Describes the first read that failed; empty if none did.
    std::string refusal;
  };

  // Creates the store, but does not open it. An empty `directory` means a new directory.
  explicit StoreClient(Trial& trial, std::filesystem::path directory = {},
                       const ck_component* component = nullptr, int node = 1);
  ~StoreClient();  // Stops the store if it was asked to open.

  Instance& instance() { return instance_; }
  const ck_store_1& table() const { return table_; }
  void* self() const { return instance_.self(); }
  // Returns the model, which follows every batch that the store accepts, and snapshot().
  Contents& model() { return model_; }

  Answer tryOpen();
  void open(Form form = Form::Oldest);
  // Returns what `open` reported, without the snapshot's config.
  const ck_store_image& image() const { return image_; }
  void stop();

  // Submits a batch once, and applies it to the model if the store accepts it.
  ck_status submit(const Batch& batch, std::uint64_t seq);
  ck_status submit(const Batch& batch) { return submit(batch, seq_ + 1); }
  void take(const Batch& batch);   // Submits a batch, waiting while the store is busy.
  void store(const Batch& batch);  // Works like take(), and then waits until the batch is durable.
  void awaitDurable();
  void perform(const Step& step);
  // These two return the sequence numbers of the last accepted and the last durable batch.
  std::uint64_t submitted() const { return seq_; }
  std::uint64_t durable() const { return durable_; }
  int writables() const { return writables_; }

  // Sets a hook that runs inside the `durable` upcall, on the store's thread. Set it before open().
  void onDurable(std::function<void(std::uint64_t seq)> hook) { onDurable_ = std::move(hook); }
  // From now on, errors in `durable` and calls of `fatal` are counted, and do not fail the rule.
  void allowFailure();
  int failures() const { return failures_; }

  Answer read(std::uint64_t low, std::uint64_t high, std::uint64_t maxBytes, std::vector<Entry>& entries);
  std::optional<std::uint64_t> termAt(std::uint64_t index) const;
  Answer value(const std::string& name);

  std::uint64_t createSnapshot(const ck_snap_meta& meta);
  Answer writeSnapshot(std::uint64_t handle, std::uint64_t offset, std::string bytes);
  Answer commitSnapshot(std::uint64_t handle);
  // Creates, writes and commits a snapshot, and returns the first error. It does not change the model.
  Answer trySnapshot(const Snapshot& snapshot, const ck_snap_meta& meta);
  // Stores a snapshot, in the store and in the model.
  void snapshot(const Snapshot& snapshot);
  Answer openSnapshot();
  Answer readSnapshot(std::uint64_t handle, std::uint64_t offset, std::uint64_t max);
  void closeSnapshot(std::uint64_t handle);

  // Reads the log and the snapshot that image() names, and these values. Call it right after open().
  Found contents(const std::set<std::string>& names);
  // Fails the rule unless entries, terms, values and the snapshot are those of the model.
  void expectModel();
  void expectNames();  // Checks the list of names against the model, if the store offers CK_STORE_NAMES.

 private:
  static void durableUpcall(void* cx, std::uint64_t seq, const ck_error* error) noexcept;
  static void writableUpcall(void* cx) noexcept;
  std::string readLog(std::uint64_t first, std::uint64_t last, Contents& into);
  std::string readValues(const std::set<std::string>& names, Contents& into);
  std::string readWholeSnapshot(Contents& into);
  void expectTerms(const Contents& contents) const;

  static constexpr ck_store_host_1 kUpcalls{sizeof(ck_store_host_1), 0, durableUpcall, writableUpcall};

  Contents model_;
  std::set<std::string> names_;
  ck_store_image image_{};
  std::string imageConfig_;
  std::uint64_t seq_ = 0, durable_ = 0;
  int writables_ = 0, failures_ = 0;
  bool asked_ = false;  // It is true once `open` was called.
  std::atomic<bool> failureAllowed_{false};
  std::function<void(std::uint64_t)> onDurable_;
  Instance instance_;
  const ck_store_1& table_;
};

}  // namespace clusterkit::kit
