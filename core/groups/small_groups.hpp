// Spreads the partitions of small groups over the worker ids that the groups share.
#pragma once

#include <map>
#include <string>

#include "groups/group_view.hpp"

namespace clusterkit {

// SmallGroups counts the partitions of small groups for each worker id. The counts come from plans, and not
// from the state, so that groups which are planned together see each other's choices.
//
// It is pure, and not thread-safe.
class SmallGroups {
 public:
  // Tells the group's problem what its workers have in other small groups. Does nothing for a large group.
  void inform(const Group& group, GroupView& view);
  // Counts the solved problem. It must follow inform().
  void record(const Group& group, const GroupView& view);
  void forget(const std::string& group);

 private:
  using CountsById = std::map<std::string, std::size_t>;

  std::map<std::string, CountsById> byGroup_;
  CountsById totals_;
};

}  // namespace clusterkit
