#include "cluster/replication/applied_batch.hpp"

#include <iterator>
#include <utility>

#include "cluster/apply/apply.hpp"
#include "cluster/codec/command_codec.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kBytesPerWorkUnit = 4096;  // This covers decoding and hashing.

}  // namespace

std::size_t AppliedBatch::apply(const ClusterState& base, std::span<const Committed> entries,
                                WorkBudget& budget) {
  if (entries.empty() || notUnderstood || seal) return 0;
  StateBuilder builder(state ? *state : base);
  const std::size_t before = outcomes.size();
  try {
    for (const Committed& entry : entries) {
      if (budget.spent() > budget.limit() / 2) break;
      budget.record(1 + entry.command.size() / kBytesPerWorkUnit);
      const auto decoded = decodeCommand(entry.command);
      if (const auto* error = std::get_if<CommandError>(&decoded)) {
        notUnderstood = {entry.index, error->message};
        break;
      }
      const Command& command = std::get<Command>(decoded);
      outcomes.push_back({command.origin, builder.apply(entry.index, entry.term, command, &budget)});
      if (const auto* last = std::get_if<SealLog>(&command.body); last && outcomes.back().outcome.applied()) {
        seal = *last;
        break;
      }
    }
  } catch (const WorkBudget::Exceeded&) {
    outcomes.resize(before);
    return 0;
  }
  auto more = builder.takeEvents();
  if (events.empty())
    events = std::move(more);
  else
    events.insert(events.end(), std::make_move_iterator(more.begin()), std::make_move_iterator(more.end()));
  state = std::move(builder).takeState();
  return outcomes.size() - before;
}

}  // namespace clusterkit
