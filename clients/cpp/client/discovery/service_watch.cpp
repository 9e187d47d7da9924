// Implements the public ServiceWatch, which long-polls the instances of a service on a thread of its own.
#include <clusterkit/service_watch.hpp>

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <set>
#include <tuple>
#include <utility>

#include "base/cluster_generation.hpp"
#include "base/text.hpp"
#include "clients/cpp/client/attempts.hpp"
#include "clients/cpp/client/discovery/service_requests.hpp"
#include "clients/cpp/client/event_feed.hpp"
#include "clients/cpp/client/requests.hpp"
#include "clients/cpp/client/thread_without_signals.hpp"
#include "http/common/client_headers.hpp"
#include "http/common/query.hpp"
#include "os/alarm.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using List = ServiceWatch::List;

// After a failure or an old response, polls are this short, so that the cluster's return shows promptly.
constexpr Duration kShortWait = 250ms;
constexpr Duration kPollGrace = 2s;  // A node has this long to respond after its wait is over.
constexpr Duration kPollPause = 100ms;
constexpr Duration kMaxNodeAge = 2s;  // The watch leaves a node that reports a higher age.

bool haveSameContent(const List& a, const List& b) {
  const auto fields = [](const Service& one) {
    return std::tie(one.name, one.id, one.node, one.address, one.port, one.tags, one.meta, one.status);
  };
  if (a == b || !a || !b) return a == b;
  return std::equal(a->begin(), a->end(), b->begin(), b->end(),
                    [&](const Service& x, const Service& y) { return fields(x) == fields(y); });
}

// Returns nothing if the node does not know its age.
std::optional<Duration> ageOf(const http::ClientAnswer& response) {
  const auto millis = response.number(http::kAgeHeader);
  if (!millis || *millis > static_cast<std::uint64_t>(24h * 365 / 1ms)) return std::nullopt;
  return std::chrono::milliseconds(static_cast<std::int64_t>(*millis));
}

// ListFollower keeps the list of one process. Its times are on CLOCK_BOOTTIME. Any thread may use it.
class ListFollower {
 public:
  ListFollower(const std::vector<std::string>& addresses, Access access, std::string target, Duration timeout)
      : target_(std::move(target)), timeout_(timeout), connections_(addresses, std::move(access)) {}
  ~ListFollower() {
    stop();
    if (thread_.joinable()) thread_.join();
    std::unique_lock guard(mutex_);
    changed_.wait(guard, [this] { return waiters_ == 0; });
  }
  ListFollower(const ListFollower&) = delete;
  ListFollower& operator=(const ListFollower&) = delete;

  // Reads the first list and starts the thread, unless that has been done. Throws ClientError.
  ListFollower& started() {
    const std::lock_guard guard(starting_);
    if (thread_.joinable()) return *this;
    MonotonicTime sentAt;
    const auto request = [&] {
      sentAt = bootNow();
      return NodeRequest{.target = target_};
    };
    const http::ClientAnswer response = buildAndAsk(connections_, request, endOf(timeout_));
    const bool isRecent = take(response, sentAt);
    thread_ = threadWithoutSignals([this, isRecent] { follow(isRecent); });
    return *this;
  }

  void stop() {
    const std::lock_guard guard(mutex_);
    connections_.abort();
    changed_.notify_all();
  }

  List list() const {
    const std::lock_guard guard(mutex_);
    return list_;
  }
  List waitForChange(const List& known, Duration wait) {
    std::unique_lock guard(mutex_);
    ++waiters_;
    const bool woken = changed_.wait_until(
        guard, endOf(wait), [&] { return connections_.aborted() || !haveSameContent(list_, known); });
    --waiters_;
    if (!connections_.aborted()) return woken ? list_ : nullptr;
    changed_.notify_all();
    return nullptr;
  }
  Duration age() const {
    const std::lock_guard guard(mutex_);
    return confirmedAt_ ? bootNow() - *confirmedAt_ : Duration::max();
  }
  std::optional<ClientError> lastError() const {
    const std::lock_guard guard(mutex_);
    return error_;
  }

 private:
  void follow(bool isRecent) {
    while (!connections_.aborted()) {
      Duration pause = kPollPause;
      try {
        isRecent = poll(isRecent ? EventFeed::kTurn : kShortWait, pause);
      } catch (const ClientError& error) {
        isRecent = false;
        if (const std::lock_guard guard(mutex_); !connections_.aborted()) error_ = error;
        connections_.pause(pause);
      }
    }
  }

  // Sends one request, so that each failure is visible, and returns as take(). A 429 lengthens `pause`.
  bool poll(Duration wait, Duration& pause) {
    const NodeRequest request{.target = target_ + "&since=" + http::percentEncode(cursor_) +
                                        "&wait=" + std::to_string(wait / 1ms) + "ms",
                              .silence = wait + kPollGrace};
    const MonotonicTime sentAt = bootNow();
    Attempts attempts(false);
    try {
      const http::ClientAnswer response = connections_.askOne(request, request.silence + timeout_);
      pause = std::max(pause, pauseAfter(response));
      if (!attempts.decided(response)) throw attempts.givenUp();
      // The node has responded by the end of the wait, even if this process was paused meanwhile.
      return takeOrMoveOn(response, std::min(bootNow(), sentAt + wait));
    } catch (const http::ClientError& error) {
      attempts.silent(error);
      throw attempts.givenUp();
    }
  }

  bool takeOrMoveOn(const http::ClientAnswer& response, MonotonicTime respondedAt) {
    try {
      if (response.status != 200) throw Attempts(false).refused(response);
      const bool isRecent = take(response, respondedAt);
      if (!isRecent) connections_.moveOn();
      return isRecent;
    } catch (const ClientError&) {
      connections_.moveOn();
      throw;
    }
  }

  // Another cluster id counts only if the client's memory has accepted it as a restore or recovery.
  bool isOutdated(ClusterId cluster, LogIndex index) const {
    if (cursor_.empty()) return false;
    if (cluster == cluster_) return index < index_;
    if (!cluster || (sameCluster(cluster, cluster_) && formerClusters_.contains(cluster))) return true;
    const auto accepted = parseHex64(connections_.memory().id());
    return accepted ? ClusterId(*accepted) != cluster : supersedes(cluster_, cluster);
  }

  // Returns whether a quorum has recently confirmed the response. Throws ClientError if it is malformed or
  // older than the known list.
  bool take(const http::ClientAnswer& response, MonotonicTime respondedAt) {
    const std::string* header = response.headers.find(http::kClusterHeader);
    const ClusterId cluster(header != nullptr ? parseHex64(*header).value_or(0) : 0);
    if (isOutdated(cluster, indexOf(response)))
      throw ClientError("not_ready", "a node has responded with an older list than the known one");
    auto [list, cursor] = read([&] {
      const JsonBody body(response.body);
      return std::pair(std::make_shared<const std::vector<Service>>(parseInstances(body)),
                       body.requiredText("cursor"));
    });
    if (cluster != cluster_) formerClusters_.insert(std::exchange(cluster_, cluster));
    index_ = indexOf(response);
    cursor_ = std::move(cursor);
    const std::optional<Duration> age = ageOf(response);
    const std::lock_guard guard(mutex_);
    error_.reset();
    if (age) confirmedAt_ = std::max(confirmedAt_.value_or(MonotonicTime::min()), respondedAt - *age);
    if (!haveSameContent(list_, list)) {
      list_ = std::move(list);
      changed_.notify_all();
    }
    return age && *age <= kMaxNodeAge;
  }

  const std::string target_;
  const Duration timeout_;
  Connections connections_;
  // These members say where the list comes from. Once the thread runs, only it uses them.
  std::string cursor_;
  ClusterId cluster_;
  LogIndex index_;
  std::set<ClusterId> formerClusters_;
  std::mutex starting_;  // This mutex guards thread_.
  std::thread thread_;
  // This mutex guards the members below.
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  List list_;
  std::optional<MonotonicTime> confirmedAt_;
  std::optional<ClientError> error_;
  std::size_t waiters_ = 0;
};

}  // namespace

struct ServiceWatch::Parts {
  Parts(const std::vector<std::string>& addresses, const std::string& target, const ClientOptions& client)
      : follower([addresses, target, access = accessOf(client, addresses), timeout = client.timeout] {
          return std::make_unique<ListFollower>(addresses, access, target, timeout);
        }) {}

  PerProcess<ListFollower> follower;
};

ServiceWatch::ServiceWatch(const std::vector<std::string>& addresses, const std::string& name,
                           const std::vector<std::string>& tags, const ClientOptions& client)
    : parts_(std::make_unique<Parts>(addresses, listTarget(name, tags, Services::Want::Passing), client)) {
  parts_->follower->started();
}

ServiceWatch::~ServiceWatch() = default;

List ServiceWatch::instances() const { return parts_->follower->started().list(); }

List ServiceWatch::waitForChange(const List& known, Duration wait) const {
  return parts_->follower->started().waitForChange(known, wait);
}

Duration ServiceWatch::age() const { return parts_->follower->started().age(); }

std::optional<ClientError> ServiceWatch::lastError() const { return parts_->follower->started().lastError(); }

void ServiceWatch::stop() { parts_->follower->stop(); }

}  // namespace clusterkit
