// The plan of a seed's gray run: a cluster with the product's default timing, and one lasting fault. It is
// drawn from a separate random stream, so it does not change the seed's ordinary run.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "simulation/plan.hpp"

namespace clusterkit::sim {

// The multiples of this number have a gray run after their ordinary one.
constexpr std::uint64_t kGraySeedInterval = 12;
constexpr bool hasGrayRun(std::uint64_t seed) { return seed % kGraySeedInterval == 0; }

enum class GrayFault : std::uint8_t {
  SlowDisk,          // Each sync of a victim takes `delay`.
  HangingDisk,       // No sync, write or read of a victim completes.
  AllDisksSlow,      // Each sync of every node takes about `delay`.
  SlowLinks,         // Messages from and to a victim take `delay`.
  AllLinksSlow,      // Every message takes `delay`.
  OneWayLinks,       // A victim cannot send, or cannot receive.
  PacketLoss,        // Every link loses packets, and TCP sends them again.
  LargeMessageLoss,  // A victim's links lose what does not fit into one packet.
  ConnectionResets,  // A victim's connection to the leader closes again and again.
  LeaderCrash,       // The leader's process is killed, and nothing else is wrong.
  FlappingNode,      // A victim's process is killed and restarted again and again.
  EngineCutOff,      // A victim cannot reach etcd.
};
constexpr std::size_t kGrayFaults = static_cast<std::size_t>(GrayFault::EngineCutOff) + 1;
using GrayCounts = std::array<std::size_t, kGrayFaults>;
std::string_view name(GrayFault fault);

struct GrayPlan {
  GrayPlan(std::uint64_t seed, Backend backend);

  // Returns one line for the report of a failure.
  std::string describe() const;

  Plan cluster;
  GrayFault fault;

  // The victims are the leader, this many other voters, or both. They are always a minority.
  bool hitsLeader = false;
  std::size_t followers = 0;

  Duration delay{};
  std::uint32_t lossPercent = 0;
  bool cutsIncoming = false;    // One-way links: the victim cannot receive. Otherwise it cannot send.
  bool onlyLeaderLink = false;  // One-way links: the victim's other links work.
  bool reportsDown = false;     // One-way links: the transport's pings fail, and it reports the peer as down.
  bool blocksLane = false;      // A lost large message blocks all later ones of its lane, as in TCP.
  bool diskIsFull = false;      // Hanging disk: it refuses writes instead. Only an operator's run sets this.
  // No client reads or writes at a victim, which must find out by itself that it is cut off.
  bool idleVictims = false;

  Duration duration{};
  // The leader is killed after `duration`, and the fault then lasts this much longer.
  std::optional<Duration> afterCrash;
  bool crashIsSilent = false;  // The machine dies, so no connection is closed.

 private:
  void drawCluster(Dice& dice);
  void drawVictims(Dice& dice);
  void drawSeverity(Dice& dice);
  void drawCrash(Dice& dice);
};

}  // namespace clusterkit::sim
