// Atomic transactions on keys. The functions are pure.
//
// The log tells only whether a command was applied. So a transaction first runs on a copy of the state, which
// yields its results. Its command then applies only if everything that this run has read is unchanged.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit::consul {

struct Operation {
  // What the operation adds to the results. Entry is the key's metadata without the value.
  enum class Gives : std::uint8_t { Nothing, Entry, Value, ValueOrEmpty, Tree };
  ConsulChange change;
  Gives gives = Gives::Nothing;
};
// Parses the body of PUT /v1/txn. Throws RequestError if it is invalid or too large.
std::vector<Operation> parseOperations(const std::string& body);
bool onlyReads(const std::vector<Operation>& operations);

// The results of a transaction, and the command that produces them if the state has not changed.
struct TransactionPlan {
  struct Result {
    std::string key;
    ConsulValue value;
    std::string holder;
    bool asWritten = false;  // the transaction writes the key, and does not change it after this result
  };
  std::vector<Result> results;
  ChangeConsulValues command;
  std::vector<std::size_t> operationOf;  // the operation's index for each change in the command
  bool writes = false, locks = false;
};
// The index of the operation that failed, and the reason in Consul's words.
struct RolledBack {
  std::size_t operation = 0;
  std::string reason;
};
// Runs the operations on a copy of `state`. Throws RequestError if trees or results are too large.
std::variant<TransactionPlan, RolledBack> planTransaction(const std::vector<Operation>& operations,
                                                          const ClusterState& state);

// Returns the response body. `appliedAt` is the index of the command, and `state` is at least that new.
std::string resultsJson(const TransactionPlan& plan, LogIndex appliedAt, const ClusterState& state);
// Returns in Consul's words why apply has refused a change. `state` is the state that the change found.
std::string reasonOf(const ConsulChange& change, const Outcome& refusal, const ClusterState& state);
std::string errorsJson(const RolledBack& failure);

}  // namespace clusterkit::consul
