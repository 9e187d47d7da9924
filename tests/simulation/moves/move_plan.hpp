// What a seed decides about a run with data hooks, before anything runs.
#pragma once

#include <array>
#include <string>

#include "simulation/plan.hpp"

namespace clusterkit::sim {

enum class MoveFault : std::uint8_t {
  None,
  KillProgram,     // The program is killed, and starts again.
  StopProgram,     // It signs off first.
  RenameProgram,   // It is stopped or killed, and starts again under another name.
  FreezeProgram,   // It is paused.
  MuteProgram,     // It cannot reach its own node.
  CutOffProgram,   // It reaches only its own node and its clients.
  RestartDaemon,   // The node announces its stop, and starts again beside the running program.
  CrashDaemon,     // The node is killed beside the running program.
  FreezeDaemon,    // The node is paused beside the running program.
  HangDisk,        // The node responds to probes, but applies no entry.
  RebootMachine,   // The node and the program are killed together.
  LoseMachine,     // The same, but the data is gone, and the operator removes the node.
  IsolateMachine,  // The node and the program reach only each other and their clients.
  IsolateDaemon,   // The node reaches no other node, while the program reaches everything.
  CutLeaderLink,   // The node and the leader cannot reach each other.
  SlowLinks,       // The messages of the node take up to 0.7 s.
  TransferLeader,  // The leader hands its office over.
  FailHooks,       // Every copy of the program fails.
  SlowHooks,       // One copy takes up to 90 s.
  RunTool,         // A second program with a hook that does nothing starts, and stops or is killed.
};
inline constexpr std::size_t kMoveFaults = static_cast<std::size_t>(MoveFault::RunTool) + 1;
std::string_view name(MoveFault fault);
using MoveCounts = std::array<std::size_t, kMoveFaults>;

struct MovePlan {
  MovePlan(std::uint64_t seed, Backend backend);
  std::string describe() const;

  Plan cluster;
  std::vector<MoveFault> faults;
  std::size_t rounds = 0;       // Each round has one change by the operator, and one fault.
  bool overlapsFaults = false;  // A phase with many faults at once and an outage follow the rounds.
  bool isDurable = true;        // Without this, a program loses its data whenever it ends.
  bool usesCallbacks = false;   // The programs have merge and drop callbacks in place of a hook.
  bool startsDaemonsFirst = false;
  bool usesOtherNodes = false;  // A program gets its map and its events elsewhere if its own node fails.
  Duration maxMapLag{};         // A program needs this long to apply some of its maps.
  Duration maxCopyTime{};
  std::uint32_t failedCopyPercent = 0;
};

}  // namespace clusterkit::sim
