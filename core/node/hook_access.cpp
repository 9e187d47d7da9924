#include "node/hook_access.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <vector>

#include "config/addresses/interfaces.hpp"
#include "config/addresses/subnet.hpp"
#include "node/settings_view.hpp"
#include "tls/own_certificate.hpp"

namespace clusterkit {
namespace {

using HostTest = std::function<bool(const std::string&)>;

// Returns the machine's addresses that are not link-local. A sandbox may hide the interfaces.
std::vector<std::string> machineAddresses(bool withIpv6) try {
  std::vector<std::string> all;
  for (const Interface& device : listInterfaces())
    for (const AssignedAddress& address : device.addresses)
      if (device.up && !isLinkLocal(address.text) && (withIpv6 || !isIpv6Address(address.text)))
        all.push_back(address.text);
  return all;
} catch (const ConfigError&) {
  return {};
}

// Returns a host that passes the test, and at which this machine reaches the listener.
std::optional<std::string> hostFor(const Address& listener, const HostTest& passes) {
  std::vector<std::string> hosts = {listener.host};
  // The IPv6 wildcard accepts IPv4 too, and many containers have no ::1.
  if (listener.isWildcard()) hosts = {"127.0.0.1"};
  if (hosts.front() == "127.0.0.1" || hosts.front() == "::1") hosts.emplace_back("localhost");
  if (const auto found = std::ranges::find_if(hosts, passes); found != hosts.end()) return *found;
  if (!listener.isWildcard()) return std::nullopt;
  hosts = machineAddresses(listener.host.find(':') != std::string::npos);
  if (const auto found = std::ranges::find_if(hosts, passes); found != hosts.end()) return *found;
  return std::nullopt;
}

std::string localAddressOf(const HttpSettings& http, const HostTest& isCertified) {
  std::vector<Address> listeners = http.alsoListen;
  listeners.insert(listeners.begin(), http.boundAddress());
  std::stable_partition(listeners.begin(), listeners.end(),
                        [](const Address& at) { return at.isLoopback() || at.isWildcard(); });
  for (const Address& listener : listeners)
    if (const auto host = hostFor(listener, isCertified)) return toString(Address{*host, listener.port});
  return advertisedHttp(http);
}

}  // namespace

HookAccess hookAccessOf(const HttpSettings& http) {
  if (http.tls.certificate.empty())
    return {advertisedHttp(http), localAddressOf(http, [](const std::string&) { return true; }), ""};
  const std::string scheme = "https://", address = scheme + advertisedHttp(http);
  try {
    const tls::OwnCertificate own(http.tls.certificate);
    // The CLI trusts only the CAs that it is given, so a hook for which the system's CAs work gets no others.
    const bool needsAuthorities =
        !http.tls.authorities.empty() && own.isSignedBy(http.tls.authorities) && !own.isSignedBySystem();
    return {address,
            scheme + localAddressOf(http, [&own](const std::string& host) { return own.isValidFor(host); }),
            needsAuthorities ? http.tls.authorities : ""};
  } catch (const tls::FileError&) {
    return {address, address, ""};
  }
}

}  // namespace clusterkit
