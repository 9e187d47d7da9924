// A cluster of three nodes, and the largest records that clients can make in it.
#pragma once

#include <string>

#include "cluster/apply/application_fixture.hpp"
#include "cluster/model/services.hpp"
#include "cluster/quota/quotas.hpp"

namespace clusterkit {

inline constexpr std::uint64_t kMebibyte = 1024 * 1024;

inline ServiceCheck ttlCheck(const std::string& id, bool attached = false) {
  CheckSpec spec;
  spec.id = id;
  spec.attached = attached;
  return {spec};
}

// Returns a service with a check of the same id, and with about `kilobytes` of tags.
inline ServiceRecord serviceOf(const NodeId& node, const std::string& id, std::size_t kilobytes = 0) {
  ServiceRecord service;
  service.node = node;
  service.spec = {"web", id, "", 80, std::vector(kilobytes, std::string(1000, 't')), {}};
  service.checks = {ttlCheck(id)};
  return service;
}

class QuotaFixture : public ApplicationFixture {
 protected:
  // Bootstraps a cluster. By default, values and services may take 1 MiB each.
  void foundSmall(FeatureLevel level = kNewestLevel, const ChangeableFacts& settings = kSmall) {
    ClusterFacts facts = clusterFacts();
    static_cast<ChangeableFacts&>(facts) = settings;
    facts.id = foundingId(std::uint64_t{0x11} << 32);
    builder_ = StateBuilder(ClusterState());
    must(CreateCluster{facts, newest(1), level});
    for (const int number : {2, 3}) join(number);
  }
  std::string session(SessionSpec spec = {}) {
    return sessionId(state().facts->seed, run(CreateSession{std::move(spec)}).index);
  }

  static constexpr ChangeableFacts kSmall{
      .valueQuotaBytes = kMebibyte, .idempotencyRetain = 100, .serviceQuotaBytes = kMebibyte};
};

}  // namespace clusterkit
