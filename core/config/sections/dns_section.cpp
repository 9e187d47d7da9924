#include "config/sections/dns_section.hpp"

#include "base/text.hpp"
#include "config/sections/keys.hpp"
#include "config/sections/listen_list.hpp"
#include "net/lookup.hpp"

namespace clusterkit {
namespace {

constexpr SectionKey<DnsSettings> kDnsKeys[] = {
    withoutBlanks(option("listen", CK_TYPE_LIST, nullptr,
                         "host:port of the DNS server (UDP and TCP), or several; disabled if not set")),
    into<&DnsSettings::domain>(
        withoutBlanks(option("domain", CK_TYPE_STRING, "consul", "The domain that all names end with"))),
    into<&DnsSettings::ttl>(option("ttl", CK_TYPE_DURATION, "0s", "TTL of DNS records", 0, 24 * kHour)),
    withoutBlanks(option("recursors", CK_TYPE_LIST, "",
                         "Upstream resolvers (IP or IP:port) for the host names of services and nodes; "
                         "empty: host names are not resolved")),
};

Address readRecursor(const CheckedOptions& options, const std::string& text) {
  for (const std::string& withPort : {text, text + ":53", "[" + text + "]:53"})
    if (const auto address = parseAddress(withPort))
      if (net::isIpAddress(address->host) && !address->isWildcard() && address->port != 0) return *address;
  throw options.fault(
      "recursors",
      inQuotes(text) + " is not a resolver; allowed: IP, IP:port or [IPv6]:port, comma-separated");
}

}  // namespace

SectionSchema dnsSection() {
  return {"dns", false, SectionOwner::Core, "Discovery of nodes, services and partition owners through DNS.",
          rowsOf(kDnsKeys)};
}

DnsSettings readDns(const CheckedOptions& options) {
  auto dns = readKeys(kDnsKeys, options);
  if (const std::vector<Address> entries = readListenList(options); !entries.empty()) {
    dns.listen = entries.front();
    dns.alsoListen.assign(entries.begin() + 1, entries.end());
  }
  for (const std::string& text : options.list("recursors"))
    dns.recursors.push_back(readRecursor(options, text));
  const bool hasEmptyPart = ("." + dns.domain + ".").find("..") != std::string::npos;
  if (!parseAddress(dns.domain + ":0") || hasEmptyPart)
    throw options.fault(
        "domain", "is not a domain; allowed: names such as consul or ck.example, without a dot at the end");
  return dns;
}

}  // namespace clusterkit
