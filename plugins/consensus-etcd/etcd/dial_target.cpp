#include "etcd/dial_target.hpp"

#include <algorithm>
#include <utility>

#include "net/lookup.hpp"
#include "os/waits.hpp"

namespace clusterkit::etcd::v3 {

// The pool writes only `found`, and the loop reads it only after that.
struct DialTarget::Lookup {
  Address endpoint;
  std::vector<net::SocketAddress> found = {}, known = {};
  bool running = false;
};

// A target has one address family, so IPv4 addresses are mapped if there are others.
std::string rotatedTarget(std::vector<net::SocketAddress> addresses, std::size_t first) {
  std::ranges::sort(addresses, {}, &net::SocketAddress::host);
  const bool ipv6 = std::ranges::count(addresses, AF_INET6, &net::SocketAddress::family) > 0;
  std::string target = ipv6 ? "ipv6" : "ipv4";
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    const net::SocketAddress& one = addresses[(first + i) % addresses.size()];
    const std::string prefix = ipv6 && one.family() == AF_INET ? "::ffff:" : "";
    target.append(i == 0 ? ":" : ",").append(toString(Address{prefix + one.host(), one.port()}));
  }
  return target;
}

DialTarget::DialTarget(Host host, Address endpoint)
    : host_(host), endpoint_(std::move(endpoint)), lookup_(std::make_shared<Lookup>(Lookup{endpoint_})) {
  resolve();
}

std::optional<std::string> DialTarget::next() {
  constexpr std::chrono::milliseconds kMinRedialPause{100}, kMaxRedialPause{3200};
  const std::chrono::nanoseconds pause = backoffPause(replacements_, kMinRedialPause, kMaxRedialPause);
  if (host_.now() - replacedAt_ < static_cast<std::uint64_t>(pause.count())) return std::nullopt;
  replacedAt_ = host_.now();
  ++replacements_;
  resolve();
  return lookup_->known.size() > 1 ? rotatedTarget(lookup_->known, ++turn_) : byName();
}

void DialTarget::resolve() {
  if (lookup_->running || net::isIpAddress(endpoint_.host)) return;
  using Job = std::shared_ptr<Lookup>;
  const auto work = [](void* arg) noexcept {
    Lookup& lookup = **static_cast<Job*>(arg);
    try {
      lookup.found = net::lookUp(lookup.endpoint);
    } catch (const std::exception&) {
      lookup.found.clear();  // gRPC then resolves the name itself, and its error reaches the operator.
    }
  };
  const auto done = [](void* arg) noexcept {
    const std::unique_ptr<Job> ended(static_cast<Job*>(arg));
    (*ended)->known.swap((*ended)->found);
    (*ended)->running = false;
  };
  auto job = std::make_unique<Job>(lookup_);
  // If the pool refuses the job, the next replacement tries again.
  lookup_->running = host_.raw()->offload(host_.raw()->cx, work, done, job.get()) == CK_OK;
  if (lookup_->running) (void)job.release();
}

}  // namespace clusterkit::etcd::v3
