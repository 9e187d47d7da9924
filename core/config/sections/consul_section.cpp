#include "config/sections/consul_section.hpp"

#include "config/sections/keys.hpp"
#include "config/sections/listen_list.hpp"

namespace clusterkit {
namespace {

constexpr SectionKey<ConsulSettings> kConsulKeys[] = {
    withoutBlanks(option("listen", CK_TYPE_LIST, nullptr,
                         "host:port of the Consul-compatible HTTP API (clients expect 127.0.0.1:8500), or "
                         "several; disabled if not set")),
    into<&ConsulSettings::datacenter>(withoutBlanks(
        option("datacenter", CK_TYPE_STRING, "dc1", "Datacenter name that Consul clients see"))),
    into<&ConsulSettings::tls>(
        option("tls", CK_TYPE_BOOL, "false",
               "Whether Consul clients must use TLS, with the certificate in http.tls_certificate")),
};

}  // namespace

SectionSchema consulSection() {
  return {"consul", false, SectionOwner::Core, "The Consul-compatible HTTP API.", rowsOf(kConsulKeys)};
}

ConsulSettings readConsul(const CheckedOptions& options, const HttpSettings& http) {
  auto consul = readKeys(kConsulKeys, options);
  if (const std::vector<Address> entries = readListenList(options); !entries.empty()) {
    consul.listen = entries.front();
    consul.alsoListen.assign(entries.begin() + 1, entries.end());
  }
  if (!isInstanceName(consul.datacenter))
    throw options.fault("datacenter",
                        "is not a datacenter name; allowed: 1 to 32 lower-case letters, digits and '-'");
  if (consul.tls && http.tls.certificate.empty()) throw options.fault("tls", "needs http.tls_certificate");
  return consul;
}

}  // namespace clusterkit
