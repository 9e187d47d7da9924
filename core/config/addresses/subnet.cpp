#include "config/addresses/subnet.hpp"

#include <arpa/inet.h>

#include <array>
#include <charconv>

namespace clusterkit {
namespace {

using AddressBytes = std::array<unsigned char, 16>;

std::optional<AddressBytes> bytesOf(const std::string& address) {
  AddressBytes bytes{};
  if (::inet_pton(isIpv6Address(address) ? AF_INET6 : AF_INET, address.c_str(), bytes.data()) != 1)
    return std::nullopt;
  return bytes;
}

}  // namespace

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

}  // namespace clusterkit
