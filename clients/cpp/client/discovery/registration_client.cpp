#include "clients/cpp/client/discovery/registration_client.hpp"

#include <map>
#include <mutex>
#include <tuple>

#include "clients/cpp/client/requests.hpp"

namespace clusterkit {
namespace {

Connections firstAddressOf(const std::vector<std::string>& addresses, const Access& access) {
  const Connections validated(addresses, access);
  return {{addresses.front()}, access, Connections::Reach::OnlyGiven};
}

// The timeout is missing, because each registration applies its own.
auto sharingKey(const std::vector<std::string>& addresses, const ClientOptions& options,
                AtFirstAddress tied) {
  return std::tuple(addresses, options.token, options.tokenFile, options.authorities, options.certificate,
                    options.key, options.clusterId, options.followMembers, tied);
}

struct KnownClients {
  std::mutex mutex;
  std::map<decltype(sharingKey({}, {}, {})), std::weak_ptr<RegistrationClient>> clients;
};

// The object is never destroyed, because a thread may register an instance while the program exits.
KnownClients& knownClients() {
  const ForkGuard whole;
  static const auto* const known = new PerProcess<KnownClients>();
  return known->get();
}

// The registration that follows reports any other failure.
bool belongsToFormerCluster(Connections& connections, MonotonicTime until) try {
  ask(connections, {.target = "/v1/access/self", .maxRounds = 1}, until);
  return false;
} catch (const ClientError& error) {
  return error.code() == "wrong_cluster";
}

}  // namespace

InstanceConnections::InstanceConnections(const std::vector<std::string>& addresses, const Access& access,
                                         AtFirstAddress tied)
    : reports(tied == AtFirstAddress::Everything ? firstAddressOf(addresses, access)
                                                 : Connections(addresses, access)),
      registrations(tied == AtFirstAddress::Registration ? firstAddressOf(addresses, access)
                                                         : Connections(reports, nullptr)) {}

InstanceConnections::InstanceConnections(const InstanceConnections& other,
                                         const std::shared_ptr<http::AbortSwitch>& abort)
    : reports(other.reports, abort), registrations(other.registrations, abort) {}

void InstanceConnections::abort() {
  reports.abort();
  registrations.abort();
}

std::shared_ptr<RegistrationClient> RegistrationClient::of(const std::vector<std::string>& addresses,
                                                           const ClientOptions& options, AtFirstAddress tied,
                                                           MonotonicTime until) {
  const Access access = accessOf(options, addresses);
  KnownClients& known = knownClients();
  const auto key = sharingKey(addresses, options, tied);
  std::unique_lock guard(known.mutex);
  std::erase_if(known.clients, [](const auto& entry) { return entry.second.expired(); });
  const std::shared_ptr<RegistrationClient> present = known.clients[key].lock();
  guard.unlock();
  // Without a cluster id, each new object belongs to the first cluster that responds to it.
  if (present &&
      (!options.clusterId.empty() || !belongsToFormerCluster(present->connections_.reports, until)))
    return present;
  const std::lock_guard again(known.mutex);
  if (auto other = known.clients[key].lock(); other && other != present) return other;
  auto client = std::make_shared<RegistrationClient>(addresses, access, tied);
  known.clients[key] = client;
  return client;
}

}  // namespace clusterkit
