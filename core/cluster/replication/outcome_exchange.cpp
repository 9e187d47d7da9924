#include "cluster/replication/outcome_exchange.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {

OutcomeExchange::OutcomeExchange(PeerLink& peers, std::uint64_t boot, Known known)
    : peers_(peers), boot_(boot), known_(std::move(known)) {
  peers_.on<OutcomeQuestion>([this](MemberId from, const OutcomeQuestion& m) { answer(from, m); });
  peers_.on<OutcomeAnswer>([this](MemberId, const OutcomeAnswer& m) {
    const auto code = static_cast<OutcomeCode>(std::min(m.code, 255U));
    // The response is ignored if it is for an earlier run, or has a code that only a newer version knows.
    if (m.boot != boot_ || toString(code).empty()) return;
    known_(m.sequence, Outcome{code, m.index, m.version, m.message, m.condition, m.results});
  });
}

void OutcomeExchange::remember(const CommandOrigin& origin, const Outcome& outcome) {
  applied_.push_back({origin, outcome});
  constexpr std::uint64_t kMaxResultBytes = 8 * 1024;  // This fits any transaction that reads nothing.
  if (weightOfResults(outcome.results) > kMaxResultBytes)
    applied_.back().outcome.results = std::vector<OperationResult>();
  if (applied_.size() > kRemembered) applied_.pop_front();
}

// A lost message does no harm, because the caller asks again.
void OutcomeExchange::ask(MemberId leader, std::vector<std::uint64_t> sequences, MonotonicTime expires) {
  if (sequences.size() > kAskedAtOnce) sequences.resize(kAskedAtOnce);
  (void)peers_.send(leader, Lane::Control, OutcomeQuestion{boot_, std::move(sequences)}, expires);
}

void OutcomeExchange::answer(MemberId asker, const OutcomeQuestion& question) {
  for (const Applied& one : applied_) {
    if (one.origin.member != asker || one.origin.boot != question.boot) continue;
    const auto& wanted = question.sequences;
    if (std::find(wanted.begin(), wanted.end(), one.origin.sequence) == wanted.end()) continue;
    const Outcome& o = one.outcome;
    (void)peers_.send(
        asker, Lane::Control,
        OutcomeAnswer{question.boot, one.origin.sequence, o.index, static_cast<std::uint32_t>(o.code),
                      o.version, o.message, o.condition, o.results});
  }
}

}  // namespace clusterkit
