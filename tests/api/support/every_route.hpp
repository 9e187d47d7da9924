// All routes that a node has, in front of a FakeCluster.
#pragma once

#include "api/api.hpp"
#include "api/support/fake_backends.hpp"

namespace clusterkit::http::test {

class EveryRoute {
 public:
  explicit EveryRoute(FakeCluster& cluster,
                      std::shared_ptr<AccessControl> access = std::make_shared<AccessControl>())
      : backends_(cluster), api_(backends_, IpFormat::Address, std::move(access)) {}

  Api& api() { return api_; }
  std::vector<const Route*> all() { return api_.router().routes(); }

 private:
  FakeBackends backends_;
  Api api_;
};

inline std::string nameOf(const Route& route) {
  return std::string(http::nameOf(route.method)) + ' ' + route.pattern;
}

}  // namespace clusterkit::http::test
