#include "clients/cpp/client/connections.hpp"

#include <poll.h>

#include <algorithm>

#include "clients/cpp/client/attempts.hpp"
#include "clients/cpp/client/option_access.hpp"
#include "http/client/node_url.hpp"
#include "os/waits.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// A node closes a connection after a minute without a request. A change that is sent at that moment has an
// unknown outcome, so connections are dropped earlier.
constexpr auto kIdle = 30s;
constexpr auto kConnect = 1000ms;

http::ClientTimeouts timeoutsOf(const NodeRequest& request, Duration limit) {
  const auto whole = std::max(1ms, std::chrono::ceil<std::chrono::milliseconds>(limit));
  return {.connect = kConnect,
          .answer = std::chrono::ceil<std::chrono::milliseconds>(request.silence),
          .whole = whole};
}

http::ClientAnswer sendBy(http::HttpClient& client, const NodeRequest& request) {
  if (request.method == http::Method::post) return client.post(request.target, request.body, request.headers);
  if (request.method == http::Method::put) return client.put(request.target, request.body, request.headers);
  if (request.method == http::Method::del) return client.del(request.target, request.headers);
  return client.get(request.target, request.headers);
}

const std::vector<std::string>& checkedAddresses(const std::vector<std::string>& addresses) {
  if (addresses.empty()) throw ClientError("bad_address", "a client needs the address of a node");
  try {
    for (const std::string& address : addresses) http::parseNodeUrl(address);
  } catch (const std::invalid_argument& error) {
    throw ClientError("bad_address", error.what());
  }
  return addresses;
}

}  // namespace

Access accessOf(const ClientOptions& options, const std::vector<std::string>& addresses) {
  try {
    return http::checkedAccess(givenBy(options), addresses);
  } catch (const std::runtime_error& error) {
    throw ClientError("bad_access", error.what());
  }
}

Connections::Connections(const std::vector<std::string>& addresses, Access access)
    : addresses_(checkedAddresses(addresses)),
      access_(std::move(access)),
      pool_([this] { return newPool(); }) {}

std::unique_ptr<Connections::Pool> Connections::newPool() const {
  auto pool = std::make_unique<Pool>(nodes());
  if (aborted_) pool->abort->abort();
  return pool;
}

std::unique_ptr<http::HttpClient> Connections::take(Pool& pool, std::size_t node) const {
  auto& idle = pool.idle[node];
  std::erase_if(idle, [now = Clock::now()](const Idle& one) { return now - one.since > kIdle; });
  if (idle.empty())
    return std::make_unique<http::HttpClient>(addresses_[node], http::ClientTimeouts{}, pool.abort, access_);
  auto client = std::move(idle.back().client);
  idle.pop_back();
  return client;
}

http::ClientAnswer Connections::askOne(const NodeRequest& request, Duration limit) {
  Pool& pool = pool_.get();
  std::size_t node = 0;
  std::unique_ptr<http::HttpClient> client;
  {
    const std::lock_guard lock(pool.mutex);
    node = pool.rotation.choose(Clock::now());
    client = take(pool, node);
  }
  client->setTimeouts(timeoutsOf(request, limit));
  try {
    http::ClientAnswer answer = sendBy(*client, request);
    const std::lock_guard lock(pool.mutex);
    if (!isFinal(answer)) pool.rotation.moveOn(node);
    pool.idle[node].push_back({std::move(client), Clock::now()});
    return answer;
  } catch (const http::ClientError&) {
    const std::lock_guard lock(pool.mutex);
    if (!aborted()) pool.rotation.silent(node, Clock::now());
    throw;
  }
}

std::string Connections::current() {
  const std::lock_guard lock(pool_->mutex);
  return addresses_[pool_->rotation.choose(Clock::now())];
}

void Connections::moveOn() {
  const std::lock_guard lock(pool_->mutex);
  pool_->rotation.moveOn(pool_->rotation.choose(Clock::now()));
}

void Connections::abort() {
  aborted_ = true;
  pool_->abort->abort();
}

void Connections::resume() {
  if (!aborted()) return;
  pool_->abort = std::make_shared<http::AbortSwitch>();
  aborted_ = false;
  // These clients still use the old switch.
  for (std::vector<Idle>& idle : pool_->idle) idle.clear();
}

void Connections::pause(Duration time) const {
  pollfd aborted{pool_->abort->descriptor(), POLLIN, 0};
  ::poll(&aborted, 1, pollTimeout(time));
}

}  // namespace clusterkit
