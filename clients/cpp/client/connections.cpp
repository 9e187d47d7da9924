#include "clients/cpp/client/connections.hpp"

#include <poll.h>

#include <algorithm>
#include <utility>

#include "clients/cpp/client/attempts.hpp"
#include "clients/cpp/client/option_access.hpp"
#include "http/client/node_url.hpp"
#include "http/common/client_headers.hpp"
#include "http/common/errors.hpp"
#include "http/common/query.hpp"
#include "os/waits.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// A node closes a connection after a minute without a request. A change that is sent at that moment has an
// unknown outcome, so connections are dropped earlier.
constexpr auto kIdle = 30s;
constexpr auto kMinConnect = 250ms, kConnect = 1000ms;

http::ClientTimeouts timeoutsOf(const NodeRequest& request, Duration limit) {
  const auto whole = std::max(1ms, std::chrono::ceil<std::chrono::milliseconds>(limit));
  const auto response = std::chrono::ceil<std::chrono::milliseconds>(request.silence);
  // A short lease must not be spent on one address whose packets are dropped.
  return {.connect = std::clamp(response, kMinConnect, kConnect), .answer = response, .whole = whole};
}

bool hasTimedOut(const http::ClientError& error, const http::ClientTimeouts& timeouts, Duration took) {
  const bool sent = error.reached() == http::ClientError::Reached::Possibly;
  return took >= std::min(sent ? timeouts.answer : timeouts.connect, timeouts.whole) * 9 / 10;
}

bool isAddressOf(const std::string& address, const std::string& member) {
  return address == member || address.ends_with("//" + member);
}

bool isGateway(const std::string& address, const std::vector<std::string>& members) {
  return !members.empty() &&
         std::ranges::none_of(members, [&](const std::string& one) { return isAddressOf(address, one); });
}

http::ClientAnswer sendBy(http::HttpClient& client, const NodeRequest& request) {
  if (request.method == http::Method::post) return client.post(request.target, request.body, request.headers);
  if (request.method == http::Method::put) return client.put(request.target, request.body, request.headers);
  if (request.method == http::Method::del) return client.del(request.target, request.headers);
  return client.get(request.target, request.headers);
}

// Only responses with a map name their node.
std::optional<std::string> senderOf(const http::ClientAnswer& response) try {
  const std::string* id = response.headers.find(http::kNodeHeader);
  if (id == nullptr) return std::nullopt;
  return http::percentDecode(*id, http::PlusSign::Literal, http::kNodeHeader);
} catch (const http::RequestError&) {
  return std::nullopt;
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
    Access access = http::withMemory(http::checkedAccess(givenBy(options), addresses), options.clusterId);
    if (options.followMembers) access->memory->followMembers();
    return access;
  } catch (const std::invalid_argument& error) {
    throw ClientError("bad_access", error.what());
  } catch (const std::runtime_error& error) {
    throw ClientError("bad_access", error.what());
  }
}

Connections::Connections(const std::vector<std::string>& addresses, Access access, Reach reach)
    : addresses_(checkedAddresses(addresses)),
      access_(access && access->memory ? std::move(access) : http::withMemory(access, "")),
      reach_(reach),
      abort_(switchMaker(nullptr)),
      pools_(std::make_shared<PerProcess<Pool>>([addresses] { return newPool(addresses); })) {}

Connections::Connections(const Connections& other, Switch abort)
    : addresses_(other.addresses_),
      access_(other.access_),
      reach_(other.reach_),
      abort_(switchMaker(std::move(abort))),
      pools_(other.pools_) {}

std::unique_ptr<Connections::Pool> Connections::newPool(const std::vector<std::string>& addresses) {
  auto pool = std::make_unique<Pool>(addresses.size());
  for (const std::string& address : addresses) pool->targets.push_back({address});
  return pool;
}

// The child of a fork gets a new switch, because the parent's has a descriptor that both would share.
PerProcess<Connections::Switch>::Make Connections::switchMaker(Switch first) const {
  return [this, first = std::move(first)]() mutable {
    Switch made = first ? std::exchange(first, nullptr) : std::make_shared<http::AbortSwitch>();
    if (aborted_) made->abort();
    return std::make_unique<Switch>(std::move(made));
  };
}

std::size_t Connections::nodes() const {
  Pool& pool = pools_->get();
  const std::lock_guard lock(pool.mutex);
  return pool.targets.size();
}

void Connections::addMembers(Pool& pool) const {
  const std::vector<std::string> members = memory().members();
  const auto isFormer = [&](const Target& one) {
    return std::ranges::find(members, one.address) == members.end();
  };
  for (const std::string& member : members) {
    const auto isSame = [&](const Target& one) { return isAddressOf(one.address, member); };
    if (std::ranges::any_of(pool.targets, isSame)) continue;
    const auto former =
        std::find_if(pool.targets.begin() + std::ssize(addresses_), pool.targets.end(), isFormer);
    if (former != pool.targets.end()) {
      *former = {member};
    } else {
      pool.targets.push_back({member});
      pool.rotation.add();
    }
  }
}

// A node that another connection of the client has found silent is skipped here, too.
std::size_t Connections::choose(Pool& pool) const {
  if (reach_ == Reach::AnyMember) addMembers(pool);
  const MonotonicTime now = Clock::now();
  for (std::size_t skipped = 0; skipped < pool.targets.size(); ++skipped) {
    const std::size_t node = pool.rotation.choose(now);
    const auto silentAt = memory().silentAt(pool.targets[node].address);
    if (std::exchange(pool.targets[node].silentAt, silentAt) == silentAt || !silentAt) return node;
    if (pool.rotation.isGateway(node)) return node;  // It may be the only way in, and may be back already.
    pool.rotation.silent(node, now);
  }
  return pool.rotation.choose(now);
}

std::unique_ptr<http::HttpClient> Connections::take(Pool& pool, std::size_t node) const {
  auto& idle = pool.targets[node].idle;
  std::erase_if(idle, [now = Clock::now()](const Idle& one) { return now - one.since > kIdle; });
  if (idle.empty())
    return std::make_unique<http::HttpClient>(pool.targets[node].address, http::ClientTimeouts{}, nullptr,
                                              access_);
  auto client = std::move(idle.back().client);
  idle.pop_back();
  return client;
}

http::ClientAnswer Connections::askOne(const NodeRequest& request, Duration limit) {
  Pool& pool = pools_->get();
  std::size_t node = 0;
  std::unique_ptr<http::HttpClient> client;
  {
    const std::lock_guard lock(pool.mutex);
    node = choose(pool);
    client = take(pool, node);
  }
  const std::string address = client->address();
  const http::ClientTimeouts timeouts = timeoutsOf(request, limit);
  client->setTimeouts(timeouts);
  client->setAbortSwitch(abort_.get());
  const MonotonicTime begun = Clock::now();
  try {
    http::ClientAnswer response = sendBy(*client, request);
    client->setAbortSwitch(nullptr);
    const std::lock_guard lock(pool.mutex);
    if (isFinal(response))
      pool.rotation.responded(node, node < addresses_.size() && isGateway(address, memory().members()));
    else
      pool.rotation.moveOn(node);
    if (node == 0)
      if (auto id = senderOf(response)) pool.localNode = *std::move(id);
    Target& target = pool.targets[node];
    if (target.address == address) target.idle.push_back({std::move(client), Clock::now()});
    return response;
  } catch (const http::ClientError& error) {
    if (aborted()) throw;
    memory().recordSilence(address);
    const std::lock_guard lock(pool.mutex);
    pool.targets[node].silentAt = memory().silentAt(address);
    if (hasTimedOut(error, timeouts, Clock::now() - begun))
      pool.rotation.silent(node, Clock::now());
    else
      pool.rotation.refused(node, Clock::now());
    throw;
  }
}

std::string Connections::current() {
  Pool& pool = pools_->get();
  const std::lock_guard lock(pool.mutex);
  return pool.targets[pool.rotation.choose(Clock::now())].address;
}

std::string Connections::localNode() const {
  Pool& pool = pools_->get();
  const std::lock_guard lock(pool.mutex);
  return pool.localNode;
}

void Connections::moveOn() {
  Pool& pool = pools_->get();
  const std::lock_guard lock(pool.mutex);
  pool.rotation.moveOn(pool.rotation.choose(Clock::now()));
}

void Connections::abort() {
  aborted_ = true;
  abort_.get()->abort();
}

void Connections::resume() {
  if (!aborted()) return;
  abort_.get() = std::make_shared<http::AbortSwitch>();
  aborted_ = false;
}

void Connections::pause(Duration time) const {
  pollfd aborted{abort_.get()->descriptor(), POLLIN, 0};
  ::poll(&aborted, 1, pollTimeout(time));
}

}  // namespace clusterkit
