#include "simulation/workloads/backlogs.hpp"

#include <algorithm>
#include <system_error>

namespace clusterkit::sim {
namespace {

constexpr std::uint64_t kBacklogSpace = std::uint64_t{1} << 32;

class SimBacklogDisk final : public BacklogDisk {
 public:
  SimBacklogDisk(Disk& disk, Power& power, const std::string& sink)
      : faults_(disk.faults), power_(power), backlog_(disk.backlogs[sink]) {}

  std::map<std::string, std::uint64_t> list() override {
    std::map<std::string, std::uint64_t> sizes;
    for (const auto& [file, bytes] : backlog_.files) sizes[file] = bytes.size();
    return sizes;
  }
  std::string read(const std::string& file) override { return backlog_.files.at(file); }
  void write(const std::string& file, std::string_view bytes) override {
    if (faults_.full) throw std::system_error(ENOSPC, std::generic_category());
    spendPower();
    backlog_.files[file + ".new"] = bytes.substr(0, bytes.size() / 2);
    spendPower();
    backlog_.files.erase(file + ".new");
    backlog_.files[file] = bytes;
    backlog_.everWritten.push_back(file);
  }
  void remove(const std::string& file) override {
    spendPower();
    backlog_.files.erase(file);
  }
  std::filesystem::space_info space() override {
    return {kBacklogSpace, 0, faults_.full ? 0 : kBacklogSpace};
  }

 private:
  void spendPower() {
    if (!power_.spend()) throw std::system_error(EIO, std::generic_category());
  }

  const DiskFaults& faults_;
  Power& power_;
  Disk::Backlog& backlog_;
};

}  // namespace

SimBacklogs::SimBacklogs(const SinkParts& parts, const Plan& plan, Disk& disk, Log& log,
                         Coordinator& coordinator)
    : parts_(parts), plan_(plan), disk_(disk), log_(log) {
  if (plan.keepsBacklogs) coordinator.addObserver(*this);
}

std::shared_ptr<SinkBacklog> SimBacklogs::make(const std::string& sink) {
  if (!plan_.keepsBacklogs) return nullptr;
  return std::make_shared<SinkBacklog>(SinkBacklog::Parts{parts_.loop, *this, log_, metrics_}, sink,
                                       std::make_unique<SimBacklogDisk>(disk_, parts_.power, sink),
                                       kBacklogSpace);
}

bool SimBacklogs::tryRun(Task work) {
  work_.push_back(std::move(work));
  const Duration sync = parts_.dice.between(disk_.faults.syncMin, disk_.faults.syncMax);
  parts_.loop.timerAt(std::max(parts_.loop.now(), disk_.faults.hangsUntil) + sync, [this] { runNext(); });
  return true;
}

void SimBacklogs::runNext() {
  work_.front()();
  work_.pop_front();
}

void SimBacklogs::onState(const ClusterState& state, Events events) {
  for (const SinkPlan& sink : plan_.sinks) {
    if (sink.rules.scope == SinkScope::Leader && state.sinkCursors.find(sink.rules.name) == nullptr) continue;
    for (const auto& event : events) applied_[sink.rules.name].insert(event->seq);
  }
}

bool SimBacklogs::mustHaveKept(const std::string& sink, const Gap& gap) {
  if (plan_.ordersSinks) return false;  // A replay may ask for events that were delivered and removed.
  const auto overlaps = [&gap](const std::string& file) {
    const auto range = parseChunkName(file);
    return range && range->after < gap.to && range->upTo >= gap.from;
  };
  const std::set<EventSeq>& applied = applied_[sink];
  return applied.lower_bound(gap.from) != applied.upper_bound(gap.to) ||
         std::ranges::any_of(disk_.backlogs[sink].everWritten, overlaps);
}

}  // namespace clusterkit::sim
