#include "config/sections/listen_list.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kMaxEntries = 16;

bool isIpv6(const Address& address) { return address.host.find(':') != std::string::npos; }

bool includes(const Address& wider, const Address& other) {
  if (wider.port != other.port) return false;
  if (wider.isWildcard()) return isIpv6(wider) || !isIpv6(other);
  return wider == other || (wider.host == "localhost" && (other.host == "127.0.0.1" || other.host == "::1"));
}

}  // namespace

std::vector<Address> readListenList(const CheckedOptions& options) {
  if (!options.has("listen")) return {};
  const std::vector<std::string>& texts = options.list("listen");
  if (texts.size() > kMaxEntries) throw options.fault("listen", "is too long; allowed: at most 16 addresses");
  std::vector<Address> entries;
  for (const std::string& text : texts) {
    const auto entry = parseAddress(text);
    if (!entry)
      throw options.fault("listen", (texts.size() > 1 ? inQuotes(text) + " " : "") +
                                        "is not an address; allowed: host:port, [IPv6]:port or :port, or "
                                        "several of them, comma-separated");
    if (entry->port == 0 && texts.size() > 1)
      throw options.fault("listen", inQuotes(text) + " has port 0; allowed in a list: ports from 1 to 65535");
    if (std::ranges::any_of(entries, [&](const Address& one) { return includes(one, *entry); })) continue;
    std::erase_if(entries, [&](const Address& one) { return includes(*entry, one); });
    entries.push_back(*entry);
  }
  std::stable_partition(entries.begin(), entries.end(), [](const Address& one) { return !one.isLoopback(); });
  return entries;
}

}  // namespace clusterkit
