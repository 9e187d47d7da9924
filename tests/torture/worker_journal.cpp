#include "torture/worker_journal.hpp"

#include <algorithm>
#include <sstream>

namespace clusterkit::test {

void WorkerJournal::add(const std::string& line) {
  std::istringstream words(line);
  std::string kind, partition;
  Hold hold;
  std::int64_t until = 0;
  std::uint64_t version = 0;
  words >> kind >> partition >> hold.epoch;
  if (kind == "held" && words >> hold.run >> hold.from >> until) {
    std::int64_t& known = partitions_[partition].holds[hold];
    known = std::max(known, until);
  } else if (kind == "checkpoint" && words >> version) {
    if (partitions_[partition].checkpoints.emplace(version, hold.epoch).first->second != hold.epoch)
      strange_.push_back("another epoch has written this version: " + line);
  } else if (kind == "fenced" && words) {
    ++fenced_;
  } else {
    strange_.push_back(line);
  }
}

std::vector<std::string> WorkerJournal::wrong() const {
  std::vector<std::string> wrong = strange_;
  for (const auto& [name, partition] : partitions_) judge(name, partition, wrong);
  return wrong;
}

// A run whose lease was renewed late begins again with the same epoch.
void WorkerJournal::judge(const std::string& name, const Partition& partition,
                          std::vector<std::string>& wrong) {
  const auto described = [](const Hold& hold) {
    return "run " + hold.run + " with epoch " + std::to_string(hold.epoch);
  };
  const Hold* last = nullptr;
  std::int64_t lastUntil = 0;
  for (const auto& [hold, until] : partition.holds) {
    if (last != nullptr && hold.from < lastUntil)
      wrong.push_back(name + " has two holders at " + std::to_string(hold.from) + ": " + described(*last) +
                      " and " + described(hold));
    if (last != nullptr && (hold.epoch < last->epoch || (hold.epoch == last->epoch && hold.run != last->run)))
      wrong.push_back("the epoch of " + name + " does not rise: " + described(hold) + " follows " +
                      described(*last));
    last = &hold;
    lastUntil = until;
  }
  std::uint64_t highest = 0;
  for (const auto& [version, epoch] : partition.checkpoints) {
    if (epoch < highest)
      wrong.push_back("the checkpoint of " + name + " goes back from epoch " + std::to_string(highest) +
                      " to " + std::to_string(epoch) + " at version " + std::to_string(version));
    highest = std::max(highest, epoch);
  }
}

std::size_t WorkerJournal::heldAfter(std::int64_t time) const {
  return static_cast<std::size_t>(std::ranges::count_if(partitions_, [time](const auto& one) {
    return !one.second.holds.empty() && one.second.holds.rbegin()->second > time;
  }));
}

std::size_t WorkerJournal::checkpoints() const {
  std::size_t count = 0;
  for (const auto& [name, partition] : partitions_) count += partition.checkpoints.size();
  return count;
}

std::string WorkerJournal::figures() const {
  std::size_t holds = 0;
  for (const auto& [name, partition] : partitions_) holds += partition.holds.size();
  return "work began " + std::to_string(holds) + " times; " + std::to_string(checkpoints()) +
         " checkpoints, " + std::to_string(fenced_) + " more were fenced off";
}

}  // namespace clusterkit::test
