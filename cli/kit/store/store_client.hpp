// A store under test, with blocking calls, and beside it the model of what it must hold.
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

class StoreClient {
 public:
  // Newest: a store with CK_STORE_UPGRADE may take the newest form of its data.
  enum class Form : std::uint8_t { Oldest, Newest };
  // What a store has told, and where it refused to.
  struct Found {
    Contents contents;
    std::string refusal;
  };

  // Created, not open. An empty folder: a new one.
  explicit StoreClient(Trial& trial, std::filesystem::path folder = {},
                       const ck_component* component = nullptr, int node = 1);
  ~StoreClient();  // stops it

  Instance& instance() { return instance_; }
  const ck_store_1& table() const { return table_; }
  void* self() const { return instance_.self(); }
  Contents& model() { return model_; }  // changed by all that the store takes

  Answer tryOpen();
  void open(Form form = Form::Oldest);
  const ck_store_image& image() const { return image_; }  // without the snapshot's config
  void stop();

  ck_status submit(const Batch& batch, std::uint64_t seq);
  ck_status submit(const Batch& batch) { return submit(batch, seq_ + 1); }
  void take(const Batch& batch);   // fails unless it is taken; waits when the store is busy
  void store(const Batch& batch);  // and waits until it is durable
  void awaitDurable();
  void perform(const Step& step);
  std::uint64_t submitted() const { return seq_; }
  std::uint64_t durable() const { return durable_; }
  int writables() const { return writables_; }

  // Runs inside the upcall, on the store's thread. Set it before open.
  void onDurable(std::function<void(std::uint64_t seq)> hook) { onDurable_ = std::move(hook); }
  // From now on, errors of durable are counted and do not fail the rule.
  void allowFailure();
  int failures() const { return failures_; }

  Answer read(std::uint64_t low, std::uint64_t high, std::uint64_t maxBytes, std::vector<Entry>& entries);
  std::optional<std::uint64_t> termAt(std::uint64_t index) const;
  Answer value(const std::string& name);

  std::uint64_t createSnapshot(const ck_snap_meta& meta);
  Answer writeSnapshot(std::uint64_t handle, std::uint64_t offset, std::string bytes);
  Answer commitSnapshot(std::uint64_t handle);
  Answer trySnapshot(const Snapshot& snapshot, const ck_snap_meta& meta);
  void snapshot(const Snapshot& snapshot);
  Answer openSnapshot();
  Answer readSnapshot(std::uint64_t handle, std::uint64_t offset, std::uint64_t max);
  void closeSnapshot(std::uint64_t handle);

  // Right after open: all that the image names, and these values.
  Found contents(const std::set<std::string>& names);
  // Fails unless reads, terms, values and the snapshot are those of the model.
  void expectModel();
  void expectNames();  // of a store that offers CK_STORE_NAMES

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
  bool asked_ = false;  // to open
  std::atomic<bool> failureAllowed_{false};
  std::function<void(std::uint64_t)> onDurable_;
  Instance instance_;
  const ck_store_1& table_;
};

}  // namespace clusterkit::kit
