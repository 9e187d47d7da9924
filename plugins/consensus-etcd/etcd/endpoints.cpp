#include "etcd/endpoints.hpp"

#include <optional>
#include <utility>

namespace clusterkit::etcd::v3 {

std::string Endpoints::problem() const {
  std::optional<std::size_t> first;
  for (std::size_t i = 0; i < known_.size(); ++i) {
    if (known_[i].cluster == 0) continue;
    if (!first) first = i;
    if (known_[i].cluster != known_[*first].cluster)
      return "etcd at " + toString(settings_.endpoints[*first]) + " and etcd at " +
             toString(settings_.endpoints[i]) + " are different clusters: correct [consensus] endpoints";
  }
  for (const Known& known : known_)
    if (!known.problem.empty()) return known.problem;
  return {};
}

void Endpoints::failed(std::size_t endpoint, std::string line) {
  known_[endpoint] = {std::move(line), 0};
  if (endpoint != current_) return;
  current_ = (endpoint + 1) % known_.size();
  for (std::size_t next = current_; next != endpoint; next = (next + 1) % known_.size()) {
    if (!known_[next].problem.empty()) continue;
    current_ = next;
    return;
  }
}

void Endpoints::responded(std::size_t endpoint, std::uint64_t cluster) {
  known_[endpoint].problem.clear();
  if (cluster != 0) known_[endpoint].cluster = cluster;
}

}  // namespace clusterkit::etcd::v3
