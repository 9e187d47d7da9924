// When the leader plans a group, and the command that follows: an assignment, the eviction of a worker that does not
// release or leave, or the end of the wait after a restore. Each group has at most one command under way.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/deadlines.hpp"
#include "cluster/model/command.hpp"
#include "cluster/model/state.hpp"
#include "groups/group_view.hpp"

namespace clusterkit {

class GroupPlanner {
 public:
  struct Decision {
    std::string group;
    CommandBody command;
    std::size_t movesByLoad = 0;
  };

  // Everything of earlier terms is applied.
  GroupPlanner(const ClusterState& state, MonotonicTime now);

  void onChange(const ClusterState& state, const GroupChange& change, MonotonicTime now);
  // Counts only while the worker holds the partition.
  void onLoad(const ClusterState& state, const WorkerRecord& worker, const std::string& partition,
              double load, MonotonicTime now);
  // A worker that has reported a release is not overdue, also while the log takes nothing.
  void onReport(const ReportWorker& report, MonotonicTime now);
  const LoadMeter* loadsOf(const std::string& group) const;  // null: there is no such group

  MonotonicTime nextWake() const { return wakes_.next(); }
  // Looks at one group whose time has come. done() follows each decision.
  std::optional<Decision> decide(const ClusterState& state, MonotonicTime now);
  void done(const std::string& group, bool applied, MonotonicTime now);

 private:
  struct Order {     // to release, or to end a leave
    LogIndex epoch;  // or the incarnation of the worker that leaves
    MonotonicTime since;
  };
  struct Memory {
    bool busy = false;
    MonotonicTime notBefore = {};
    MonotonicTime firstJoin = {}, joinsUntil = {};
    std::map<std::string, Order> orders;  // by partitionKey(), or by the id of the worker
    LoadMeter loads;
    LoadPace pace;
    MonotonicTime nextLook = {};  // at the loads
    bool relieving = false;       // the busiest worker was above the tolerance, and is not well below it yet
  };

  void wakeBy(const std::string& group, MonotonicTime when);
  std::optional<Decision> decide(const ClusterState& state, const Group& group, Memory& memory,
                                 MonotonicTime now);
  std::optional<ControlWorker> overdueWorker(const ClusterState& state, const Group& group, Memory& memory,
                                             MonotonicTime now);
  std::optional<AssignPartitions> share(GroupView& view, const Group& group, Memory& memory,
                                        MonotonicTime now);
  std::optional<Decision> lookAtLoads(GroupView& view, const Group& group, Memory& memory, MonotonicTime now);

  const MonotonicTime since_;  // this node leads
  std::map<std::string, Memory> memories_;
  Deadlines wakes_;
};

}  // namespace clusterkit
