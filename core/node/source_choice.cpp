#include "node/source_choice.hpp"

#include <algorithm>
#include <ranges>

#include "cluster/model/source_addresses.hpp"
#include "config/addresses/subnet.hpp"
#include "net/address.hpp"

namespace clusterkit {
namespace {

bool reachesOtherMachines(const std::string& address) {
  return !Address{address}.isLoopback() && !isLinkLocal(address);
}

bool isPrivateAddress(const std::string& address) {
  return Subnet{"10.0.0.0", 8}.has(address) || Subnet{"172.16.0.0", 12}.has(address) ||
         Subnet{"192.168.0.0", 16}.has(address) || Subnet{"100.64.0.0", 10}.has(address) ||
         Subnet{"fc00::", 7}.has(address);
}

bool isCandidate(const SourceFindings& findings, const std::string& address) {
  return !std::ranges::contains(findings.advertised, address) && reachesOtherMachines(address);
}

// A private address beside a public one, or beside one of the other family, probably lies behind NAT. In the
// network of another member, it may then belong to any machine.
bool vouchesFor(const std::string& advertised, const std::string& source) {
  if (!reachesOtherMachines(advertised)) return false;
  return !isPrivateAddress(source) ||
         (isPrivateAddress(advertised) && isIpv6Address(advertised) == isIpv6Address(source));
}

// A node behind NAT or in a container has no advertised address on its interfaces, and so trusts nothing.
bool isBesideAdvertised(const SourceFindings& findings, std::span<const Interface> interfaces,
                        const std::string& source) {
  return std::ranges::any_of(interfaces, [&](const Interface& interface) {
    const auto has = [&interface](const std::string& address) {
      return std::ranges::contains(interface.addresses, address, &AssignedAddress::text);
    };
    return has(source) && std::ranges::any_of(findings.advertised, [&](const std::string& advertised) {
             return has(advertised) && vouchesFor(advertised, source);
           });
  });
}

}  // namespace

bool dependsOnInterfaces(const SourceFindings& findings) {
  return !findings.recorded.empty() || std::ranges::any_of(findings.sources, [&](const std::string& source) {
    return isCandidate(findings, source);
  });
}

std::vector<std::string> chooseSourceAddresses(const SourceFindings& findings,
                                               std::span<const Interface> interfaces) {
  const auto isTrusted = [&](const std::string& address) {
    return isCandidate(findings, address) && isBesideAdvertised(findings, interfaces, address);
  };
  const auto isUnused = [&](const std::string& address) {
    return !std::ranges::contains(findings.sources, address);
  };
  auto chosen = findings.recorded | std::views::filter(isTrusted) | std::ranges::to<std::vector>();
  for (const std::string& source : findings.sources) {
    if (std::ranges::contains(chosen, source) || !isTrusted(source)) continue;
    if (chosen.size() >= kMaxSourceAddresses) {
      // An address in use is never displaced, or too many sources would replace each other forever.
      const auto oldest = std::ranges::find_last_if(chosen, isUnused);
      if (oldest.empty()) break;
      chosen.erase(oldest.begin());
    }
    chosen.insert(chosen.begin(), source);
  }
  return chosen;
}

}  // namespace clusterkit
