// What a consensus on an outside engine says of it (clusterkit/consensus_engine.h). [any]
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
std::string_view wordOf(EngineProblem problem);  // "nearly_full"

struct EngineStatus {
  std::string name;  // "etcd"
  bool quorumOutside = true;
  std::uint32_t copies = 0;      // disks that have a write when it is answered; 0: unknown
  std::uint64_t maxCommand = 0;  // bytes; 0: no limit of its own
  Duration failover{};
  std::uint64_t usedBytes = 0, quotaBytes = 0;        // 0: unknown
  std::optional<std::vector<MemberId>> holders = {};  // of leases, sorted; nothing: unknown
  EngineProblem problem = EngineProblem::None;
  bool warning = false;   // writes go on in spite of the problem
  std::string text = {};  // one line with the remedy; empty without a problem

  bool stopsWrites() const { return problem != EngineProblem::None && !warning; }
  // Writes stop until an operator acts, so a request need not wait.
  bool needsOperator() const {
    return stopsWrites() && problem != EngineProblem::Other && problem != EngineProblem::Unreachable &&
           problem != EngineProblem::NoQuorum;
  }
};
// Null: the consensus has no engine.
using SharedEngineStatus = std::shared_ptr<const EngineStatus>;

// `fallbackName` stands for a name that the plugin has left empty.
EngineStatus engineStatusOf(const ck_engine_status& raw, std::string_view fallbackName);

}  // namespace clusterkit
