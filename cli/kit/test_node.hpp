// The node that a sink under test may call.
#pragma once

#include <sys/types.h>

#include <string>

#include "cli/kit/rule_process.hpp"

namespace clusterkit::kit {

// TestNode runs the clusterkitd of this installation as a new cluster of one node on loopback. The node keeps
// its state in memory, and takes no configuration from the user's files or environment. It is a child of the
// kit's main process, so the rules neither count nor kill it, and it ends with that process in every case.
class TestNode {
 public:
  // Starts the node in the directory of `processes`, which must outlive it, and waits until it is ready.
  // Throws std::runtime_error if the node does not start, and Interrupted after a signal.
  explicit TestNode(RuleProcesses& processes);
  TestNode(const TestNode&) = delete;
  TestNode& operator=(const TestNode&) = delete;

  const std::string& address() const { return address_; }  // Returns the HTTP API's HOST:PORT.

 private:
  struct Child {
    ~Child();  // Kills the process, and waits for it.
    pid_t pid = 0;
  };

  Child child_;
  std::string address_;
};

}  // namespace clusterkit::kit
