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
  virtual void reportProgram(ProgramReport report, Callback<ProgramGrant> done) = 0;
  // The result is true if this was the program's last run. A run that is not known is no failure. The
  // callback waits for up to a second until other owners have taken over the primaries.
  virtual void endProgram(std::string name, std::string run, Callback<bool> done) = 0;
  virtual void listPrograms(Callback<std::vector<ProgramStatus>> done) = 0;
};

}  // namespace clusterkit::facade
