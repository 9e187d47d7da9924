#include "cluster/replication/batch_applier.hpp"

#include <algorithm>
#include <deque>
#include <exception>
#include <utility>

namespace clusterkit {
namespace {

// The entries of a job are copied on the loop, and a job is not interrupted. This bounds both.
constexpr std::size_t kMaxJobBytes = 4 * 1024 * 1024;

}  // namespace

// The background thread owns all members but `finished` until the loop sets `finished`.
struct BatchApplier::Job {
  void run() {
    try {
      WorkBudget unlimited;
      batch.apply(base, entries, unlimited);
    } catch (...) {
      failure = std::current_exception();
    }
    entries.clear();
    commands.clear();
  }

  ClusterState base;
  AppliedBatch batch;
  std::deque<std::string> commands;
  std::vector<Committed> entries;  // These are views of `commands`.
  std::exception_ptr failure;
  bool finished = false;
};

BatchApplier::BatchApplier(BackgroundWork& background, std::uint64_t workPerTurn, Task offerAgain)
    : background_(background), workPerTurn_(workPerTurn), offerAgain_(std::move(offerAgain)) {}

BatchApplier::~BatchApplier() = default;

std::optional<BatchApplier::Result> BatchApplier::apply(const ClusterState& base,
                                                        std::span<const Committed> entries) {
  if (job_ && !job_->finished) return std::nullopt;
  if (job_ && job_->failure) std::rethrow_exception(std::exchange(job_, nullptr)->failure);
  // The state must not get ahead of what the consensus has handed over: it may ask for a snapshot at that
  // index.
  if (job_ && job_->batch.state && job_->batch.state->appliedIndex > entries.back().index) abandon();

  Result result;
  if (job_) result = {std::move(std::exchange(job_, nullptr)->batch), true};
  AppliedBatch& batch = result.batch;
  const LogIndex reached = batch.state ? batch.state->appliedIndex : LogIndex();
  std::span<const Committed> rest(std::ranges::upper_bound(entries, reached, {}, &Committed::index),
                                  entries.end());
  WorkBudget budget(workPerTurn_);
  rest = rest.subspan(batch.apply(base, rest, budget));
  if (rest.empty() || batch.notUnderstood || batch.seal) return result;
  continueInBackground(base, std::move(batch), rest);
  return std::nullopt;
}

void BatchApplier::continueInBackground(const ClusterState& base, AppliedBatch batch,
                                        std::span<const Committed> rest) {
  job_ = std::make_shared<Job>();
  job_->base = base;
  job_->batch = std::move(batch);
  std::size_t bytes = 0;
  for (const Committed& entry : rest) {
    job_->entries.push_back({entry.index, entry.term, job_->commands.emplace_back(entry.command)});
    if ((bytes += entry.command.size()) >= kMaxJobBytes) break;
  }
  background_.run([job = job_] { job->run(); }, lifetime_.guard([this, watched = std::weak_ptr(job_)] {
    if (const auto job = watched.lock()) job->finished = true;
    // This is needed even after an abandoned job: a consensus that was refused waits for it.
    offerAgain_();
  }));
}

void BatchApplier::abandon() {
  if (job_) background_.destroy(std::exchange(job_, nullptr));
}

}  // namespace clusterkit
