#include "config/sections/dns_section.hpp"

#include "config/sections/keys.hpp"

namespace clusterkit {
namespace {

constexpr SectionKey<DnsSettings> kDnsKeys[] = {
    withoutBlanks(option("listen", CK_TYPE_STRING, nullptr,
                         "host:port for questions by DNS, over UDP and TCP; off if not set")),
    into<&DnsSettings::domain>(
        withoutBlanks(option("domain", CK_TYPE_STRING, "consul", "The domain that all names end with"))),
    into<&DnsSettings::ttl>(
        option("ttl", CK_TYPE_DURATION, "0s", "How long others may keep an answer", 0, 24 * kHour)),
};

}  // namespace

SectionSchema dnsSection() {
  return {"dns", false, SectionOwner::Core, "Nodes, services and owners of partitions by DNS.",
          rowsOf(kDnsKeys)};
}

DnsSettings readDns(const CheckedOptions& options) {
  auto dns = readKeys(kDnsKeys, options);
  if (options.has("listen")) dns.listen = readAddress(options, "listen");
  const bool hasEmptyPart = ("." + dns.domain + ".").find("..") != std::string::npos;
  if (!parseAddress(dns.domain + ":0") || hasEmptyPart)
    throw options.fault(
        "domain", "is no domain; allowed: names such as consul or ck.example, without a dot at the end");
  return dns;
}

}  // namespace clusterkit
