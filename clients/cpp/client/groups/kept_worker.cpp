#include "clients/cpp/client/groups/kept_worker.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <system_error>
#include <utility>

#include "base/units.hpp"
#include "clients/cpp/client/attempts.hpp"
#include "clients/cpp/client/event_feed.hpp"
#include "clients/cpp/client/groups/grant_lease.hpp"
#include "clients/cpp/client/requests.hpp"
#include "clients/cpp/client/thread_without_signals.hpp"
#include "os/random.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kMinReportedOutage = 2s;  // An election takes less time.
constexpr Duration kMaxRetryAfter = 10s;
constexpr std::size_t kMaxProblems = 16;   // At most this many problems wait for next().
constexpr const char* kOutage = "outage";  // An outage is one cause, whatever each node says.
constexpr const char* kNoResponse = "no node has responded in time";

// Containers on one machine may have the same host name and process id.
std::string newWorkerId() {
  char host[64] = "";
  ::gethostname(host, sizeof host - 1);
  std::string id = host;
  std::ranges::replace_if(
      id, [](unsigned char c) { return c > 127 || (std::isalnum(c) == 0 && c != '.'); }, '-');
  return id + "-" + std::to_string(::getpid()) + "-" + hex64(random64()).substr(0, 6);
}

std::string newRunName() { return hex64(random64()) + hex64(random64()); }

WorkerOptions withId(WorkerOptions options, const std::string& id) {
  options.id = id;
  return options;
}

ClientError parseClientError(const http::ClientAnswer& response) { return Attempts(false).refused(response); }

}  // namespace

KeptWorker::KeptWorker(const std::vector<std::string>& addresses, std::string group,
                       const WorkerOptions& options, Access access, Duration timeout)
    : group_(std::move(group)),
      id_(options.id.empty() ? newWorkerId() : options.id),
      timeout_(timeout),
      progressTimeout_(options.progressTimeout),
      connections_(addresses, std::move(access)),
      state_(options.ttl / 5, options.partitions == 0),
      requests_(group_, withId(options, id_), newRunName()),
      lastFailure_("unreachable", kNoResponse) {
  // An empty name would address another route.
  if (group_.empty()) throw ClientError("invalid", "a group's name must not be empty");
  if (progressTimeout_ < Duration() || progressTimeout_ > 24h)
    throw ClientError("invalid",
                      "progressTimeout must be 0s to 24h, it is " + formatDuration(progressTimeout_));
  thread_ = threadWithoutSignals([this] { keep(); });
}

KeptWorker::~KeptWorker() {
  {
    const std::lock_guard guard(mutex_);
    closing_ = true;
    connections_.abort();
  }
  thread_.join();
}

bool KeptWorker::awaitStart(Duration wait) {
  std::unique_lock guard(mutex_);
  started_.wait_until(guard, endOf(wait), [this] { return start_ != Start::Asking; });
  if (start_ == Start::Refused) throw lastFailure_;
  return start_ == Start::Answered;
}

ClientError KeptWorker::lastFailure() const {
  const std::lock_guard guard(mutex_);
  return lastFailure_;
}

std::string KeptWorker::lastNode() const {
  const std::lock_guard guard(mutex_);
  return lastNode_;
}

KeptWorker::Updates KeptWorker::next(MonotonicTime until, int other) {
  std::unique_lock guard(mutex_);
  alarm_.setTo(std::min({until, state_.stopsAt(), progressDue_}));
  guard.unlock();
  pollfd ready[] = {{wake_->descriptor(), POLLIN, 0}, {alarm_.descriptor(), POLLIN, 0}, {other, POLLIN, 0}};
  ::poll(ready, std::size(ready), -1);
  guard.lock();
  wake_->lower();  // This comes first, because a grant fails without the mutex.
  advance();
  return std::exchange(updates_, {});
}

void KeptWorker::stopped(const std::string& partition) {
  const std::lock_guard guard(mutex_);
  work_.erase(partition);
  state_.stopped(partition);
  advance();
}

void KeptWorker::leave() {
  const std::lock_guard guard(mutex_);
  leaving_ = true;
  state_.leave();
  advance();
}

std::vector<Grant> KeptWorker::grants() const {
  const std::lock_guard guard(mutex_);
  std::vector<Grant> held;
  for (const auto& [partition, work] : work_)
    if (work.grant.held()) held.push_back(work.grant);
  return held;
}

void KeptWorker::setLoad(const std::string& partition, double load) {
  const std::lock_guard guard(mutex_);
  const auto work = work_.find(partition);
  if (work != work_.end() && !work->second.stopping) requests_.setLoad(partition, load);
}

void KeptWorker::keep() {
  for (bool continues = true; continues;) {
    try {
      continues = renew();
      if (!continues) sendLeave();
    } catch (const std::system_error& error) {  // The process has no free file descriptor.
      std::unique_lock guard(mutex_);
      fail(Refusal::Outage, {"unreachable", error.what()});
      guard.unlock();
      std::this_thread::sleep_for(100ms);
    }
  }
  const std::lock_guard guard(mutex_);
  updates_.left = true;
  wake_->raise();
}

// Sends one request, and pauses after it. Returns false if no more requests are needed.
bool KeptWorker::renew() {
  std::unique_lock guard(mutex_);
  waits_ = false;
  advance();
  if (isDone()) return false;
  connections_.resume();
  const bool hasNews = state_.hasNews();
  WorkerState::Request request = state_.request(bootNow());
  if (hasNews) request.wait = {};
  waits_ = request.wait > Duration{};
  const NodeRequest sent = requests_.renewal(request);
  guard.unlock();

  Duration pause{};
  try {
    const http::ClientAnswer response = connections_.askOne(sent, sent.silence);
    guard.lock();
    waits_ = false;
    pause = handleResponse(request, response);
  } catch (const http::ClientError& error) {
    guard.lock();
    if (!connections_.aborted()) pause = fail(Refusal::Outage, {"unreachable", error.what()});
  }
  waits_ = pause > Duration{};
  advance();
  guard.unlock();
  if (pause > Duration{}) connections_.pause(pause);
  return true;
}

void KeptWorker::sendLeave() {
  std::unique_lock guard(mutex_);
  if (closing_ || start_ == Start::Refused) return;
  connections_.resume();
  const Duration limit = std::min(timeout_, std::max<Duration>(state_.leaseEnd() - bootNow(), 1s));
  const NodeRequest request = requests_.leave();
  guard.unlock();
  try {
    // With these statuses, the run is already gone.
    ask(connections_, request, endOf(limit), {404, 409});
  } catch (const ClientError& error) {
    guard.lock();
    reportProblem(
        "leave",
        {error.code(),
         std::string("the leave was not confirmed, so the partitions move when the lease expires: ") +
             error.what()});
  }
}

Duration KeptWorker::handleResponse(const WorkerState::Request& request, const http::ClientAnswer& response) {
  if (response.status == 200) {
    try {
      if (accept(request, WorkerRequests::parseResponse(response))) return {};
      connections_.moveOn();
      return fail(Refusal::Outage, {"unavailable", "a response was too late, or older than the last one"});
    } catch (const ClientError& error) {
      connections_.moveOn();
      return fail(Refusal::Outage, error);
    }
  }
  const ClientError error = parseClientError(response);
  if (error.code() == "partitions_differ" && state_.followsCount() && start_ == Start::Answered) {
    state_.omitCount();
    if (request.confirms) return {};
    // The cluster ties an expired run to the count that it had then.
    state_.ended(request);
    requests_.setRun(newRunName());
    return fail(Refusal::Outage, error);
  }
  const Refusal refusal = WorkerRequests::refusalOf(response, error);
  if (refusal == Refusal::Ended || refusal == Refusal::NoGroup) state_.ended(request);
  if (refusal == Refusal::NoGroup && requests_.groupIsMissing()) return {};
  return std::max(fail(refusal, error), std::min(pauseAfter(response), kMaxRetryAfter));
}

bool KeptWorker::accept(const WorkerState::Request& request, const WorkerState::Response& response) {
  if (!state_.heard(request, response, bootNow())) return false;
  bool inTime = true;
  for (const WorkerState::Grant& grant : response.grants) {
    const auto work = work_.find(grant.partition);
    if (work == work_.end() || work->second.grant.epoch.value != grant.epoch) continue;
    if (!work->second.grant.lease->renew(state_.stopsAt(), state_.leaseEnd()) && !work->second.stopping)
      inTime = false;
  }
  // Grant::held() was false a moment ago. Work that has ended for this reason must be begun again.
  if (!inTime) state_.ended(request);
  requests_.groupExists();
  lastNode_ = connections_.current();
  failures_ = 0;
  reportedCause_.clear();
  lastFailure_ = {"unreachable", kNoResponse};
  start_ = Start::Answered;
  started_.notify_all();
  wake_->raise();
  return true;
}

Duration KeptWorker::fail(Refusal refusal, const ClientError& error) {
  if (failures_++ == 0) failsSince_ = bootNow();
  lastFailure_ = error;
  if (refusal == Refusal::Outage) {
    if (!hasLease() && bootNow() >= failsSince_ + kMinReportedOutage) reportProblem(kOutage, error);
  } else {
    if (start_ == Start::Asking) start_ = refusal == Refusal::Ended ? Start::Answered : Start::Refused;
    started_.notify_all();
    if (start_ == Start::Answered) reportProblem(error.code(), error);
  }
  return requests_.pauseAfter(refusal, failures_, connections_.nodes());
}

void KeptWorker::takeFailures() {
  const MonotonicTime now = bootNow();
  progressDue_ = progressTimeout_ > Duration() ? now + progressTimeout_ : MonotonicTime::max();
  for (const auto& [partition, work] : work_) {
    if (work.stopping) continue;
    GrantLease& lease = *work.grant.lease;
    if (progressTimeout_ > Duration()) {
      const MonotonicTime due = lease.progressAt() + progressTimeout_;
      if (now >= due)
        lease.fail("no progress for " + formatDuration(progressTimeout_));
      else
        progressDue_ = std::min(progressDue_, due);
    }
    if (const auto reason = lease.failure()) state_.fail(partition, work.grant.epoch.value, *reason);
  }
}

void KeptWorker::advance() {
  takeFailures();
  const bool hadLease = hasLease();
  for (const WorkerState::Step& step : state_.advance(bootNow())) {
    Work& work = work_[step.partition];
    work.stopping = step.kind == WorkerState::Step::Kind::Stop;
    if (work.stopping) {
      work.grant.lease->stop();
      requests_.forgetLoad(step.partition);
    } else {
      work.grant = {group_, step.partition, Epoch(step.epoch),
                    std::make_shared<GrantLease>(state_.stopsAt(), state_.leaseEnd(), wake_),
                    state_.partitionCount()};
    }
    updates_.steps.push_back({!work.stopping, work.grant});
  }
  if (!updates_.steps.empty()) wake_->raise();
  const bool lapsed = hadLease && !hasLease();
  if (lapsed)
    reportProblem(kOutage, {"lease_over", std::string("the lease was not renewed, so all work ends: ") +
                                              lastFailure_.what()});
  if (waits_ && (lapsed || isDone() || state_.hasNews())) connections_.abort();
}

void KeptWorker::reportProblem(const std::string& cause, const ClientError& problem) {
  if (std::exchange(reportedCause_, cause) == cause || updates_.problems.size() >= kMaxProblems) return;
  updates_.problems.push_back(problem);
  wake_->raise();
}

}  // namespace clusterkit
