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
std::vector<Operation> operationsIn(const std::string& body);

struct Rehearsal {
  struct Result {
    std::string key;
    ConsulValue value;
    std::string holder;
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
std::variant<Rehearsal, RolledBack> rehearse(const std::vector<Operation>& operations,
                                             const ClusterState& state);

// `appliedAt`: the index of the command.
std::string resultsJson(const Rehearsal& rehearsal, LogIndex appliedAt);
std::string errorsJson(const RolledBack& failure);

}  // namespace clusterkit::consul
