// Several operations on keys, made as a whole or not at all. Pure.
//
// The log tells only whether a command was applied. So a transaction is rehearsed on a copy of the state, which gives
// its results, and its command applies only if everything that the rehearsal has read is unchanged.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit::consul {

struct Operation {
  // Entry: without the value.
  enum class Gives : std::uint8_t { Nothing, Entry, Value, ValueOrEmpty, Tree };
  ConsulChange change;
  Gives gives = Gives::Nothing;
};
// Throws RequestError.
std::vector<Operation> parseOperations(const std::string& body);
bool onlyReads(const std::vector<Operation>& operations);

struct TransactionPlan {
  struct Result {
    std::string key;
    ConsulValue value;
    std::string holder;
    bool asWritten = false;  // the transaction writes the key, and leaves it so
  };
  std::vector<Result> results;
  ChangeConsulValues command;
  std::vector<std::size_t> operationOf;  // of each change in the command
  bool writes = false, locks = false;
};
struct RolledBack {
  std::size_t operation = 0;
  std::string reason;
};
// Throws RequestError when trees or results are too large.
std::variant<TransactionPlan, RolledBack> planTransaction(const std::vector<Operation>& operations,
                                                          const ClusterState& state);

// `appliedAt`: the index of the command. `state`: from then or later.
std::string resultsJson(const TransactionPlan& plan, LogIndex appliedAt, const ClusterState& state);
// In Consul's words, why apply has refused a change; `state` is what the change has found.
std::string reasonOf(const ConsulChange& change, const Outcome& refusal, const ClusterState& state);
std::string errorsJson(const RolledBack& failure);

}  // namespace clusterkit::consul
