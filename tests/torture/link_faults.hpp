// Makes the links between the hosts of an OwnNetwork lossy or slow, with nftables and tc in the router's
// namespace. Only forwarded packets are affected, so the test's own clients still reach every host. A failed
// command throws std::runtime_error. The network must outlive this object.
#pragma once

#include <string>

#include "torture/own_network.hpp"

namespace clusterkit::test {

class LinkFaults {
 public:
  explicit LinkFaults(const OwnNetwork& network);

  void lose(std::size_t host, std::uint64_t percent);  // Loses packets to and from this host.
  void loseEverywhere(std::uint64_t percent);
  void loseLargePackets(std::size_t host);  // as behind a tunnel whose MTU is too small
  // Packets to and from this host are queued, so the delay grows with the traffic.
  void throttle(std::size_t host, std::uint64_t kilobitsPerSecond);
  void repair();

 private:
  void addRules(std::size_t host, const std::string& action);

  const OwnNetwork& network_;
  bool throttled_ = false;
};

}  // namespace clusterkit::test
