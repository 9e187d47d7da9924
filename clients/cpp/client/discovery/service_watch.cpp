// Implements the public ServiceWatch, which long-polls the changes of a service on a thread of its own.
#include <clusterkit/service_watch.hpp>

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <set>
#include <utility>

#include "base/cluster_generation.hpp"
#include "base/text.hpp"
#include "clients/cpp/client/attempts.hpp"
#include "clients/cpp/client/discovery/service_requests.hpp"
#include "clients/cpp/client/event_feed.hpp"
#include "clients/cpp/client/requests.hpp"
#include "clients/cpp/client/thread_without_signals.hpp"
#include "http/client/content_coding.hpp"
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
      return NodeRequest{.target = target_, .headers = {http::acceptGzip()}};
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
    const bool woken =
        changed_.wait_until(guard, endOf(wait), [&] { return connections_.aborted() || differsFrom(known); });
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
                              .headers = {http::acceptGzip()},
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
      if (response.status != 200 && response.status != 204) throw Attempts(false).refused(response);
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
    if (response.status != 204 || cursor_.empty()) apply(parseServiceChanges(response));
    if (cluster != cluster_) formerClusters_.insert(std::exchange(cluster_, cluster));
    index_ = indexOf(response);
    const std::optional<Duration> age = ageOf(response);
    const std::lock_guard guard(mutex_);
    error_.reset();
    if (age) confirmedAt_ = std::max(confirmedAt_.value_or(MonotonicTime::min()), respondedAt - *age);
    if (list_ != instances_.newest()) {
      previous_ = std::exchange(list_, instances_.newest());
      changed_.notify_all();
    }
    return age && *age <= kMaxNodeAge;
  }

  void apply(ServiceChanges response) {
    if (response.full)
      instances_.replace(std::move(response.changes));
    else
      instances_.apply(std::move(response.changes));
    cursor_ = std::move(response.cursor);
  }

  // Needs the mutex. A program usually knows the newest list or the one before it, and needs no comparison.
  bool differsFrom(const List& known) const {
    return known != list_ && (known == previous_.lock() || !haveSameContent(list_, known));
  }

  const std::string target_;
  const Duration timeout_;
  Connections connections_;
  // These members are the list and its origin. Once the thread runs, only it uses them.
  InstanceList instances_;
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
  List::weak_type previous_;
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
    : parts_(std::make_unique<Parts>(
          addresses, listTarget(name, tags, Services::Want::Passing) + "&changes=true", client)) {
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
