// Did transactions happen whole or not at all, one after the other, and in an order that respects real time?
//
// Each transaction puts a marker under a key of its own. The markers in the last state say which transactions happened, and
// at which index, also of those that were never answered. They are run in that order on a plain map, which shares no code
// with apply. Each answer and the last state must be what the map says.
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
