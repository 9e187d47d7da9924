// Waits until the lock on a key is free, with no other permission than that for the key.
#pragma once

#include <string>
#include <vector>

#include "clients/cpp/client/connections.hpp"

namespace clusterkit {

// One thread uses a ReleaseWatch, but any thread may call connections().abort().
class ReleaseWatch {
 public:
  ReleaseWatch(const std::vector<std::string>& addresses, const std::string& key, Access access);

  // Returns when the lock may be free, and at the latest at `until` or after one long poll. Throws
  // ClientError if no node has responded by then.
  void await(MonotonicTime until);

  Connections& connections() { return connections_; }

 private:
  Connections connections_;
  const std::string target_;
  std::string cursor_;  // With it, the node needs no read barrier, and sends no unchanged value.
};

}  // namespace clusterkit
