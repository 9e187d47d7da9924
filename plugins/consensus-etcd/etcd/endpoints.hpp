// Tracks the state of each endpoint, and chooses the one for the next request.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "etcd/messages.hpp"
#include "etcd/settings.hpp"

namespace clusterkit::etcd::v3 {

// Does no I/O. For one thread at a time. The settings must outlive it, and an endpoint is an index into their
// list.
class Endpoints {
 public:
  explicit Endpoints(const Settings& settings) : settings_(settings), known_(settings.endpoints.size()) {}

  std::size_t current() const { return current_; }
  // Returns one line about an endpoint that fails or belongs to another etcd cluster. Empty if there is none.
  std::string problem() const;

  // Records a failure. If it is the current endpoint, requests move to the next one, preferably a healthy
  // one.
  void failed(std::size_t endpoint, std::string line);
  // Marks the endpoint as healthy. `cluster` is etcd's cluster id, or 0 if the response has no header.
  void responded(std::size_t endpoint, std::uint64_t cluster);

 private:
  struct Known {
    std::string problem;
    std::uint64_t cluster = 0;
  };

  const Settings& settings_;
  std::vector<Known> known_;
  std::size_t current_ = 0;
};

// Returns whether a response has an older term than `before`, or comes from another etcd cluster. `before` is
// the newest header that was known when the request was sent.
inline bool isStale(const Header& response, const Header& before) {
  return before.cluster != 0 && (response.cluster != before.cluster || response.term < before.term);
}

}  // namespace clusterkit::etcd::v3
