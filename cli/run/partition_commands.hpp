// The commands of `clusterkit work`: one for each grant, started again when it has ended. A command has ended when all its
// processes have. Times are those of CLOCK_BOOTTIME. One thread.
#pragma once

#include <clusterkit/worker.hpp>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/run/command_parent.hpp"
#include "cli/run/supervised_command.hpp"

namespace clusterkit::cli {

class PartitionCommands {
 public:
  struct Plan {
    std::vector<std::string> command;
    std::vector<std::string> variables;  // "NAME=VALUE", the same for all partitions
    Duration ttl{};
    Duration stopTimeout{};  // from SIGTERM to SIGKILL, while the lease lasts
  };

  PartitionCommands(const CommandParent& parent, Plan plan) : parent_(parent), plan_(std::move(plan)) {}

  void begin(const Grant& grant);
  void end(const std::string& partition);
  void signal(int number) const;

  // The partitions that were told to end, and have no process any more.
  std::vector<std::string> takeEnded();
  // Tells the supervisors of renewed leases.
  void extend();
  // Starts a few of the commands whose time has come, with `node` as their address. Throws CommandFailed.
  void startDue(const std::string& node);
  MonotonicTime nextStart() const;

 private:
  struct Partition {
    Grant grant;
    std::optional<SupervisedCommand> command = {};
    MonotonicTime startsAt = {};  // or has started
    Duration pause = {};          // before that start
    MonotonicTime stopEnd = MonotonicTime::max();

    bool ends() const { return stopEnd != MonotonicTime::max(); }
    bool waitsForStart() const { return !command && !ends() && grant.held(); }
  };

  MonotonicTime lastMoment(const Partition& partition) const;
  void start(Partition& partition, const std::string& node);
  void reap();
  void ended(Partition& partition, int waitStatus);

  const CommandParent& parent_;
  const Plan plan_;
  std::map<std::string, Partition> partitions_;
};

}  // namespace clusterkit::cli
