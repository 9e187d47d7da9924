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

inline constexpr std::string_view kTransactionKeys = "t/";  // all keys of transactions begin so

struct Transaction {
  ChangeValues command;
  std::string marker;
  std::uint64_t invoked = 0, returned = 0;  // in the order of all invocations and answers
  std::optional<Outcome> answer = {};
  bool refused = false;  // its client was told that it has not happened, and will not
};

// `last` has all that was answered.
void judgeTransactions(const std::vector<Transaction>& transactions, const ClusterState& last,
                       Verdict& verdict);

}  // namespace clusterkit::sim
