#include "torture/gray_nemesis.hpp"

#include <fstream>
#include <stdexcept>
#include <utility>

namespace clusterkit::test {
namespace {

constexpr std::int64_t kSecondsOfYear = 365 * 24 * 3600;

std::string nodeName(std::size_t number) { return "node-" + std::to_string(number); }

}  // namespace

GrayNemesis::GrayNemesis(TestCluster& cluster, OwnNetwork& network, std::size_t count, std::uint64_t seed)
    : cluster_(cluster), network_(network), count_(count), dice_(seed), links_(network), disks_(count) {
  std::ofstream(directory_.path() / "clock").flush();
  shiftClocks(0);
  for (std::size_t number = 1; number <= count_; ++number) {
    TestNode& node = cluster_.node(number);
    auto environment = disks_[number - 1].environment(node.dataDir());
    environment["LD_PRELOAD"] += ":" CLUSTERKIT_WRONG_CLOCK;
    environment["WRONG_CLOCK_FILE"] = (directory_.path() / "clock").string();
    node.setEnvironment(std::move(environment));
  }
}

GrayNemesis::Fault GrayNemesis::strike() {
  const std::size_t node = pickNode();
  switch (nextKind()) {
    case Kind::SlowDisk: return slowDisks({node}, pickBetween(300, 2000));
    case Kind::AllDisksSlow: return slowDisks({}, pickBetween(100, 400));
    case Kind::HangingSyncs: return hang(node, "sync");
    case Kind::HangingWrites: return hang(node, "write");
    case Kind::HangingReads: return hang(node, "read");
    case Kind::HangingDisk: return hang(node, "all");
    case Kind::OneWayLink: return cutOneLink(node);
    case Kind::OneWayNode: return cutOneDirection(node);
    case Kind::SlowLinks: {
      const std::uint64_t rate = pickBetween(100, 1000);
      links_.throttle(node, rate);
      return {"the links of " + nodeName(node) + " carry " + std::to_string(rate) + " kbit/s", {node}};
    }
    case Kind::Loss: {
      const std::uint64_t percent = pickBetween(10, 50);
      links_.lose(node, percent);
      return {"the links of " + nodeName(node) + " lose " + std::to_string(percent) + " % of the packets",
              {node}};
    }
    case Kind::LossEverywhere: links_.loseEverywhere(5); return {"all links lose 5 % of the packets", {}};
    case Kind::LossOfLargePackets:
      links_.loseLargePackets(node);
      return {"the links of " + nodeName(node) + " lose large packets", {node}};
    case Kind::ClocksAhead: shiftClocks(kSecondsOfYear); return {"all clocks are a year ahead", {}};
  }
  throw std::logic_error("unknown kind of fault");
}

void GrayNemesis::heal() {
  for (FaultyDisk& disk : disks_) disk.heal();
  links_.repair();
  network_.mend();
  shiftClocks(0);
}

GrayNemesis::Kind GrayNemesis::nextKind() {
  if (remaining_.empty())
    for (int kind = 0; kind <= static_cast<int>(Kind::ClocksAhead); ++kind)
      remaining_.push_back(static_cast<Kind>(kind));
  std::swap(remaining_.back(), remaining_[dice_.below(remaining_.size())]);
  const Kind kind = remaining_.back();
  remaining_.pop_back();
  return kind;
}

// Faults of the leader matter most.
std::size_t GrayNemesis::pickNode() {
  const std::size_t random = pickBetween(1, count_);
  if (dice_.oneIn(2)) return random;
  const std::string leader = cluster_.leader().id();
  for (std::size_t number = 1; number <= count_; ++number)
    if (nodeName(number) == leader) return number;
  return random;
}

// Without an affected node all disks are equally slow, and every node must serve.
GrayNemesis::Fault GrayNemesis::slowDisks(std::set<std::size_t> affected, std::uint64_t milliseconds) {
  for (std::size_t number = 1; number <= count_; ++number)
    if (affected.empty() || affected.contains(number))
      disks_[number - 1].slowSyncs(std::chrono::milliseconds(milliseconds));
  const std::string whose = affected.empty() ? "all nodes" : nodeName(*affected.begin());
  return {"the syncs of " + whose + " take " + std::to_string(milliseconds) + " ms", std::move(affected)};
}

GrayNemesis::Fault GrayNemesis::hang(std::size_t node, const std::string& calls) {
  disks_[node - 1].hang(calls);
  return {calls + " calls to the disk of " + nodeName(node) + " hang", {node}};
}

// Either end may be left out of the majority that serves.
GrayNemesis::Fault GrayNemesis::cutOneLink(std::size_t node) {
  std::size_t from = node, to = (node - 1 + pickBetween(1, count_ - 1)) % count_ + 1;
  if (dice_.oneIn(2)) std::swap(from, to);
  network_.cut(from, to);
  return {"no packet gets from " + nodeName(from) + " to " + nodeName(to), {from, to}};
}

GrayNemesis::Fault GrayNemesis::cutOneDirection(std::size_t node) {
  const bool outgoing = dice_.oneIn(2);
  for (std::size_t other = 1; other <= network_.size(); ++other)
    if (other != node) outgoing ? network_.cut(node, other) : network_.cut(other, node);
  return {(outgoing ? "no packet leaves " : "no packet reaches ") + nodeName(node), {node}};
}

// The nodes have mapped the file, so it is overwritten in place and never truncated.
void GrayNemesis::shiftClocks(std::int64_t seconds) {
  std::fstream file(directory_.path() / "clock", std::ios::in | std::ios::out | std::ios::binary);
  if (!file.write(reinterpret_cast<const char*>(&seconds), sizeof seconds).flush())
    throw std::runtime_error("cannot write the offset of the clocks");
}

}  // namespace clusterkit::test
