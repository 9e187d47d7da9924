#include "services/spec/target_rules.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>

#include <algorithm>
#include <stdexcept>

#include "base/units.hpp"
#include "net/address.hpp"

namespace clusterkit {
namespace {

// Returns 4 or 16 bytes in network order, or an empty string if the text is not an IP address. An IPv4-mapped
// IPv6 address counts as IPv4.
std::string bytesOf(const std::string& address) {
  char bytes[sizeof(in6_addr)];
  if (::inet_pton(AF_INET, address.c_str(), bytes) == 1) return {bytes, sizeof(in_addr)};
  if (::inet_pton(AF_INET6, address.c_str(), bytes) != 1) return {};
  const std::string all(bytes, sizeof(in6_addr));
  constexpr std::string_view kMapped("\0\0\0\0\0\0\0\0\0\0\xff\xff", 12);
  return all.starts_with(kMapped) ? all.substr(kMapped.size()) : all;
}

}  // namespace

bool reachesLoopback(const std::string& address) {
  const std::string bytes = bytesOf(address);
  if (bytes.size() == sizeof(in_addr) && bytes.front() == IN_LOOPBACKNET) return true;
  const bool isWildcard = !bytes.empty() && bytes.find_first_not_of('\0') == std::string::npos;
  return isWildcard || bytes == bytesOf("::1");
}

bool TargetRules::Network::has(std::string_view address) const {
  if (address.size() != bytes.size()) return false;
  for (unsigned bit = 0; bit < prefix; ++bit)
    if (((address[bit / 8] ^ bytes[bit / 8]) >> (7 - bit % 8) & 1) != 0) return false;
  return true;
}

std::optional<TargetRules::Network> TargetRules::parseNetwork(const std::string& text) {
  const std::size_t slash = text.find('/');
  Network network{bytesOf(text.substr(0, slash)), 0};
  const auto longest = static_cast<std::int64_t>(network.bytes.size() * 8);
  const auto prefix =
      slash == std::string::npos ? std::optional(longest) : parseInteger(text.substr(slash + 1));
  if (network.bytes.empty() || !prefix || *prefix < 0 || *prefix > longest) return std::nullopt;
  network.prefix = static_cast<unsigned>(*prefix);
  return network;
}

TargetRules::TargetRules(const std::vector<std::string>& allowed) {
  for (const std::string& text : allowed) {
    if (auto network = parseNetwork(text))
      networks_.push_back(*std::move(network));
    else if (!text.empty() && text.find_first_of("/:") == std::string::npos && parseAddress(text + ":1"))
      names_.push_back(text);
    else
      throw std::invalid_argument("'" + text + "' is no host, IP address or network such as 10.0.0.0/8");
  }
}

bool TargetRules::allow(std::string_view host, const net::SocketAddress& address) const {
  return allowNumeric(host, address.host());
}

bool TargetRules::allowRemote(std::string_view host, const std::string& address) const {
  return !(isEmpty() && reachesLoopback(address)) && allowNumeric(host, address);
}

bool TargetRules::allowNumeric(std::string_view host, const std::string& address) const {
  const std::string bytes = bytesOf(address);
  const auto hasIt = [&bytes](const Network& network) { return network.has(bytes); };
  if (isEmpty()) {
    static const Network kLinkLocal[] = {*parseNetwork("169.254.0.0/16"), *parseNetwork("fe80::/10")};
    return std::none_of(std::begin(kLinkLocal), std::end(kLinkLocal), hasIt);
  }
  return std::find(names_.begin(), names_.end(), host) != names_.end() ||
         std::any_of(networks_.begin(), networks_.end(), hasIt);
}

}  // namespace clusterkit
