// Runs three Consul servers on the loopback, with their update checks turned off.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "support/process.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::bench {

class ConsulServers {
 public:
  // Starts the servers, and waits until all three vote. Throws std::runtime_error with the end of a log.
  explicit ConsulServers(const std::string& program);

  const std::string& version() const { return version_; }
  std::vector<std::uint16_t> ports() const;  // Returns the HTTP ports, the leader's first.
  std::vector<pid_t> pids() const;

 private:
  struct Ports {
    std::uint16_t http = test::freePort(), server = test::freePort(), gossip = test::freePort();
  };
  std::string configOf(std::size_t number) const;
  bool allVote() const;

  test::TempDir directory_;
  std::vector<Ports> ports_ = std::vector<Ports>(3);
  std::vector<test::Process> processes_;
  std::string version_;
};

}  // namespace clusterkit::bench
