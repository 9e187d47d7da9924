#include <clusterkit/sharded_store.hpp>

#include <atomic>
#include <condition_variable>
#include <mutex>
#include <thread>

#include "base/json_body.hpp"
#include "clients/cpp/sharding/cluster_map.hpp"
#include "clients/cpp/sharding/node_link.hpp"
#include "clients/cpp/sharding/store_access.hpp"
#include "clients/cpp/sharding/store_report_request.hpp"
#include "http/client/error_response.hpp"
#include "http/client/node_url.hpp"
#include "runtime/line_log.hpp"
#include "runtime/workers.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr auto kPollRetry = 200ms;  // This pause follows a failed poll.
constexpr http::ClientTimeouts kPollTimeouts{.connect = 1000ms, .answer = 35'000ms, .whole = 40'000ms};
constexpr http::ClientTimeouts kRequest{.connect = 1000ms, .answer = 12'000ms, .whole = 15'000ms};
constexpr http::ClientTimeouts kHeartbeat{.connect = 1000ms, .answer = 1000ms, .whole = 1500ms};

using Access = std::shared_ptr<const http::ClientAccess>;

const std::string& checkedAddress(const std::string& address) {
  try {
    http::parseNodeUrl(address);
  } catch (const std::invalid_argument& error) {
    throw StoreError(error.what(), 0);
  }
  return address;
}

std::string nodeIdAt(const std::string& address, const Access& access) {
  try {
    const http::ClientAnswer response =
        http::HttpClient(address, kRequest, nullptr, access).get("/v1/status");
    if (const auto refusal = http::parseErrorResponse(response)) throw std::runtime_error(refusal->message);
    return JsonBody(response.body).object("node").value().requiredText("id");
  } catch (const std::exception& error) {
    throw StoreError("no node responds at " + address + ": " + error.what(), 0);
  }
}

class LinkBeside final : public NodeLink {
 public:
  LinkBeside(const std::string& address, const StoreOptions& options)
      : address_(checkedAddress(address)),
        access_(storeAccessOf(options, {address})),
        nodeId_(nodeIdAt(address, access_)),
        self_(reader_.memberOf(nodeId_)) {}
  ~LinkBeside() override {
    abort_->abort();
    {
      const std::lock_guard lock(mutex_);
      ends_ = true;
    }
    changed_.notify_all();
    if (watcher_.joinable()) watcher_.join();
    heartbeatWorker_.finish();
    workers_.finish();
  }

  MemberId self() const override { return self_; }
  void follow(MapListener onMap) override {
    onMap_ = std::move(onMap);
    watcher_ = std::thread([this] { watch(); });
  }
  std::optional<ClusterNode> nodeOf(MemberId member) const override {
    const std::lock_guard lock(mutex_);
    return map_.nodeOf(member);
  }

  void report(StoreReport report, Done onDone) override {
    run([this, report = std::move(report), onDone = std::move(onDone)](http::HttpClient& client) {
      runAndReport(onDone, [&] { post(client, report); });
    });
  }
  void refresh(Done onDone) override {
    run([this, onDone = std::move(onDone)](http::HttpClient& client) {
      runAndReport(onDone, [&] { readMap(client); });
    });
  }

  void confirmInSync(Done onDone) override {
    run([onDone = std::move(onDone)](http::HttpClient& client) {
      runAndReport(onDone, [&] {
        const http::ClientAnswer response = client.get("/readyz?store=true");
        if (response.status != 200) throw std::runtime_error(response.body);
      });
    });
  }

  // Heartbeats have their own thread, because other requests may wait long. Those other requests also report
  // a node that is down.
  void heartbeat(std::uint64_t applicationRun) override {
    heartbeatWorker_.tryRun([this, applicationRun] {
      try {
        const StoreReportRequest request = heartbeatRequest(nodeId_, applicationRun);
        const http::ClientAnswer response = heartbeatClient_.post(request.target, request.body);
        if (response.status != 200) return;
        const bool hasChanged = std::exchange(lastHeartbeatReply_, response.body) != response.body;
        if (mapIsOld_.exchange(false) || hasChanged)
          refresh([this](bool done, const std::string&) { mapIsOld_ = mapIsOld_ || !done; });
      } catch (const std::exception&) {
        mapIsOld_ = true;
      }
    });
  }
  Log& log() override { return log_; }

  // All callers that are waiting when a worker begins share its result.
  void catchUp(Duration, Done onDone) override {
    {
      const std::lock_guard lock(mutex_);
      catchUpCallers_.push_back(std::move(onDone));
      if (catchUpCallers_.size() > 1) return;
    }
    run([this](http::HttpClient& client) {
      std::vector<Done> waiting;
      {
        const std::lock_guard lock(mutex_);
        waiting.swap(catchUpCallers_);
      }
      bool done = false;
      std::string reason;
      try {
        // This read is linearizable.
        const http::ClientAnswer response = client.get("/v1/kv?limit=1");
        done = response.status == 200;
        done ? readMap(client) : void(reason = response.body);
      } catch (const std::exception& error) {
        done = false;
        reason = error.what();
      }
      for (const Done& one : waiting) one(done, reason);
    });
  }

 private:
  template <class Work>
  void run(Work work) {
    const auto task = [this, work = std::move(work)] {
      thread_local std::unique_ptr<http::HttpClient> client;
      if (!client || client->address() != address_)
        client = std::make_unique<http::HttpClient>(address_, kRequest, abort_, access_);
      work(*client);
    };
    while (!workers_.tryRun(task)) std::this_thread::yield();  // The queue is full.
  }

  static void runAndReport(const Done& onDone, const std::function<void()>& work) {
    try {
      work();
    } catch (const std::exception& error) {
      return onDone(false, error.what());
    }
    onDone(true, "");
  }

  void post(http::HttpClient& client, const StoreReport& report) {
    const StoreReportRequest request =
        requestFor(report, [this](MemberId member) { return member == self_ ? nodeId_ : idOf(member); });
    const http::ClientAnswer response = client.post(request.target, request.body);
    if (response.status != 200) throw std::runtime_error(response.body);
    readMap(client);
  }

  NodeId idOf(MemberId member) const {
    const auto node = nodeOf(member);
    return node ? node->id : NodeId();
  }

  void readMap(http::HttpClient& client) {
    const std::lock_guard order(refreshing_);  // Maps are delivered in order.
    if (reader_.refresh(client)) deliverMap();
  }

  // The caller holds refreshing_.
  void deliverMap() {
    {
      const std::lock_guard lock(mutex_);
      map_ = reader_.map();
    }
    onMap_(reader_.map().ownership);
  }

  // Waits for changes without blocking readMap(). If that has updated the map meanwhile, the response is
  // dropped, and the next poll gets the rest.
  void pollChanges(http::HttpClient& client) {
    std::unique_lock order(refreshing_);
    if (reader_.cursor().empty() && reader_.refresh(client)) deliverMap();
    const std::string from = reader_.cursor();
    order.unlock();
    const http::ClientAnswer response = client.get(mapChangesTarget(from) + "&wait=30s");
    order.lock();
    if (reader_.cursor() == from && reader_.apply(response, client)) deliverMap();
  }

  void watch() {
    http::HttpClient client(address_, kPollTimeouts, abort_, access_);
    while (!abort_->aborted()) {
      try {
        pollChanges(client);
      } catch (const std::exception&) {
        // The node is down, stalled or in no cluster. The store's own calls report that.
        std::unique_lock lock(mutex_);
        changed_.wait_for(lock, kPollRetry, [this] { return ends_; });
      }
    }
  }

  const std::string address_;
  const Access access_;
  const std::string nodeId_;
  ClusterMapReader reader_;  // guarded by refreshing_
  const MemberId self_;
  MapListener onMap_;
  const std::shared_ptr<http::AbortSwitch> abort_ = std::make_shared<http::AbortSwitch>();
  std::mutex refreshing_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  bool ends_ = false;                 // guarded by mutex_
  ClusterMap map_;                    // guarded by mutex_
  std::vector<Done> catchUpCallers_;  // guarded by mutex_
  LineLog log_{{}};
  // Only the thread of heartbeatWorker_ uses the next two members.
  http::HttpClient heartbeatClient_{address_, kHeartbeat, abort_, access_};
  std::string lastHeartbeatReply_;
  std::atomic<bool> mapIsOld_{false};
  ThreadWorkers heartbeatWorker_{{.threads = 1, .queued = 1}};
  ThreadWorkers workers_{{.threads = 4, .queued = 65'536}};
  std::thread watcher_;
};

}  // namespace

std::unique_ptr<NodeLink> linkBeside(const std::string& address, const StoreOptions& options) {
  return std::make_unique<LinkBeside>(address, options);
}

}  // namespace clusterkit
