// What a consensus plugin reports about its external engine (see clusterkit/consensus_engine.h). These are
// plain values. [any]
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "clusterkit/types.hpp"

struct ck_engine_status;

namespace clusterkit {

// The values are those of CK_PROBLEM_*.
enum class EngineProblem : std::uint8_t {
  None,
  Other,
  Unreachable,
  NoQuorum,
  Denied,
  Full,
  NearlyFull,
  Deleted,
  Rewound,
  Foreign,
  Superseded,
  Duplicate,
};
// Returns the name for logs and the API, such as "nearly_full".
std::string_view wordOf(EngineProblem problem);

struct EngineStatus {
  std::string name;  // The engine's name, such as "etcd", is never empty.
  // If this is true, the engine has the quorum, and no node of the cluster votes.
  bool quorumOutside = true;
  std::uint32_t copies = 0;  // This many disks hold a write when it is acknowledged. 0 means unknown.
  // This is the largest command in bytes. 0 means that the engine sets no limit.
  std::uint64_t maxCommand = 0;
  // Another member can be elected this long after a leader has died. It is at most one hour.
  Duration failover{};
  std::uint64_t usedBytes = 0, quotaBytes = 0;  // These describe the engine's storage. 0 means unknown.
  // These members hold a lease in the engine. The list is sorted, and unset if it is unknown.
  std::optional<std::vector<MemberId>> holders = {};
  EngineProblem problem = EngineProblem::None;
  bool warning = false;  // If this is true, writes continue despite the problem.
  // This line describes the problem and its remedy. It is empty if there is no problem.
  std::string text = {};

  bool stopsWrites() const { return problem != EngineProblem::None && !warning; }
  // Returns true if writes fail until an operator acts, so that a request need not wait.
  bool needsOperator() const {
    return stopsWrites() && problem != EngineProblem::Other && problem != EngineProblem::Unreachable &&
           problem != EngineProblem::NoQuorum;
  }
};
// A null pointer means that the consensus has no external engine.
using SharedEngineStatus = std::shared_ptr<const EngineStatus>;

// Converts the plugin's struct, and uses `fallbackName` if the plugin left the name empty. An unknown problem
// becomes EngineProblem::Other. A list of holders that did not fit into its buffer counts as unknown.
EngineStatus engineStatusOf(const ck_engine_status& raw, std::string_view fallbackName);

}  // namespace clusterkit
