// Implements the public Registration, which reports for an instance on a thread of its own.
#include <clusterkit/registration.hpp>

#include <algorithm>
#include <condition_variable>
#include <exception>
#include <mutex>
#include <utility>

#include "base/utf8.hpp"
#include "clients/cpp/client/attempts.hpp"
#include "clients/cpp/client/discovery/service_requests.hpp"
#include "clients/cpp/client/event_feed.hpp"
#include "clients/cpp/client/requests.hpp"
#include "clients/cpp/client/thread_without_signals.hpp"
#include "http/common/client_headers.hpp"
#include "http/common/query.hpp"
#include "os/random.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// A request in the background is repeated for this long. Its failure is then recorded.
constexpr Duration kBackgroundTimeout = 3s;
constexpr Duration kFailurePause = 250ms;
// A node keeps no more of a note, and refuses a much longer request line.
constexpr std::size_t kMaxNoteBytes = 4096;

std::string clusterOf(const http::ClientAnswer& response) {
  const std::string* cluster = response.headers.find(http::kClusterHeader);
  return cluster != nullptr ? *cluster : "";
}

// If another program replaces the instance with its own address, this check is gone. Its reports then cannot
// keep that address passing. The address is cut because a check's ID has at most 256 bytes.
std::string heartbeatId(const NewService& service, bool clusterWide) {
  const std::string id = "heartbeat:" + instanceIdOf(service, clusterWide);
  if (clusterWide && service.id.empty()) return id;
  return id + "@" + cutUtf8(service.address, 100) + ":" + std::to_string(service.port);
}

Connections connectionsFor(const std::vector<std::string>& addresses, const ClientOptions& client,
                           bool usesAll) {
  const Access access = accessOf(client, addresses);
  if (usesAll) return {addresses, access};
  const Connections validated(addresses, access);
  return {{addresses.front()}, access, Connections::Reach::OnlyGiven};
}

// Instance sends the requests for one registered instance. One thread at a time uses it, but any thread may
// call abort(). Its functions throw ClientError.
class Instance {
 public:
  Instance(const std::vector<std::string>& addresses, NewService service, const RegistrationOptions& options,
           const ClientOptions& client)
      : service_(std::move(service)),
        id_(instanceIdOf(service_, options.clusterWide)),
        target_(instanceTarget(service_.name, id_)),
        clusterWide_(options.clusterWide),
        heartbeat_{heartbeatId(service_, clusterWide_), options.ttl, options.deregisterAfter,
                   ServiceStatus::Critical},
        connections_(connectionsFor(addresses, client, clusterWide_)),
        home_(connectionsFor(addresses, client, false)) {}

  void abort() {
    connections_.abort();
    home_.abort();
  }
  void resume() {
    connections_.resume();
    home_.resume();
  }

  // A registration without a response is sent again unchanged. Its idempotency key then keeps a delayed copy
  // from taking effect after the deregistration.
  void add(ServiceStatus status, MonotonicTime until) {
    const bool repeats = unanswered_.has_value();
    heartbeat_.status = status;
    const NodeRequest request = repeats ? *unanswered_ : newRegistration();
    unanswered_.reset();
    registered_ = false;
    try {
      const http::ClientAnswer response = ask(registersAtHome() ? home_ : connections_, request, until);
      node_ = read([&] { return JsonBody(response.body).requiredText("node"); }, Applied::Unknown);
      cluster_ = clusterOf(response);
      registered_ = true;
    } catch (const OutageError& error) {
      if (repeats || error.applied() == Applied::Unknown) unanswered_ = request;
      throw;
    }
  }

  // Reports, and registers the instance again if that is necessary. A report follows each registration,
  // because a check that the node already has keeps its status.
  void refresh(const ServiceHealth& health, Duration timeout) {
    if (registered_ && reportIfKnown(health, endOf(timeout))) return;
    add(health.status, endOf(timeout));
    report(health, endOf(timeout), {});
  }

  void remove(MonotonicTime until) {
    try {
      if (unanswered_) add(heartbeat_.status, registersAtHome() ? std::min(until, endOf(1s)) : until);
    } catch (const OutageError&) {
      if (!registersAtHome()) throw;  // Otherwise the other nodes can deregister while the first is down.
    } catch (const ClientError&) {
      // A refused registration cannot take effect later.
    }
    const NodeRequest request{.method = http::Method::del,
                              .target = target_ + atNode("?"),
                              .headers = {{"Idempotency-Key", hex64(random64()) + hex64(random64())}, run_},
                              .silence = clusterWide_ ? 1s : 3s};
    ask(connections_, request, until, {404});
  }

 private:
  // Returns true if only the registration is tied to the first address.
  bool registersAtHome() const { return clusterWide_ && hasActiveCheck(service_); }

  NodeRequest newRegistration() const {
    return {.method = http::Method::put,
            .target = target_,
            .body = registrationBody(service_, clusterWide_, heartbeat_),
            .headers = {{"Idempotency-Key", hex64(random64()) + hex64(random64())}, run_}};
  }

  // Without this parameter, a node that has lost the instance may apply the request to a cluster-wide
  // instance with the same id.
  std::string atNode(const std::string& separator) const {
    return clusterWide_ ? "" : separator + "node=" + http::percentEncode(node_);
  }

  http::ClientAnswer report(const ServiceHealth& health, MonotonicTime until,
                            std::initializer_list<int> also) {
    NodeRequest request{
        .method = http::Method::post,
        .target = reportTarget(service_.name, id_, health.status, cutUtf8(health.note, kMaxNoteBytes)) +
                  "&check=" + http::percentEncode(heartbeat_.id) + atNode("&"),
        .headers = {run_}};
    // A frozen node must leave time to try the others within the TTL.
    if (clusterWide_) request.silence = std::clamp<Duration>(heartbeat_.ttl / 6, 100ms, 1s);
    return ask(connections_, request, until, also);
  }

  // Returns false if the instance has to be registered again.
  bool reportIfKnown(const ServiceHealth& health, MonotonicTime until) {
    try {
      const http::ClientAnswer response = report(health, until, {404});
      return response.status != 404 && clusterOf(response) == cluster_;
    } catch (const OutageError& error) {
      // A node that has replaced the instance's node at its address responds so to every report.
      if (!clusterWide_ && error.code() == "unavailable") registered_ = false;
      throw;
    }
  }

  const NewService service_;
  const std::string id_, target_;
  // With this header, the deregistration leaves the instance to other processes that have registered it.
  const http::Header run_{http::kRunHeader, hex64(random64())};
  const bool clusterWide_;
  Heartbeat heartbeat_;
  Connections connections_;
  Connections home_;  // These reach only the first address.
  bool registered_ = false;
  std::string node_, cluster_;  // These come from the response to the last registration.
  std::optional<NodeRequest> unanswered_;
};

// Reporter keeps an Instance alive on a thread. The thread shares the ownership, because close() abandons it
// if the health function hangs. Any thread may call the public functions.
class Reporter : public std::enable_shared_from_this<Reporter> {
 public:
  Reporter(const std::vector<std::string>& addresses, NewService service, RegistrationOptions options,
           const ClientOptions& client)
      : options_(std::move(options)),
        timeout_(client.timeout),
        instance_(addresses, std::move(service), options_, client) {}
  // The thread is still joinable if the health function has destroyed the Registration.
  ~Reporter() {
    if (thread_.joinable()) thread_.detach();
  }
  Reporter(const Reporter&) = delete;
  Reporter& operator=(const Reporter&) = delete;

  void start() {
    const ServiceHealth health = askHealth();
    instance_.add(health.status, endOf(timeout_));
    const MonotonicTime due = refresh(health, Clock::now());
    const std::lock_guard guard(mutex_);
    thread_ = threadWithoutSignals([self = shared_from_this(), due] { self->run(due); });
  }

  // The cluster gets the client's timeout, but no more than `limit`.
  void close(Duration limit) {
    std::exception_ptr failure;
    std::unique_lock guard(mutex_);
    if (!std::exchange(closed_, true)) {
      instance_.abort();
      changed_.notify_all();
      changed_.wait(guard, [this] { return phase_ != Phase::Sending; });
      guard.unlock();
      try {
        instance_.resume();
        instance_.remove(endOf(std::min(limit, timeout_)));
      } catch (...) {
        failure = std::current_exception();
      }
      guard.lock();
      removalEnded_ = true;
      changed_.notify_all();
    }
    if (thread_.get_id() != std::this_thread::get_id()) endThread(std::move(guard));
    if (failure) std::rethrow_exception(failure);
  }

  std::optional<ClientError> lastError() const {
    const std::lock_guard guard(mutex_);
    return error_;
  }

 private:
  enum class Phase : std::uint8_t { Waiting, AskingHealth, Sending };

  ServiceHealth askHealth() const {
    try {
      return options_.health ? options_.health() : ServiceHealth();
    } catch (const std::exception& error) {
      return {ServiceStatus::Critical, error.what()};
    } catch (...) {
      return {ServiceStatus::Critical, "the health function has thrown an exception"};
    }
  }

  // Returns when the next report is due. The interval counts from `begun`, so that it includes the time of
  // the health function.
  MonotonicTime refresh(const ServiceHealth& health, MonotonicTime begun) {
    std::optional<ClientError> failure;
    try {
      instance_.refresh(health, std::min(timeout_, kBackgroundTimeout));
    } catch (const ClientError& error) {
      failure = error;
    }
    const std::lock_guard guard(mutex_);
    if (!closed_) error_ = failure;
    return failure ? endOf(std::min(kFailurePause, options_.ttl / 3)) : begun + options_.ttl / 3;
  }

  void run(MonotonicTime due) {
    // Returns false once the registration is closed. The thread must not use the instance after that.
    const auto enter = [this](Phase phase, MonotonicTime notBefore) {
      std::unique_lock guard(mutex_);
      phase_ = Phase::Waiting;
      changed_.notify_all();
      if (changed_.wait_until(guard, notBefore, [this] { return closed_; })) return false;
      phase_ = phase;
      return true;
    };
    while (enter(Phase::AskingHealth, due)) {
      const MonotonicTime begun = Clock::now();
      const ServiceHealth health = askHealth();
      if (!enter(Phase::Sending, begun)) return;
      due = refresh(health, begun);
    }
  }

  // Each call of close() waits here, because its caller may then exit, or destroy what the health function
  // uses.
  void endThread(std::unique_lock<std::mutex> guard) {
    changed_.wait(guard, [this] { return removalEnded_; });
    const bool ends = changed_.wait_until(guard, endOf(timeout_),
                                          [this] { return phase_ == Phase::Waiting || !thread_.joinable(); });
    std::thread thread = std::move(thread_);
    changed_.notify_all();
    guard.unlock();
    if (thread.joinable()) ends ? thread.join() : thread.detach();
  }

  const RegistrationOptions options_;
  const Duration timeout_;
  Instance instance_;
  // The mutex guards the members below.
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  Phase phase_ = Phase::Waiting;
  bool closed_ = false, removalEnded_ = false;
  std::optional<ClientError> error_;
  std::thread thread_;
};

}  // namespace

struct Registration::Parts {
  PerProcess<std::shared_ptr<Reporter>> reporter;  // This is null in the child of a fork.
};

Registration::Registration(const std::vector<std::string>& addresses, NewService service,
                           RegistrationOptions options, const ClientOptions& client)
    : parts_(std::make_unique<Parts>()) {
  if (options.ttl <= Duration())
    throw ClientError("invalid", "a registration's ttl must be positive, it is " +
                                     std::to_string(options.ttl / 1ms) + "ms");
  parts_->reporter.get() =
      std::make_shared<Reporter>(addresses, std::move(service), std::move(options), client);
  parts_->reporter.get()->start();
}

Registration::~Registration() {
  try {
    if (const auto reporter = parts_->reporter.get()) reporter->close(kBackgroundTimeout);
  } catch (const std::runtime_error&) {
    // The instance becomes critical when its TTL expires.
  }
}

void Registration::close() {
  if (const auto reporter = parts_->reporter.get()) reporter->close(Duration::max());
}

std::optional<ClientError> Registration::lastError() const {
  if (const auto reporter = parts_->reporter.get()) return reporter->lastError();
  return ClientError("forked", "this registration belongs to the parent process: create a new one");
}

}  // namespace clusterkit
