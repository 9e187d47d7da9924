#include "cli/run/partition_commands.hpp"

#include <signal.h>
#include <sys/wait.h>

#include <algorithm>

#include "base/text.hpp"
#include "base/units.hpp"
#include "clients/cpp/client/groups/grant_lease.hpp"
#include "os/alarm.hpp"
#include "os/open_files.hpp"
#include "os/waits.hpp"

namespace clusterkit::cli {
namespace {

using namespace std::chrono_literals;

constexpr Duration kFirstRestartPause = 100ms, kMaxRestartPause = 30s;
constexpr Duration kMinSteadyRun = 10s;  // After a run this long, the restart pause begins again.
// Waiting for a service manager's own signal would use up too much of a shorter stop timeout.
constexpr Duration kMinStopTimeToWait = 1s;
constexpr int kStartsInARow = 8;  // After this many starts, signals and the lease are checked again.
constexpr std::uint64_t kOtherDescriptors = 64;

}  // namespace

void PartitionCommands::begin(const Grant& grant) {
  partitions_.emplace(grant.partition, Partition{grant});
  sayWithoutBlocking("gained " + inQuotes(grant.partition) + " with epoch " +
                     std::to_string(grant.epoch.value));
}

void PartitionCommands::end(const std::string& name, pid_t manager) {
  Partition& partition = partitions_.at(name);
  partition.stopEnd = bootNow() + plan_.stopTimeout;
  if (!partition.command) return;
  partition.command->signal(SIGTERM, 0, plan_.stopTimeout >= kMinStopTimeToWait ? manager : 0);
  partition.command->killAt(lastMoment(partition));
}

void PartitionCommands::signal(int number) const {
  for (const auto& [name, partition] : partitions_)
    if (partition.command) partition.command->signal(number);
}

// Returns when the command must be killed: at the end of its stop timeout, or shortly before another worker
// may get its partition.
MonotonicTime PartitionCommands::lastMoment(const Partition& partition) const {
  return std::min(partition.stopEnd, partition.grant.lease->endsAt() - plan_.ttl / 15);
}

// Small extensions are skipped, because renewals may follow each other closely and each order wakes a
// process.
void PartitionCommands::extend() {
  for (auto& [name, partition] : partitions_) {
    if (!partition.command) continue;
    const MonotonicTime last = lastMoment(partition);
    if (last == partition.stopEnd || last > partition.command->killsAt() + plan_.ttl / 20)
      partition.command->killAt(last);
  }
}

void PartitionCommands::checkProgress() {
  for (auto& [name, partition] : partitions_) {
    if (!partition.progress) continue;
    if (partition.progress->wasTouched()) partition.grant.progress();
    if (bootNow() >= partition.grant.lease->progressAt() + plan_.progressTimeout)
      partition.grant.fail("no progress for " + formatDuration(plan_.progressTimeout));
  }
}

void PartitionCommands::startDue(const std::vector<std::string>& variables) {
  const MonotonicTime now = bootNow();
  int left = kStartsInARow;
  for (auto& [name, partition] : partitions_) {
    if (partition.startsAt > now || !partition.waitsForStart() || left-- <= 0) continue;
    partition.startsAt = now;
    try {
      start(partition, variables);
    } catch (const std::runtime_error& error) {
      ended(partition, std::string("did not start: ") + error.what(), true);
    }
  }
}

MonotonicTime PartitionCommands::nextDue() const {
  MonotonicTime next =
      plan_.progressTimeout > Duration() ? bootNow() + plan_.progressTimeout / 4 : MonotonicTime::max();
  for (const auto& [name, partition] : partitions_)
    if (partition.waitsForStart()) next = std::min(next, partition.startsAt);
  return next;
}

void PartitionCommands::start(Partition& partition, std::vector<std::string> variables) {
  const Grant& grant = partition.grant;
  variables.insert(variables.end(), plan_.variables.begin(), plan_.variables.end());
  variables.push_back("CLUSTERKIT_PARTITION=" + grant.partition);
  variables.push_back("CLUSTERKIT_EPOCH=" + std::to_string(grant.epoch.value));
  variables.push_back("CLUSTERKIT_PARTITION_COUNT=" +
                      (grant.partitionCount != 0 ? std::to_string(grant.partitionCount) : std::string()));
  allowOpenFiles(2 * partitions_.size() + kOtherDescriptors);
  // A restart is not progress.
  if (plan_.progressTimeout > Duration() && !partition.progress) {
    partition.progress.emplace();
    grant.progress();
  }
  if (partition.progress) variables.push_back("CLUSTERKIT_PROGRESS_FILE=" + partition.progress->path());
  partition.command.emplace(parent_, plan_.command, std::move(variables), lastMoment(partition),
                            Supervision{.apart = true,
                                        .whenLate = "the command of " + inQuotes(grant.partition) +
                                                    " has not ended in time, and is killed"});
}

std::vector<std::string> PartitionCommands::takeEnded() {
  reap();
  std::vector<std::string> names;
  for (const auto& [name, partition] : partitions_)
    if (partition.ends() && !partition.command) names.push_back(name);
  for (const std::string& name : names) {
    const auto failure = partitions_.at(name).grant.lease->failure();
    sayWithoutBlocking("lost " + inQuotes(name) + (failure ? ", given back as failed: " + *failure : ""));
    partitions_.erase(name);
  }
  return names;
}

void PartitionCommands::reap() {
  int status = 0;
  bool hasOrphans = false;
  for (pid_t process = 0; (process = ::waitpid(-1, &status, WNOHANG)) > 0;) {
    for (auto& [name, partition] : partitions_) {
      if (!partition.command || partition.command->supervisor() != process) continue;
      hasOrphans |= WIFSIGNALED(status);
      ended(partition,
            WIFSIGNALED(status) ? "was killed with its process ck-supervisor"
                                : "has ended with exit code " + std::to_string(exitCodeOf(status)),
            status != 0);
    }
  }
  if (!hasOrphans) return;
  std::vector<pid_t> supervisors;
  for (const auto& [name, partition] : partitions_)
    if (partition.command) supervisors.push_back(partition.command->supervisor());
  parent_.killOrphans(std::move(supervisors));
}

void PartitionCommands::ended(Partition& partition, const std::string& how, bool failed) {
  partition.command.reset();
  if (!partition.waitsForStart()) return;
  const MonotonicTime now = bootNow();
  const bool steady = now >= partition.startsAt + kMinSteadyRun;
  partition.failedStarts = failed ? partition.failedStarts + 1 : 0;
  if (partition.failedStarts >= kMaxFailedStarts) return partition.grant.fail("the command " + how);
  partition.pause = doubledPause(steady ? Duration() : partition.pause, kFirstRestartPause, kMaxRestartPause);
  partition.startsAt = now + partition.pause;
  sayWithoutBlocking("the command of " + inQuotes(partition.grant.partition) + " " + how +
                     "; it starts again in " + formatDuration(partition.pause));
}

}  // namespace clusterkit::cli
