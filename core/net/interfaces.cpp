#include "net/interfaces.hpp"

#include <Poco/Exception.h>
#include <Poco/Net/NetworkInterface.h>
#include <arpa/inet.h>
#include <linux/if_addr.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <fstream>
#include <stdexcept>

namespace clusterkit::net {
namespace {

using AddressBytes = std::array<unsigned char, 16>;

unsigned bitsOf(std::string_view address) { return isIpv6Address(address) ? 128 : 32; }

std::optional<AddressBytes> bytesOf(const std::string& address) {
  AddressBytes bytes{};
  if (::inet_pton(isIpv6Address(address) ? AF_INET6 : AF_INET, address.c_str(), bytes.data()) != 1)
    return std::nullopt;
  return bytes;
}

// Poco does not report these flags. A kernel without IPv6 has no such file.
std::set<std::optional<AddressBytes>> temporaryOrDeprecatedAddresses() {
  std::set<std::optional<AddressBytes>> found;
  std::ifstream table("/proc/net/if_inet6");
  std::string digits, name;
  for (unsigned index = 0, prefix = 0, scope = 0, flags = 0;
       table >> digits >> std::hex >> index >> prefix >> scope >> flags >> name;) {
    if ((flags & (IFA_F_TEMPORARY | IFA_F_DEPRECATED)) == 0 || digits.size() != 32) continue;
    for (std::size_t at = 28; at > 0; at -= 4) digits.insert(at, ":");
    found.insert(bytesOf(digits));
  }
  return found;
}

// A floating address has no subnet of its own, but lies in that of another address of its interface.
bool isFloating(const Subnet& assigned, const std::vector<Subnet>& all) {
  return assigned.prefix == bitsOf(assigned.network) && std::ranges::any_of(all, [&](const Subnet& other) {
           return other.prefix < assigned.prefix && other.has(assigned.network);
         });
}

}  // namespace

std::vector<Interface> listInterfaces() try {
  std::vector<Interface> all;
  const auto temporary = temporaryOrDeprecatedAddresses();
  for (const auto& [index, one] : Poco::Net::NetworkInterface::map(/*ipOnly=*/false, /*upOnly=*/false)) {
    std::vector<Subnet> assigned;
    for (unsigned i = 0; i < one.addressList().size(); ++i) {
      const std::string text = one.address(i).toString();  // Poco appends a zone to every IPv6 address.
      assigned.push_back({text.substr(0, text.find('%')), one.subnetMask(i).prefixLength()});
    }
    Interface& listed = all.emplace_back(Interface{one.name(), {}, one.isUp()});
    for (const Subnet& address : assigned) {
      listed.addresses.push_back(address.network);
      if (temporary.contains(bytesOf(address.network)) || isFloating(address, assigned))
        listed.transient.insert(address.network);
    }
  }
  return all;
} catch (const Poco::Exception& error) {
  throw std::runtime_error("the network interfaces cannot be listed: " + error.displayText());
}

bool Subnet::has(const std::string& address) const {
  const auto own = bytesOf(network), other = bytesOf(address);
  if (!own || !other || bitsOf(network) != bitsOf(address)) return false;
  for (unsigned bit = 0; bit < prefix; ++bit)
    if (((own->at(bit / 8) ^ other->at(bit / 8)) & (0x80 >> (bit % 8))) != 0) return false;
  return true;
}

std::optional<Subnet> parseSubnet(std::string_view text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  Subnet subnet{std::string(text.substr(0, slash))};
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data() + slash + 1, end, subnet.prefix);
  if (error != std::errc() || stop != end || !bytesOf(subnet.network) ||
      subnet.prefix > bitsOf(subnet.network))
    return std::nullopt;
  return subnet;
}

bool isLinkLocal(const std::string& address) {
  return Subnet{"169.254.0.0", 16}.has(address) || Subnet{"fe80::", 10}.has(address);
}

}  // namespace clusterkit::net
