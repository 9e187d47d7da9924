// Implements the public ShardedStore. It runs StoreRules on a thread of its own, and connects them to the
// application's functions, the other stores and the node.
#include <clusterkit/sharded_store.hpp>

#include <future>
#include <tuple>

#include "clients/cpp/embedded/node_link_inside.hpp"
#include "clients/cpp/embedded/node_parts.hpp"
#include "clients/cpp/embedded/store_waits.hpp"
#include "clients/cpp/sharding/history_file.hpp"
#include "clients/cpp/sharding/store_codec.hpp"
#include "clients/cpp/sharding/store_requests.hpp"
#include "clients/cpp/sharding/store_rules.hpp"
#include "os/fork.hpp"
#include "placement/partition_hash.hpp"
#include "runtime/line_log.hpp"
#include "runtime/thread_loop.hpp"

namespace clusterkit {

namespace {

// The wait also ends if the call is dropped because the store is being destroyed.
template <class T>
T waitFor(std::future<T>& response) {
  try {
    return response.get();
  } catch (const std::future_error&) {
    throw StoreError("the store has ended", 0, Applied::Unknown);
  }
}

class CallbackLog final : public Log {
 public:
  explicit CallbackLog(std::function<void(const std::string&)> callback) : callback_(std::move(callback)) {}
  bool enabled(LogLevel) const override { return true; }
  void write(LogLevel level, std::string_view event, Fields fields) override {
    callback_(formatLogLine(LogFormat::Text, std::chrono::system_clock::now(), level, event, fields));
  }

 private:
  const std::function<void(const std::string&)> callback_;
};

}  // namespace

struct ShardedStore::Parts final : StoreData, StorePorts {
  Parts(std::unique_ptr<NodeLink> given, StoreFunctions functionsGiven, StoreOptions chosen)
      : link(std::move(given)),
        functions(std::move(functionsGiven)),
        options(std::move(chosen)),
        requests(options),
        rules(loop.loop(), link->self(), loop.loop().random64() | 1, *this, *this) {
    link->follow([this](const OwnershipMap& map) {
      const std::lock_guard lock(ownersMutex);
      newestOwners = map.partitions;
      loop.loop().post([this, map] { rules.follow(map); });
    });
  }
  // The loop stops before anything that the rules use is destroyed.
  ~Parts() override { loop.stop(); }

  void refuseAfterFork() const {
    if (!process.isThis())
      throw StoreError(
          "this ShardedStore belongs to the parent of this process: make a new one after the fork", 0);
  }

  // --- StoreData ---

  void keep(PartitionId partition, const std::string& key, const VersionedValue& value) override {
    functions.keep(partition.value, key, value);
  }
  std::optional<VersionedValue> read(PartitionId partition, const std::string& key) override {
    return functions.read(partition.value, key);
  }
  void drop(PartitionId partition) override { functions.drop(partition.value); }

  // --- StorePorts ---

  void send(MemberId to, const StoreRequest& request, Replied replied) override {
    auto response = std::make_shared<Replied>(std::move(replied));
    const auto node = link->nodeOf(to);
    const auto reply = [this, response](const std::optional<std::string>& bytes) {
      loop.loop().post(
          [response, reply = bytes ? decodeStoreReply(*bytes) : std::nullopt] { (*response)(reply); });
    };
    if (node)
      requests.send(*node, encode(request), reply);
    else
      reply(std::nullopt);
  }

  // Returns nothing if the source has failed, or the order has ended, while the copy was queued.
  std::optional<ClusterNode> sourceOfCopy(PartitionId partition, MemberId from) {
    std::optional<ClusterNode> node = link->nodeOf(from);
    const std::lock_guard lock(ownersMutex);
    if (!node || node->status == "down" || partition.value >= newestOwners.size()) return std::nullopt;
    const PartitionOwnership& now = newestOwners[partition.value];
    return now.isSource(from) && !now.filling.empty() ? node : std::nullopt;
  }

  void copy(PartitionId partition, MemberId from, Done onDone) override {
    auto response = std::make_shared<Done>(std::move(onDone));
    const bool taken = copies.tryRun([this, partition, from, response] {
      const auto node = sourceOfCopy(partition, from);
      std::string problem;
      try {
        if (node && !functions.copy(partition.value, *node)) problem = "it has returned false";
      } catch (const std::exception& error) {
        problem = "it throws: " + std::string(error.what());
      }
      loop.loop().post([this, response, partition, node, problem] {
        if (!problem.empty()) rules.copyFailed(partition, "from node " + node->id + " " + problem);
        (*response)(node && problem.empty());
      });
    });
    if (!taken) loop.loop().post([response] { (*response)(false); });
  }

  void report(StoreReport report, Done onDone) override {
    link->report(std::move(report), onLoop(std::move(onDone)));
  }
  void refresh(Done onDone) override { link->refresh(onLoop(std::move(onDone))); }
  void heartbeat(std::uint64_t run) override { link->heartbeat(run); }
  Log& log() override { return callbackLog ? *callbackLog : link->log(); }
  void catchUp(Done onDone) override { link->catchUp(options.timeout, onLoop(std::move(onDone))); }

  NodeLink::Done onLoop(Done onDone) {
    return [this, answer = std::make_shared<Done>(std::move(onDone))](bool done, const std::string& reason) {
      loop.loop().post([this, answer, done, reason] {
        if (!done) lastRefusal = reason;
        (*answer)(done);
      });
    };
  }

  // --- Calls of the application ---

  // Runs `ask` on the store's loop and waits for its answer.
  template <class Ask>
  StoreResult call(Ask ask) {
    auto promise = std::make_shared<std::promise<StoreResult>>();
    auto response = promise->get_future();
    loop.loop().post([this, promise, ask = std::move(ask)]() mutable {
      ask(loop.loop().now() + options.timeout,
          [promise](StoreResult result) { promise->set_value(std::move(result)); });
    });
    StoreResult result = waitFor(response);
    if (result.thrown) std::rethrow_exception(result.thrown);
    if (result.code == StoreResult::Code::NotPrimary)
      throw NotPrimary(link->nodeOf(result.primary), result.reason);
    if (result.code == StoreResult::Code::Done) return result;
    throw StoreError(
        result.reason.empty() ? "an owner did not respond in time, or others own the key now" : result.reason,
        0, result.code == StoreResult::Code::Unknown ? Applied::Unknown : Applied::No);
  }

  void start(StoreClaim claim, Duration limit) {
    using ErrorText = std::optional<std::string>;
    auto promise = std::make_shared<std::optional<std::promise<ErrorText>>>(std::in_place);
    auto end = (*promise)->get_future();
    // After a refusal, this callback runs again once the cluster has adopted the data.
    const auto started = [this, promise](const std::optional<std::string>& refusal) {
      auto waiting = std::exchange(*promise, std::nullopt);
      try {
        if (refusal) throw StoreError(*refusal, 0);
        if (!options.historyFile.empty()) HistoryFile(options.historyFile).create();
        if (waiting) waiting->set_value(std::nullopt);
      } catch (const StoreError& error) {
        if (waiting) waiting->set_value(error.what());
        if (!refusal) log().error("store_history_not_written", {{"error", error.what()}});
      }
    };
    loop.loop().post([this, claim, started] { rules.start(claim, started); });
    if (end.wait_for(limit) == std::future_status::ready) {
      if (const ErrorText failure = waitFor(end)) throw StoreError(*failure, 0);
      return;
    }
    std::string reason;
    loop.call([&] { reason = lastRefusal; });
    throw StoreError("the cluster has not accepted the store's start" + (reason.empty() ? "" : ": " + reason),
                     0);
  }

  RunningLoop loop;  // The loop outlives everything that posts to it.
  std::mutex ownersMutex;
  SharedArray<PartitionOwnership> newestOwners;  // guarded by ownersMutex
  const std::unique_ptr<NodeLink> link;
  const StoreFunctions functions;
  const StoreOptions options;
  const std::unique_ptr<Log> callbackLog = options.log ? std::make_unique<CallbackLog>(options.log) : nullptr;
  std::string lastRefusal;  // This is the cluster's last refusal. Only the loop uses it.
  StoreRequests requests;
  ThreadWorkers copies{{.threads = 4, .queued = kMaxPartitionCount}};
  StoreRules rules;
  const OwningProcess process;
  // A store that is known to be on disk hands over only in stop(), so that it can restart without copying.
  std::atomic<bool> handsOverAtEnd = false;
  const std::shared_ptr<StopHook> stopHook = std::make_shared<StopHook>([this] {
    if (handsOverAtEnd) handStoreOver(loop.loop(), rules, StoreExit::Close, std::chrono::seconds(1));
  });
};

ShardedStore::ShardedStore(Node& node, StoreFunctions functions, StoreOptions options)
    : parts_(std::make_unique<Parts>(linkInside(node.running()), std::move(functions), std::move(options))) {
  const std::lock_guard lock(node.parts_->mutex);
  node.parts_->storeStop = parts_->stopHook;
}

ShardedStore::ShardedStore(const std::string& nodeAddress, StoreFunctions functions, StoreOptions options)
    : parts_(std::make_unique<Parts>(linkBeside(nodeAddress, options), std::move(functions), options)) {}

ShardedStore::~ShardedStore() {
  if (parts_->process.isThis())
    parts_->stopHook->run();
  else
    std::ignore = parts_.release();  // The threads exist only in the parent.
}

void ShardedStore::start(StoreHistory history, Duration limit) {
  parts_->refuseAfterFork();
  const std::string& path = parts_->options.historyFile;
  const HistoryFile::Kind file = path.empty() ? HistoryFile::Kind::Missing : HistoryFile(path).kind();
  if (history == StoreHistory::FromFile && path.empty())
    throw StoreError("StoreHistory::FromFile needs StoreOptions::historyFile", 0);
  if (history == StoreHistory::Complete) return parts_->start(StoreClaim::Complete, limit);
  // The file vouches only for the data that it was created with, and that may have been wiped without it.
  if (history == StoreHistory::FromFile && file == HistoryFile::Kind::Original)
    return parts_->start(StoreClaim::CompleteUnlessWiped, limit);
  if (file == HistoryFile::Kind::Copy) parts_->log().warn("store_history_copied", {{"path", path}});
  // The file is created again when the cluster has accepted the start. After a crash before that, the store
  // must not claim to be complete (rule CompleteOnlyWithAllWrites).
  if (file != HistoryFile::Kind::Missing) HistoryFile(path).remove();
  parts_->handsOverAtEnd = path.empty();
  parts_->start(StoreClaim::Incomplete, limit);
}

bool ShardedStore::waitInSync(Node::WaitLimit limit) {
  parts_->refuseAfterFork();
  return awaitStoreInSync(parts_->loop.loop(), parts_->rules, *parts_->link, limit.value);
}

bool ShardedStore::stop(Node::WaitLimit limit) {
  parts_->refuseAfterFork();
  parts_->handsOverAtEnd = false;
  return handStoreOver(parts_->loop.loop(), parts_->rules, StoreExit::Stop, limit.value);
}

std::optional<ClusterNode> ShardedStore::primaryOf(const std::string& key) const {
  parts_->refuseAfterFork();
  MemberId primary;
  parts_->loop.call([&] { primary = parts_->rules.primaryOf(key); });
  return parts_->link->nodeOf(primary);
}

void ShardedStore::set(const std::string& key, const std::string& bytes) {
  parts_->refuseAfterFork();
  parts_->call([this, key, bytes](MonotonicTime deadline, StoreRules::Done done) {
    parts_->rules.write(key, bytes, deadline, std::move(done));
  });
}

void ShardedStore::remove(const std::string& key) {
  parts_->refuseAfterFork();
  parts_->call([this, key](MonotonicTime deadline, StoreRules::Done done) {
    parts_->rules.write(key, std::nullopt, deadline, std::move(done));
  });
}

std::optional<std::string> ShardedStore::get(const std::string& key) {
  parts_->refuseAfterFork();
  const StoreResult result = parts_->call([this, key](MonotonicTime deadline, StoreRules::Done done) {
    parts_->rules.read(key, deadline, std::move(done));
  });
  return result.value ? result.value->bytes : std::nullopt;
}

// If the function throws, the value that it saw is written back. That proves that the value was current.
std::optional<std::string> ShardedStore::update(const std::string& key, const UpdateFunction& function) {
  parts_->refuseAfterFork();
  bool hasResult = false;
  std::exception_ptr thrown;
  const UpdateFunction guarded = [&](const std::optional<std::string>& current) {
    try {
      std::optional<std::string> next = function(current);
      hasResult = true;
      return next;
    } catch (...) {
      thrown = std::current_exception();
      return current;
    }
  };
  StoreResult result;
  try {
    result = parts_->call([this, key, guarded](MonotonicTime deadline, StoreRules::Done done) {
      parts_->rules.update(key, guarded, deadline, std::move(done));
    });
  } catch (const NotPrimary&) {
    throw;
  } catch (const std::exception& error) {
    throw StoreError(error.what(), 0, hasResult ? Applied::Unknown : Applied::No);
  }
  if (thrown) std::rethrow_exception(thrown);
  return result.value ? result.value->bytes : std::nullopt;
}

std::string ShardedStore::answer(const std::string& request) {
  parts_->refuseAfterFork();
  auto decoded = decodeStoreRequest(request);
  if (!decoded) return encode(StoreReply{StoreReply::Code::NotReady, {}});
  auto promise = std::make_shared<std::promise<std::string>>();
  auto reply = promise->get_future();
  parts_->loop.loop().post([this, promise, decoded = std::move(*decoded)]() mutable {
    parts_->rules.receive(std::move(decoded),
                          [promise](const StoreReply& response) { promise->set_value(encode(response)); });
  });
  return waitFor(reply);
}

NotPrimary::NotPrimary(std::optional<ClusterNode> primary) : NotPrimary(std::move(primary), "") {}

NotPrimary::NotPrimary(std::optional<ClusterNode> primary, const std::string& reason)
    : StoreError(
          (primary ? "the key is served by node " + primary->id : "nobody serves the key at this moment") +
              (reason.empty() ? "" : ": " + reason),
          0),
      primary_(std::move(primary)) {}

}  // namespace clusterkit
