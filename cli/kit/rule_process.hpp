// Runs rules, each in a child process with a time limit and a folder of its own. The parent runs no code of the plugin,
// and has no thread.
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
  std::string output = {};  // the last lines that the plugin has logged or printed, for a failure
  Duration took{0};
};

// SIGINT, SIGTERM, SIGHUP or SIGPIPE came. The child is gone.
struct Interrupted {
  int signal;
};

class RuleProcesses {
 public:
  RuleProcesses();  // throws std::system_error
  ~RuleProcesses();
  RuleProcesses(const RuleProcesses&) = delete;
  RuleProcesses& operator=(const RuleProcesses&) = delete;

  Result run(const Rule& rule, const Subject& subject, const Conditions& conditions);  // throws Interrupted

 private:
  std::filesystem::path folder_;
  sigset_t maskBefore_{};
  OwnedDescriptor signals_;
};

}  // namespace clusterkit::kit
