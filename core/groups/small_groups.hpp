// Spreads the partitions of small groups over the worker ids that the groups share.
#pragma once

#include <map>
#include <string>

#include "groups/group_view.hpp"

namespace clusterkit {

// A group is small if it has at most 8 partitions, or no more partitions than workers. SmallGroups counts the
// partitions of such groups for each worker id. The counts come from plans, and not from the state, so that
// groups which are planned together see each other's choices.
//
// It is pure, and not thread-safe.
class SmallGroups {
 public:
  // Sets `elsewhere` and `lot` of the workers in the view's ShareProblem, from what they have in other small
  // groups. Does not change the view of a large group.
  void inform(const Group& group, GroupView& view);
  // Adds the group's partitions to the counts. Call it after inform(), once the view's problem is solved.
  void record(const Group& group, const GroupView& view);
  void forget(const std::string& group);

 private:
  using CountsById = std::map<std::string, std::size_t>;

  std::map<std::string, CountsById> byGroup_;
  CountsById totals_;
};

}  // namespace clusterkit
