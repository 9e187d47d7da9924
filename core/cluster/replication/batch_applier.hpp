// Applies committed entries without holding up the node loop.
//
// A batch is applied on the loop as far as a work budget allows. The rest of it, be that many entries or a
// single expensive one, is applied on a background thread. Meanwhile the batch is refused, and the consensus
// offers it again when it is told to. Nothing of a batch is visible before all of it is applied, so a command
// stays atomic however large it is, and a crash or a leader change in the middle leaves no partial result.
//
// All functions are [loop].
#pragma once

#include <memory>
#include <optional>
#include <span>

#include "cluster/replication/applied_batch.hpp"
#include "runtime/background_work.hpp"

namespace clusterkit {

// The work for one turn of the node loop, in the units of WorkBudget: about 10 ms.
inline constexpr std::uint64_t kWorkPerTurn = 4096;

class BatchApplier {
 public:
  struct Result {
    AppliedBatch batch;
    // If `usedBackground` is set, destroying the batch and the state that it replaces may take long.
    bool usedBackground = false;
  };

  // `background` must outlive this object. `offerAgain` is called once for each piece of background work that
  // has ended.
  BatchApplier(BackgroundWork& background, std::uint64_t workPerTurn, Task offerAgain);
  ~BatchApplier();
  BatchApplier(const BatchApplier&) = delete;
  BatchApplier& operator=(const BatchApplier&) = delete;

  // Returns the result of applying `entries`, which are not empty, to `base`. Returns nothing while
  // background work is needed: the next call must then have the same `base` and begin with the same entry,
  // and may have more or fewer entries. An exception from apply is thrown here, on whichever thread it
  // occurred.
  std::optional<Result> apply(const ClusterState& base, std::span<const Committed> entries);
  // Drops unfinished work, because the state is being replaced.
  void abandon();

 private:
  struct Job;

  void continueInBackground(const ClusterState& base, AppliedBatch batch, std::span<const Committed> rest);

  BackgroundWork& background_;
  std::uint64_t workPerTurn_;
  Task offerAgain_;
  std::shared_ptr<Job> job_;  // The job is running, or has finished and is not yet collected.
  Lifetime lifetime_;
};

}  // namespace clusterkit
