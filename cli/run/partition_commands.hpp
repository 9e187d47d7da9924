// The commands that `clusterkit work` runs.
#pragma once

#include <clusterkit/worker.hpp>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/run/command_parent.hpp"
#include "cli/run/progress_file.hpp"
#include "cli/run/supervised_command.hpp"

namespace clusterkit::cli {

// PartitionCommands runs one command for each grant, and restarts it when it has exited. It fails the grant
// of a command that keeps failing or makes no progress. A command has exited when all its processes have.
// Times are those of CLOCK_BOOTTIME. Use it on one thread. The CommandParent must outlive it.
class PartitionCommands {
 public:
  struct Plan {
    std::vector<std::string> command;
    std::vector<std::string> variables;  // "NAME=VALUE", the same for all partitions.
    Duration ttl{};
    Duration stopTimeout{};      // The time from SIGTERM to SIGKILL, as long as the lease lasts.
    Duration progressTimeout{};  // 0 means none.
  };

  PartitionCommands(const CommandParent& parent, Plan plan) : parent_(parent), plan_(std::move(plan)) {}

  // Adds a partition, whose command startDue() will start.
  void begin(const Grant& grant);
  // Sends SIGTERM to the partition's command, and does not restart it. begin() must have added the partition.
  // `manager` is CommandParent::Signal::manager of the signal that has made the worker leave, or 0.
  void end(const std::string& partition, pid_t manager);
  // Fails the grants whose commands have not touched their progress files in time.
  void checkProgress();
  // Sends the signal to all running commands.
  void signal(int number) const;

  // Reaps exited commands. Removes and returns the partitions that end() was called for and that have no
  // process left.
  std::vector<std::string> takeEnded();
  // Passes renewed leases on to the supervisors.
  void extend();
  // Starts a few of the commands that are due, with these `variables` in addition.
  void startDue(const std::vector<std::string>& variables);
  // Returns when the next start or check of progress is due, or MonotonicTime::max() if none is.
  MonotonicTime nextDue() const;

 private:
  struct Partition {
    Grant grant;
    std::optional<SupervisedCommand> command = {};
    MonotonicTime startsAt = {};  // The time of the next start, or of the last one while the command runs.
    Duration pause = {};          // The pause before that start.
    // The end of the stop timeout, once end() was called.
    MonotonicTime stopEnd = MonotonicTime::max();
    int failedStarts = 0;
    std::optional<ProgressFile> progress = {};

    bool ends() const { return stopEnd != MonotonicTime::max(); }
    bool waitsForStart() const { return !command && !ends() && grant.held(); }
  };

  MonotonicTime lastMoment(const Partition& partition) const;
  void start(Partition& partition, std::vector<std::string> variables);
  void reap();
  void ended(Partition& partition, const std::string& how, bool failed);

  const CommandParent& parent_;
  const Plan plan_;
  std::map<std::string, Partition> partitions_;
};

}  // namespace clusterkit::cli
