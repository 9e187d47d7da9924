// The result of applying committed entries to a private copy of the state, before anything of it is
// published.
//
// It is pure. An object belongs to one thread at a time and shares nothing mutable with the published state,
// so it can be continued on another thread. The result does not depend on how the entries are divided among
// calls.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "cluster/apply/work_budget.hpp"
#include "cluster/model/command.hpp"
#include "cluster/model/state.hpp"
#include "host/ports/consensus_port.hpp"

namespace clusterkit {

struct AppliedBatch {
  struct Resolved {
    CommandOrigin origin;
    Outcome outcome;
  };
  struct NotUnderstood {
    LogIndex index;
    std::string reason;
  };

  // Applies a prefix of `entries` to `state`, or to `base` while `state` is empty, and returns its length. It
  // begins no entry once half of the budget is spent. If an entry exceeds the budget, the whole call has no
  // effect and returns 0. It stops before a command that cannot be decoded and sets `notUnderstood`.
  std::size_t apply(const ClusterState& base, std::span<const Committed> entries, WorkBudget& budget);

  std::optional<ClusterState> state;  // This is the state after the last applied entry.
  std::vector<std::shared_ptr<const ClusterEvent>> events;
  std::vector<Resolved> outcomes;
  std::optional<NotUnderstood> notUnderstood;
  std::optional<SealLog> seal;  // If this is set, it was the last applied entry, and apply() takes no more.
};

}  // namespace clusterkit
