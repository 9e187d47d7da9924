// Checks that the logs of a cluster follow each other, and that each ends with its seal.
#pragma once

#include <map>
#include <span>

#include "host/ports/consensus_port.hpp"
#include "simulation/invariants/verdict.hpp"

namespace clusterkit::sim {

class SealInvariants {
 public:
  // `entries` of `log` have taken effect at `member`, which has found a seal among them if `sealed` is set.
  void applied(MemberId member, std::uint64_t log, std::span<const Committed> entries, bool sealed,
               Verdict& verdict);

 private:
  std::map<std::uint64_t, LogIndex> seals_, ends_;
};

}  // namespace clusterkit::sim
