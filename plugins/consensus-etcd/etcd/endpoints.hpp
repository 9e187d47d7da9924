// What is known of each endpoint, and which one gets the next request. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "etcd/messages.hpp"
#include "etcd/settings.hpp"

namespace clusterkit::etcd::v3 {

class Endpoints {
 public:
  explicit Endpoints(const Settings& settings) : settings_(settings), known_(settings.endpoints.size()) {}

  std::size_t current() const { return current_; }
  // One line about an endpoint that does not serve or does not belong to the others; empty when all is well.
  std::string problem() const;

  // The requests go on to the next endpoint, if possible to one without trouble.
  void failed(std::size_t endpoint, std::string line);
  void responded(std::size_t endpoint, std::uint64_t cluster);  // 0: the response has no header

 private:
  struct Known {
    std::string trouble;
    std::uint64_t cluster = 0;
  };

  const Settings& settings_;
  std::vector<Known> known_;
  std::size_t current_ = 0;
};

// Whether a response comes from a member that is behind one that responded before the request was sent, or
// from another etcd.
inline bool isStale(const Header& response, const Header& before) {
  return before.cluster != 0 && (response.cluster != before.cluster || response.term < before.term);
}

}  // namespace clusterkit::etcd::v3
