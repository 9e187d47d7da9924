// Tells the driver about a new role, term, leader or configuration, once for each change. It lives as long
// as the node, is for one thread at a time, and does not fail.
#pragma once

#include "configuration_history.hpp"
#include "ready.hpp"

namespace clusterkit::raft {

class ChangeReporter {
 public:
  // Call this at the end of a step, so that the states within the step are not reported.
  void report(const RoleChange& role, const ConfigurationHistory& configurations, Ready& ready) {
    if (role != role_) {
      role_ = role;
      ready.roleChange = role;
    }
    if (configurations.latestPtr() != members_) {
      members_ = configurations.latestPtr();
      ready.membersChange = MembersChange{members_, configurations.latestIndex()};
    }
  }

 private:
  RoleChange role_;
  ConfigurationPtr members_;
};

}  // namespace clusterkit::raft
