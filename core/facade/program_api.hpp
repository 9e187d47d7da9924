// The interface through which programs tell their node how far their own hooks have come.
#pragma once

#include <string>
#include <vector>

#include "base/hook_reports.hpp"
#include "facade/answer.hpp"

namespace clusterkit::facade {

// ProgramApi is called on the threads of the HTTP server. It calls each callback exactly once, on any thread.
// It needs no leader, and works before the node has joined a cluster.
class ProgramApi {
 public:
  virtual ~ProgramApi() = default;
  // The result is false if the report is from a new run, and the node has kMaxPrograms runs already.
  virtual void reportProgram(ProgramReport report, Callback<bool> done) = 0;
  // The result is true if this was the program's last run. A run that is not known is no failure.
  virtual void endProgram(std::string name, std::string run, Callback<bool> done) = 0;
  virtual void listPrograms(Callback<std::vector<ProgramStatus>> done) = 0;
};

}  // namespace clusterkit::facade
