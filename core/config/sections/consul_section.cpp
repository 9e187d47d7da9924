#include "config/sections/consul_section.hpp"

#include "config/sections/keys.hpp"

namespace clusterkit {
namespace {

constexpr SectionKey<ConsulSettings> kConsulKeys[] = {
    withoutBlanks(
        option("listen", CK_TYPE_STRING, nullptr,
               "host:port for clients of Consul's HTTP API, which expect 127.0.0.1:8500; off if not set")),
    into<&ConsulSettings::datacenter>(withoutBlanks(
        option("datacenter", CK_TYPE_STRING, "dc1", "Name of this cluster to clients of Consul"))),
    into<&ConsulSettings::tls>(
        option("tls", CK_TYPE_BOOL, "false",
               "Whether these clients have to use TLS, with the certificate of http.tls_certificate")),
};

}  // namespace

SectionSchema consulSection() {
  return {"consul", false, SectionOwner::Core, "A port for tools that speak Consul's HTTP API.",
          rowsOf(kConsulKeys)};
}

ConsulSettings readConsul(const CheckedOptions& options, const HttpSettings& http) {
  auto consul = readKeys(kConsulKeys, options);
  if (options.has("listen")) consul.listen = readAddress(options, "listen");
  if (!isInstanceName(consul.datacenter))
    throw options.fault("datacenter",
                        "is no name of a datacenter; allowed: 1 to 32 lower-case letters, digits and '-'");
  if (consul.tls && http.tls.certificate.empty()) throw options.fault("tls", "needs http.tls_certificate");
  return consul;
}

}  // namespace clusterkit
