#include "client/connections.hpp"

#include <poll.h>

#include <algorithm>

#include "client/attempts.hpp"
#include "client/option_access.hpp"
#include "http/client/node_url.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// A node closes a connection after a minute without a request, and a change that meets this has an unknown outcome.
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

}  // namespace

Access accessOf(const ClientOptions& options, const std::vector<std::string>& addresses) {
  try {
    return http::checkedAccess(givenBy(options), addresses);
  } catch (const std::runtime_error& error) {
    throw ClientError("bad_access", error.what());
  }
}

Connections::Connections(const std::vector<std::string>& addresses, Access access)
    : access_(std::move(access)), rotation_(addresses.size()) {
  if (addresses.empty()) throw ClientError("bad_address", "a client needs the address of a node");
  for (const std::string& address : addresses) {
    try {
      http::parseNodeUrl(address);
    } catch (const std::invalid_argument& error) {
      throw ClientError("bad_address", error.what());
    }
    nodes_.push_back({address, {}});
  }
}

std::unique_ptr<http::HttpClient> Connections::take(std::size_t node) {
  auto& idle = nodes_[node].idle;
  std::erase_if(idle, [now = Clock::now()](const Idle& one) { return now - one.since > kIdle; });
  if (idle.empty())
    return std::make_unique<http::HttpClient>(nodes_[node].address, http::ClientTimeouts{}, abort_, access_);
  auto client = std::move(idle.back().client);
  idle.pop_back();
  return client;
}

http::ClientAnswer Connections::askOne(const NodeRequest& request, Duration limit) {
  std::size_t node = 0;
  std::unique_ptr<http::HttpClient> client;
  {
    const std::lock_guard lock(mutex_);
    node = rotation_.choose(Clock::now());
    client = take(node);
  }
  client->setTimeouts(timeoutsOf(request, limit));
  try {
    http::ClientAnswer answer = sendBy(*client, request);
    const std::lock_guard lock(mutex_);
    if (!isFinal(answer)) rotation_.moveOn(node);
    nodes_[node].idle.push_back({std::move(client), Clock::now()});
    return answer;
  } catch (const http::ClientError&) {
    const std::lock_guard lock(mutex_);
    if (!aborted()) rotation_.silent(node, Clock::now());
    throw;
  }
}

std::string Connections::current() {
  const std::lock_guard guard(mutex_);
  return nodes_[rotation_.choose(std::chrono::steady_clock::now())].address;
}

void Connections::moveOn() {
  const std::lock_guard lock(mutex_);
  rotation_.moveOn(rotation_.choose(Clock::now()));
}

void Connections::resume() {
  if (!aborted()) return;
  abort_ = std::make_shared<http::AbortSwitch>();
  for (Node& node : nodes_) node.idle.clear();  // they have the old switch
}

void Connections::pause(Duration time) const {
  pollfd aborted{abort_->descriptor(), POLLIN, 0};
  ::poll(&aborted, 1, static_cast<int>(std::chrono::ceil<std::chrono::milliseconds>(time).count()));
}

}  // namespace clusterkit
