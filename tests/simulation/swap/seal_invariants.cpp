#include "simulation/swap/seal_invariants.hpp"

#include <algorithm>

#include "cluster/codec/command_codec.hpp"

namespace clusterkit::sim {

void SealInvariants::applied(MemberId member, std::uint64_t log, std::span<const Committed> entries,
                             bool sealed, Verdict& verdict) {
  const auto broken = [&](const char* invariant) {
    verdict.broken(invariant, "member " + text(member.value) + " applies " +
                                  text(entries.back().index.value) + " of log " + text(log));
  };
  if (sealed) {
    const auto last = decodeCommand(entries.back().command);
    if (!std::holds_alternative<SealLog>(std::get<Command>(last).body)) return broken("NothingAfterTheSeal");
    seals_.emplace(log, entries.back().index);
  }
  ends_[log] = std::max(ends_[log], entries.back().index);
  if (seals_.contains(log) && ends_[log] > seals_[log]) broken("NothingAfterTheSeal");
  if (log > 0 && (!seals_.contains(log - 1) || entries.front().index <= seals_[log - 1]))
    broken("OneLogAtATime");
}

}  // namespace clusterkit::sim
