// A cluster with the group "mail" of four partitions.
#pragma once

#include <gmock/gmock.h>

#include "cli/command_fixture.hpp"

namespace clusterkit::test {

class GroupCommandTest : public CommandTest {
 protected:
  GroupCommandTest() {
    cluster_.upgrade();
    cluster_.apply(SetGroup{"mail", 4U});
  }

  void join(const std::string& worker) { cluster_.apply(ReportWorker{"mail", worker, "1"}); }
  void leave(const std::string& worker) { cluster_.apply(EndWorker{"mail", worker, "1"}); }
  // Grants the partitions to the worker, and returns the epoch of the grants.
  std::string give(const std::string& worker, const std::vector<int>& partitions) {
    AssignPartitions plan{"mail"};
    for (const int one : partitions) plan.assignments.push_back({"partition-" + std::to_string(one), worker});
    return std::to_string(cluster_.apply(plan).index.value);
  }
};

}  // namespace clusterkit::test
