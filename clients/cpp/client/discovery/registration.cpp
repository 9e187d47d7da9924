// Implements the public Registration, which reports for an instance on the threads of a shared timer.
#include <clusterkit/registration.hpp>

#include <algorithm>
#include <condition_variable>
#include <exception>
#include <mutex>
#include <system_error>
#include <utility>

#include "clients/cpp/client/discovery/registered_instance.hpp"
#include "clients/cpp/client/event_feed.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// A request in the background takes at most this long. Its failure is then recorded.
constexpr Duration kBackgroundTimeout = 3s;
constexpr Duration kFailurePause = 250ms;

// Returns when the report after the one at `begun` is due. The time is rounded down to a tenth of the
// interval, so that many registrations share a wake-up.
MonotonicTime nextReport(MonotonicTime begun, Duration interval) {
  const MonotonicTime exact = begun + interval;
  return exact - exact.time_since_epoch() % std::max<Duration>(interval / 10, 1ns);
}

// A switch costs a descriptor, so it belongs to the timer's thread instead of the registration. Throws
// std::system_error.
const std::shared_ptr<http::AbortSwitch>& abortSwitchOfThread() {
  thread_local std::shared_ptr<http::AbortSwitch> own;
  if (!own || own->aborted()) own = std::make_shared<http::AbortSwitch>();
  return own;
}

// Reporter keeps an instance alive. Its task shares the ownership, because close() abandons that task if the
// health function hangs. Any thread may call the public functions.
class Reporter : public std::enable_shared_from_this<Reporter> {
 public:
  Reporter(NewService service, RegistrationOptions options, Duration timeout)
      : instance_(std::move(service), options),
        interval_(options.ttl / 3),
        timeout_(timeout),
        askProgram_(std::move(options.health)) {}

  // Registers the instance. The caller must keep the returned client until close() has returned.
  std::shared_ptr<RegistrationClient> start(const std::vector<std::string>& addresses,
                                            const ClientOptions& options) {
    const MonotonicTime begun = Clock::now();
    auto client = RegistrationClient::of(addresses, options, instance_.tied(), endOf(timeout_));
    const Duration left = timeout_ - (Clock::now() - begun);
    client_ = client.get();
    askHealth();
    instance_.add(client->connections(), health_.status, endOf(left));
    const std::optional<ClientError> failure = refresh(client->connections());
    const std::lock_guard guard(mutex_);
    ticket_ = client->timer().add(recordResult(failure), interval_ / 2, task());
    return client;
  }

  // The cluster gets the client's timeout, but no more than `limit`.
  void close(Duration limit) {
    std::exception_ptr failure;
    std::unique_lock guard(mutex_);
    if (!std::exchange(closed_, true)) {
      client_->timer().cancel(ticket_);
      if (sending_) sending_->abort();
      changed_.wait(guard, [this] { return !sending_; });
      guard.unlock();
      try {
        instance_.remove(client_->connections(), endOf(std::min(limit, timeout_)));
      } catch (...) {
        failure = std::current_exception();
      }
      guard.lock();
      removalEnded_ = true;
      changed_.notify_all();
    }
    if (askingThread_ != std::this_thread::get_id()) awaitHealthFunction(guard);
    if (failure) std::rethrow_exception(failure);
  }

  // Destroys the health function on the caller's thread, unless it is still running. Call close() first.
  void dropHealthFunction() {
    std::function<ServiceHealth()> dropped;
    const std::lock_guard guard(mutex_);
    if (!askingThread_) dropped.swap(askProgram_);
  }

  std::optional<ClientError> lastError() const {
    const std::lock_guard guard(mutex_);
    if (askingThread_ && Clock::now() - askingSince_ > 3 * interval_)
      return ClientError("timeout", "the health function has not returned within the TTL");
    return error_;
  }

 private:
  ReportTimer::Task task() {
    return [self = shared_from_this()] { self->run(); };
  }

  void askHealth() {
    askedAt_ = Clock::now();
    try {
      if (askProgram_) health_ = askProgram_();
    } catch (const std::exception& error) {
      health_ = {ServiceStatus::Critical, error.what()};
    } catch (...) {
      health_ = {ServiceStatus::Critical, "the health function has thrown an exception"};
    }
  }

  std::optional<ClientError> refresh(InstanceConnections& nodes) try {
    instance_.refresh(nodes, health_, std::min(timeout_, kBackgroundTimeout));
    return std::nullopt;
  } catch (const ClientError& error) {
    return error;
  }

  // Needs the mutex, and returns when the next report is due. The interval includes the time of the health
  // function.
  MonotonicTime recordResult(std::optional<ClientError> failure) {
    error_ = std::move(failure);
    return error_ ? endOf(std::min(kFailurePause, interval_)) : nextReport(askedAt_, interval_);
  }

  // Once the registration is closed, the task must use neither the instance nor the client.
  void run() {
    std::unique_lock guard(mutex_);
    // The quick retries of an outage repeat a recent result of the health function.
    const bool isHealthRecent = error_ && Clock::now() - askedAt_ < std::min(interval_, kBackgroundTimeout);
    if (!closed_ && !isHealthRecent) askHealthUnlocked(guard);
    if (closed_) return;
    std::optional<ClientError> failure = refreshUnlocked(guard);
    if (!closed_) ticket_ = client_->timer().repeat(recordResult(std::move(failure)), task());
  }

  void askHealthUnlocked(std::unique_lock<std::mutex>& guard) {
    const ReportTimer::Callback callback(client_->timer());
    askingThread_ = std::this_thread::get_id();
    askingSince_ = Clock::now();
    guard.unlock();
    askHealth();
    guard.lock();
    askingThread_.reset();
    changed_.notify_all();
  }

  std::optional<ClientError> refreshUnlocked(std::unique_lock<std::mutex>& guard) {
    std::optional<InstanceConnections> nodes;
    try {
      sending_ = &nodes.emplace(client_->connections(), abortSwitchOfThread());
    } catch (const std::system_error& error) {
      return ClientError("unreachable", error.what());
    }
    guard.unlock();
    std::optional<ClientError> failure = refresh(*nodes);
    guard.lock();
    sending_ = nullptr;
    changed_.notify_all();
    return failure;
  }

  // Each call of close() waits here, because its caller may then exit, or destroy what the health function
  // uses.
  void awaitHealthFunction(std::unique_lock<std::mutex>& guard) {
    changed_.wait(guard, [this] { return removalEnded_; });
    changed_.wait_until(guard, endOf(timeout_), [this] { return !askingThread_ || abandoned_; });
    abandoned_ = true;
    changed_.notify_all();
  }

  // These members belong to the running task, and after it to close().
  RegisteredInstance instance_;
  const Duration interval_, timeout_;
  std::function<ServiceHealth()> askProgram_;
  RegistrationClient* client_ = nullptr;
  ServiceHealth health_;
  MonotonicTime askedAt_;
  // The mutex guards the members below.
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  ReportTimer::Ticket ticket_;
  std::optional<std::thread::id> askingThread_;  // This thread is in the health function.
  MonotonicTime askingSince_;                    // It has entered that function at this time.
  InstanceConnections* sending_ = nullptr;       // These connections carry the task's running request.
  bool closed_ = false, removalEnded_ = false, abandoned_ = false;
  std::optional<ClientError> error_;
};

}  // namespace

struct Registration::Parts {
  // Both pointers are null in the child of a fork.
  struct Own {
    std::shared_ptr<RegistrationClient> client;
    std::shared_ptr<Reporter> reporter;
  };
  PerProcess<Own> own;
};

Registration::Registration(const std::vector<std::string>& addresses, NewService service,
                           RegistrationOptions options, const ClientOptions& client)
    : parts_(std::make_unique<Parts>()) {
  if (options.ttl <= Duration())
    throw ClientError("invalid", "a registration's ttl must be positive, it is " +
                                     std::to_string(options.ttl / 1ms) + "ms");
  Parts::Own& own = parts_->own.get();
  own.reporter = std::make_shared<Reporter>(std::move(service), std::move(options), client.timeout);
  own.client = own.reporter->start(addresses, client);
}

Registration::~Registration() {
  const std::shared_ptr<Reporter> reporter = parts_->own->reporter;
  if (!reporter) return;
  try {
    reporter->close(kBackgroundTimeout);
  } catch (const std::runtime_error&) {
    // The instance becomes critical when its TTL expires.
  }
  reporter->dropHealthFunction();
}

void Registration::close() {
  if (const auto reporter = parts_->own->reporter) reporter->close(Duration::max());
}

std::optional<ClientError> Registration::lastError() const {
  if (const auto reporter = parts_->own->reporter) return reporter->lastError();
  return ClientError("forked", "this registration belongs to the parent process: create a new one");
}

}  // namespace clusterkit
