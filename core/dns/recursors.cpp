#include "dns/recursors.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <iterator>
#include <system_error>
#include <utility>

#include "net/lookup.hpp"

namespace clusterkit::dns {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kMaxHosts = 16'384, kMaxPending = 4096, kMaxAttempts = 64, kMaxWaiters = 256;
constexpr std::size_t kFewestAttempts = 2;  // a packet may get lost
constexpr Duration kMinHold = 1s, kMaxHold = 5min, kRetryAfter = 5s;
constexpr Duration kMaxOutage = 1h;  // Stale addresses are served for this long (RFC 8767).

std::string lastSystemError() { return std::generic_category().message(errno); }

// If the query for one address family has failed, the known addresses of that family are kept.
HostAddresses withMissingFamily(HostAddresses found, const HostAddresses& known) {
  if (found.addresses.empty()) return found;
  const std::size_t answered = found.addresses.front().size();
  const auto isOther = [answered](const std::string& address) { return address.size() != answered; };
  if (std::ranges::any_of(found.addresses, isOther)) return found;
  std::ranges::copy_if(known.addresses, std::back_inserter(found.addresses), isOther);
  std::ranges::sort(found.addresses);
  return found;
}

}  // namespace

Recursors::Recursors(EventLoop& loop, const std::vector<Address>& servers, Duration timeout,
                     OnFailure onFailure)
    : loop_(loop), timeout_(timeout), onFailure_(std::move(onFailure)) {
  for (const Address& server : servers) servers_.push_back(net::lookUp(server).front());
}

Recursors::~Recursors() {
  for (const auto& entry : attempts_) loop_.descriptors()->unwatch(entry.second.socket.descriptor());
}

const Recursors::Host* Recursors::find(const std::string& host) const {
  const auto found = hosts_.find(host);
  return found == hosts_.end() ? nullptr : &found->second;
}

bool Recursors::lookUp(std::vector<std::string> hosts, Task done) {
  hosts.resize(std::min(hosts.size(), kMaxPending));
  for (const std::string& host : hosts)
    if (pending_.size() < kMaxPending && pending_.insert(host).second) queue_.push_back(host);
  beginQueued();
  if (waiters_.size() >= kMaxWaiters) return false;
  const std::uint64_t waiter = ++lastWaiter_;
  auto timeout = after(3 * timeout_, [this, waiter] { wake(waiter); });
  waiters_.emplace(waiter, Waiter{std::move(hosts), std::move(done), std::move(timeout)});
  return true;
}

void Recursors::beginQueued() {
  for (; !queue_.empty() && attempts_.size() < kMaxAttempts; queue_.pop_front())
    begin(queue_.front(), preferred_, 1);
}

// Never ends the attempt within this call.
void Recursors::begin(const std::string& host, std::size_t server, std::size_t number) {
  const net::SocketAddress& to = servers_[server];
  HostLookup lookup(labelsOf(host), loop_.random64());
  const int descriptor = ::socket(to.family(), SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  bool sent = descriptor >= 0 && ::connect(descriptor, to.data(), to.size()) == 0;
  for (const std::string& question : lookup.questions())
    sent = sent && ::send(descriptor, question.data(), question.size(), MSG_NOSIGNAL) >= 0;
  sent = sent && loop_.descriptors()->watch(descriptor, [this, host] { read(host); });
  const std::string fault = sent ? "" : lastSystemError();
  auto timeout = after(sent ? timeout_ : Duration(), [this, host, fault] { end(host, fault); });
  attempts_.emplace(
      host, Attempt{std::move(lookup), net::Socket::owning(descriptor), server, number, std::move(timeout)});
}

void Recursors::read(const std::string& host) {
  Attempt& attempt = attempts_.at(host);
  std::array<char, 4096> bytes{};
  const ssize_t got = ::recv(attempt.socket.descriptor(), bytes.data(), bytes.size(), 0);
  if (got < 0 && errno != EAGAIN) return end(host, lastSystemError());
  if (got > 0) attempt.lookup.take({bytes.data(), static_cast<std::size_t>(got)});
  if (attempt.lookup.ended()) end(host, {});
}

// `host` is a copy: it may belong to the task that this call removes.
void Recursors::end(std::string host, const std::string& fault) {
  const Attempt attempt = std::move(attempts_.extract(host).mapped());
  loop_.descriptors()->unwatch(attempt.socket.descriptor());
  const HostAddresses& found = attempt.lookup.found();
  const std::string problem = fault.empty() ? attempt.lookup.problem() : fault;
  if (problem.empty() || !found.addresses.empty())
    preferred_ = attempt.server;
  else if (attempt.number < std::max(kFewestAttempts, servers_.size()))
    return begin(host, (attempt.server + 1) % servers_.size(), attempt.number + 1);
  keep(host, found, problem.empty() ? "" : toString(servers_[attempt.server]) + ": " + problem);
  pending_.erase(host);
  beginQueued();
  wakeWaiters();
}

void Recursors::keep(const std::string& name, const HostAddresses& found, const std::string& problem) {
  if (hosts_.size() >= kMaxHosts && !hosts_.contains(name)) hosts_.clear();
  Host& host = hosts_[name];
  const MonotonicTime now = loop_.now();
  const bool isWhole = problem.empty() && !found.addresses.empty();
  const bool fails = !problem.empty() && found.addresses.empty();
  const Duration ttl = std::chrono::seconds(found.ttl);
  host.until = now + std::clamp(ttl, kMinHold, isWhole ? kMaxHold : kRetryAfter);
  if (!fails) host.answeredAt = now;
  if (!fails || now - host.answeredAt > kMaxOutage)
    host.known = problem.empty() ? found : withMissingFamily(found, host.known);
  if (std::exchange(host.failing, fails) != fails && fails && onFailure_) onFailure_(name, problem);
}

void Recursors::wakeWaiters() {
  std::vector<std::uint64_t> ready;
  for (auto& [number, waiter] : waiters_) {
    while (!waiter.hosts.empty() && !pending_.contains(waiter.hosts.back())) waiter.hosts.pop_back();
    if (waiter.hosts.empty()) ready.push_back(number);
  }
  for (const std::uint64_t number : ready) wake(number);
}

void Recursors::wake(std::uint64_t number) {
  Waiter waiter = std::move(waiters_.extract(number).mapped());
  waiter.done();
}

std::unique_ptr<LoopTimer> Recursors::after(Duration delay, Task task) {
  auto timer = std::make_unique<LoopTimer>(loop_, std::move(task));
  timer->startAfter(delay);
  return timer;
}

}  // namespace clusterkit::dns
