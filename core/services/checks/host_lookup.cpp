#include "services/checks/host_lookup.hpp"

#include <utility>

#include "net/resolver.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kThreads = 4;

HostLookup::Found lookUp(const Address& server, const net::Cancellation& patience) {
  try {
    return {net::Resolver::system().resolve(server, patience)};
  } catch (const std::exception& error) {
    return {{}, error.what()};
  }
}

}  // namespace

void HostLookup::find(const Address& server, MonotonicTime deadline, std::function<void(Found)> done) {
  if (net::isIpAddress(server.host)) return done(lookUp(server, [] {}));
  if (server.host == "localhost") {  // RFC 6761, section 6.3: no question for the name service
    Found both = lookUp({"127.0.0.1", server.port}, [] {});
    both.addresses.push_back(lookUp({"::1", server.port}, [] {}).addresses.front());
    return done(std::move(both));
  }
  if (!workers_) workers_ = std::make_unique<ThreadWorkers>(ThreadWorkers::Limits{.threads = kThreads});
  const auto patience = [deadline, stopping = stopping_] {
    if (*stopping || std::chrono::steady_clock::now() > deadline)
      throw net::LookupError("the name service does not answer");
  };
  const bool taken = workers_->tryRun([&loop = loop_, server, patience, done] {
    loop.post([found = lookUp(server, patience), done]() mutable { done(std::move(found)); });
  });
  if (!taken) done({{}, "too many names are being looked up"});
}

}  // namespace clusterkit
