// Runs each rule in a child process.
#pragma once

#include <signal.h>

#include <filesystem>
#include <string>

#include "cli/kit/harness/rule.hpp"
#include "os/owned_descriptor.hpp"

namespace clusterkit::kit {

struct Result {
  const Rule* rule;
  Verdict verdict;
  std::string output = {};  // For a failure, the last lines that the plugin has logged or printed.
  Duration took{0};
};

// This is thrown after SIGINT, SIGTERM, SIGHUP or SIGPIPE, once the child has been killed.
struct Interrupted {
  int signal;
};

// RuleProcesses forks a child for each rule, with a time limit and a temporary directory. The parent runs no
// code of the plugin, and must have only one thread. While this object exists, it blocks SIGCHLD and the
// signals of Interrupted.
class RuleProcesses {
 public:
  RuleProcesses();  // Throws std::system_error.
  ~RuleProcesses();
  RuleProcesses(const RuleProcesses&) = delete;
  RuleProcesses& operator=(const RuleProcesses&) = delete;

  // Runs the rule and waits for it, with a new child after each case that has ended one. A crash or a timeout
  // is a failed result. Throws Interrupted, or std::system_error if the child cannot be started.
  Result run(const Rule& rule, const Subject& subject, const Conditions& conditions);

  // Returns the temporary directory, which the destructor removes.
  const std::filesystem::path& directory() const { return directory_; }
  // Waits for at most this long. Throws Interrupted.
  void pause(Duration time);

 private:
  // Returns how the child has ended, in words that apply if it has not concluded.
  std::string runChild(const Rule& rule, const Subject& subject, const Conditions& conditions,
                       const std::filesystem::path& directory, VerdictBoard& board);

  std::filesystem::path directory_;
  sigset_t maskBefore_{};
  OwnedDescriptor signals_;
};

}  // namespace clusterkit::kit
