// Runs three ZooKeeper servers on the loopback for as long as the object lives. It is for one thread.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "support/process.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::bench {

class ZooKeeperServers {
 public:
  // Starts the servers with `java` from the PATH, and waits until all three serve. Throws std::runtime_error
  // with the end of a log.
  explicit ZooKeeperServers(const std::string& classPath);

  std::string version() const;
  std::vector<std::uint16_t> ports() const;  // Returns the client ports, the leader's first.
  std::vector<pid_t> pids() const;

 private:
  struct Ports {
    std::uint16_t client = test::freePort(), peer = test::freePort(), election = test::freePort();
  };
  std::string configOf(std::size_t number) const;
  bool allServe() const;

  test::TempDir directory_;
  std::vector<Ports> ports_ = std::vector<Ports>(3);
  std::vector<test::Process> processes_;
};

}  // namespace clusterkit::bench
