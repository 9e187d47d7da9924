// The invariants of groups. They compare what the workers do with the grants of the log.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "cluster/replication/coordinator.hpp"
#include "simulation/invariants/verdict.hpp"
#include "support/simulated_loop.hpp"

namespace clusterkit::sim {

class Holders {
 public:
  Holders(const Scheduler& scheduler, Verdict& verdict) : scheduler_(scheduler), verdict_(verdict) {}

  // A process is identified by its run number. It holds a partition from began() until ended(), and never
  // beyond the expiry of its lease.
  void leased(std::uint64_t process, MonotonicTime end) { processes_[process].leaseEnd = end; }
  void began(std::uint64_t process, const std::string& partition, LogIndex epoch);
  void ended(std::uint64_t process, const std::string& partition);
  // From now on, the process serves the keys whose hash modulo `count` is a partition that it holds.
  void hashesWith(std::uint64_t process, std::uint32_t count);

  // Records a response with this version. It gives the process a lease, whether or not the process receives
  // it.
  void promised(std::uint64_t process, LogIndex version, MonotonicTime end);
  void left(std::uint64_t process) { processes_[process].hasLeft = true; }

  // Takes the events that any node has applied. Each event takes effect when the first node applies it.
  void applied(ClusterObserver::Events events);
  // Records the outcome of a write that is fenced by this grant.
  void wrote(const std::string& partition, LogIndex epoch, const Outcome& outcome);

  // Call this at the end. A grant or lease that ends too early is reported only now, because it often leads
  // to two holders, which is the more informative failure.
  void judge() const;

  std::size_t begun() const { return begun_; }
  std::size_t fenced() const { return fenced_; }  // Counts the writes that were refused.

 private:
  struct Process {
    // These are the lease's end as the process counts it, and the latest end that it was promised.
    MonotonicTime leaseEnd, promised;
    LogIndex expiry;          // The log has last ended its lease at this index.
    MonotonicTime expiredAt;  // That entry was applied at this time.
    bool hasLeft = false;
    std::uint32_t count = 0;
  };
  struct Partition {
    std::map<std::uint64_t, LogIndex> work;  // This maps a process to the epoch of its work.
    LogIndex newest;                         // This is the newest epoch with which work has begun.
    std::uint64_t newestBy = 0;              // This process has begun that work.
    // This maps an epoch to the index of its end, or to 0 while it lasts.
    std::map<LogIndex, LogIndex> grants;
    std::string worker;             // This worker got the last grant.
    LogIndex formerEpoch, splitAt;  // A split gave the grant with `formerEpoch` a second epoch.
  };

  bool hasLease(std::uint64_t process) const { return scheduler_.now() < processes_.at(process).leaseEnd; }
  void changed(const GroupChange::Grant& grant, LogIndex index, bool bySplit);
  void expectOneServerPerKey();
  void worksWithoutGrant(std::uint64_t process, const std::string& partition, LogIndex epoch);
  void expectOver(std::uint64_t process, MonotonicTime promised);

  const Scheduler& scheduler_;
  Verdict& verdict_;
  std::map<std::uint64_t, Process> processes_;
  std::map<std::string, Partition> partitions_;
  EventSeq lastEvent_;
  std::optional<Violation> tooEarly_;
  std::size_t begun_ = 0, fenced_ = 0;
};

}  // namespace clusterkit::sim
