#include "clients/cpp/client/discovery/registered_instance.hpp"

#include <algorithm>
#include <utility>

#include "base/utf8.hpp"
#include "clients/cpp/client/attempts.hpp"
#include "clients/cpp/client/event_feed.hpp"
#include "clients/cpp/client/requests.hpp"
#include "http/common/client_headers.hpp"
#include "http/common/query.hpp"
#include "os/random.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// The first round of a registration may be spent on reading the log index (write_index.hpp).
constexpr std::size_t kRegistrationRounds = 2;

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

}  // namespace

RegisteredInstance::RegisteredInstance(NewService service, const RegistrationOptions& options)
    : service_(std::move(service)),
      id_(instanceIdOf(service_, options.clusterWide)),
      target_(instanceTarget(service_.name, id_)),
      run_{http::kRunHeader, hex64(random64())},
      clusterWide_(options.clusterWide),
      heartbeat_{heartbeatId(service_, clusterWide_), options.ttl, options.deregisterAfter,
                 ServiceStatus::Critical} {}

AtFirstAddress RegisteredInstance::tied() const {
  if (!clusterWide_) return AtFirstAddress::Everything;
  return hasActiveCheck(service_) ? AtFirstAddress::Registration : AtFirstAddress::Nothing;
}

// A registration without a response is sent again unchanged. Its idempotency key then keeps a delayed copy
// from taking effect after the deregistration.
void RegisteredInstance::add(InstanceConnections& nodes, ServiceStatus status, MonotonicTime until,
                             std::size_t maxRounds) {
  const bool repeats = unanswered_.has_value();
  heartbeat_.status = status;
  NodeRequest request = repeats ? *unanswered_ : newRegistration();
  request.maxRounds = maxRounds;
  unanswered_.reset();
  registered_ = false;
  try {
    const http::ClientAnswer response = ask(nodes.registrations, request, until);
    node_ = read([&] { return JsonBody(response.body).requiredText("node"); }, Applied::Unknown);
    cluster_ = clusterOf(response);
    registered_ = true;
  } catch (const OutageError& error) {
    if (repeats || error.applied() == Applied::Unknown) unanswered_ = request;
    throw;
  }
}

// A report follows each registration, because a check that the node already has keeps its status.
void RegisteredInstance::refresh(InstanceConnections& nodes, const ServiceHealth& health, Duration timeout) {
  if (registered_ && reportIfKnown(nodes.reports, health, endOf(timeout))) return;
  add(nodes, health.status, endOf(timeout), kRegistrationRounds);
  report(nodes.reports, health, endOf(timeout), {});
}

void RegisteredInstance::remove(InstanceConnections& nodes, MonotonicTime until) {
  const bool othersCanRemove = tied() == AtFirstAddress::Registration;
  try {
    if (unanswered_) add(nodes, heartbeat_.status, othersCanRemove ? std::min(until, endOf(1s)) : until);
  } catch (const OutageError&) {
    if (!othersCanRemove) throw;
  } catch (const ClientError&) {
    // A refused registration cannot take effect later.
  }
  const NodeRequest request{.method = http::Method::del,
                            .target = target_ + atNode("?"),
                            .headers = {{"Idempotency-Key", hex64(random64()) + hex64(random64())}, run_},
                            .silence = clusterWide_ ? 1s : 3s};
  ask(nodes.reports, request, until, {404});
}

NodeRequest RegisteredInstance::newRegistration() const {
  return {.method = http::Method::put,
          .target = target_,
          .body = registrationBody(service_, clusterWide_, heartbeat_),
          .headers = {{"Idempotency-Key", hex64(random64()) + hex64(random64())}, run_}};
}

// Without this parameter, a node that has lost the instance may apply the request to a cluster-wide instance
// with the same id.
std::string RegisteredInstance::atNode(const std::string& separator) const {
  return clusterWide_ ? "" : separator + "node=" + http::percentEncode(node_);
}

http::ClientAnswer RegisteredInstance::report(Connections& nodes, const ServiceHealth& health,
                                              MonotonicTime until, std::initializer_list<int> also) {
  NodeRequest request{.method = http::Method::post,
                      .target = reportTarget(service_.name, id_, health.status, health.note) +
                                "&check=" + http::percentEncode(heartbeat_.id) + atNode("&"),
                      .headers = {run_},
                      .maxRounds = 1};
  // A frozen node must leave time to try the others within the TTL.
  if (clusterWide_) request.silence = std::clamp<Duration>(heartbeat_.ttl / 6, 100ms, 1s);
  return ask(nodes, request, until, also);
}

// Returns false if the instance has to be registered again.
bool RegisteredInstance::reportIfKnown(Connections& nodes, const ServiceHealth& health, MonotonicTime until) {
  try {
    const http::ClientAnswer response = report(nodes, health, until, {404});
    return response.status != 404 && clusterOf(response) == cluster_;
  } catch (const OutageError& error) {
    // A node that has replaced the instance's node at its address responds so to every report.
    if (!clusterWide_ && error.code() == "unavailable") registered_ = false;
    throw;
  }
}

}  // namespace clusterkit
