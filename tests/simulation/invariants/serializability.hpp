// Checks that transactions are atomic and serializable, in an order that respects real time.
//
// Each transaction puts a marker under its own key. The markers in the final state show which transactions
// were applied and at which index, even those without a response. They are replayed in that order on a plain
// map, which shares no code with apply. Each response and the final state must match the map.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/model/state.hpp"
#include "cluster/values/transaction.hpp"
#include "simulation/invariants/verdict.hpp"

namespace clusterkit::sim {

inline constexpr std::string_view kTransactionKeys = "t/";  // All keys of transactions have this prefix.

struct Transaction {
  ChangeValues command;
  std::string marker;
  std::uint64_t invoked = 0, returned = 0;  // These are positions in the order of all requests and responses.
  std::optional<Outcome> answer = {};
  bool refused = false;  // Its client was told that it has not been applied, and will not be.
};

// Reports a violation to `verdict`. The state `last` must include every acknowledged transaction.
void judgeTransactions(const std::vector<Transaction>& transactions, const ClusterState& last,
                       Verdict& verdict);

}  // namespace clusterkit::sim
