// The leader's planner and leases on real states, with scripted workers and a simulated clock.
#pragma once

#include <functional>
#include <memory>

#include "cluster/apply/groups/worker_report.hpp"
#include "groups/group_fixture.hpp"
#include "groups/group_planner.hpp"
#include "groups/worker_leases.hpp"

namespace clusterkit {

class FleetFixture : public GroupFixture {
 protected:
  static constexpr Duration kTick = std::chrono::milliseconds(250);
  struct Process {
    ReportWorker identity;
    bool deaf = false;
    std::uint64_t version = 0;
    Names running = {};
    bool neverReleases = false;  // Its work stops only when it is evicted.
  };

  void SetUp() override { reset(); }
  void reset() {
    found(kNewestLevel);
    processes_.clear();
    elect();
  }
  void elect() {
    planner_ = std::make_unique<GroupPlanner>(state(), time_);
    leases_ = std::make_unique<WorkerLeases>(state(), time_);
  }
  void begin(std::uint32_t partitions, const Names& ids, std::uint32_t limit = 0) {
    apply(SetGroup{"mail", partitions});
    for (const std::string& id : ids) start(id, limit);
    pass(2s);
    grants_.clear();
  }
  Process& start(const std::string& id, std::uint32_t limit = 0) {
    Process& process = processes_[id] = {report(id, std::to_string(++runs_))};
    process.identity.maxPartitions = limit;
    return process;
  }
  void leave(const std::string& id) {
    apply(EndWorker{"mail", id, worker(id).run});
    processes_.erase(id);
  }

  void apply(CommandBody body) {
    must(std::move(body));
    for (const GroupChange& change : eventsOf<GroupChange>()) {
      leases_->onChange(state(), change, time_);
      planner_->onChange(state(), change, time_);
      for (const GroupChange::Grant& one : change.grants)
        if (one.state == GrantState::Held) ++grants_[one.partition];
    }
  }

  // Runs the workers and the leader for `time`. Returns the mean number of running partitions.
  double pass(Duration time) {
    std::size_t sum = 0;
    for (const MonotonicTime end = time_ + time; time_ < end; time_ += kTick) {
      for (auto& [id, process] : processes_) renew(process);
      for (const EndWorker& one : leases_->takeExpired(state(), time_, 99))
        apply(planner_->onExpiry(state(), one, time_));
      while (planner_->nextWake() <= time_)
        if (auto decision = planner_->decide(state(), time_)) {
          apply(decision->command);
          planner_->done(decision->group, true, time_);
        }
      for (const auto& [id, process] : processes_) sum += process.running.size();
    }
    return static_cast<double>(sum) / static_cast<double>(time / kTick);
  }
  std::size_t runningOn(const std::string& id) const { return processes_.at(id).running.size(); }

  std::function<bool(const GroupPartition&)> fails_;
  std::string fatal_;  // This partition kills its process, which is restarted.
  std::map<std::string, Process> processes_;
  std::map<std::string, int> grants_;  // This counts the grants of each partition.
  MonotonicTime time_{std::chrono::hours(1)};
  std::unique_ptr<GroupPlanner> planner_;

 private:
  void renew(Process& process) {
    ReportWorker request = process.identity;
    process.running.clear();
    if (whyNotReport(state(), request)) return;
    if (const WorkerRecord* record = findRun(state(), request)) {
      if (!process.deaf) {
        process.version = record->version.value;
        state().forEachPartitionOf(*record, [&](const GroupPartition& one) {
          if (one.state == GrantState::Releasing && process.neverReleases) return;
          if (one.state == GrantState::Releasing)
            request.released.push_back({one.name, one.epoch});
          else if (fails_ && fails_(one))
            request.failed.push_back({one.name, one.epoch, "disk full"});
          else
            process.running.push_back(one.name);
        });
      }
      EXPECT_TRUE(request.maxPartitions == 0 ||
                  process.running.size() + request.released.size() <= request.maxPartitions);
      leases_->renew(*record, time_);
      planner_->onRenewal(*record, process.version, time_);
    }
    if (isNews(state(), request)) apply(forTheLog(state(), request));
    if (std::ranges::count(process.running, fatal_) > 0) start(request.worker);
  }

  std::unique_ptr<WorkerLeases> leases_;
  int runs_ = 0;
};

}  // namespace clusterkit
