#include "stream_ledger.hpp"

namespace clusterkit::script {

std::optional<std::uint64_t> StreamLedger::find(const Event& event) const {
  for (auto at = bySeq_.lower_bound({event.seq(), 0}); at != bySeq_.end() && at->first == event.seq(); ++at)
    if (entries_.at(at->second).json == event.json()) return at->second;
  return std::nullopt;
}

void StreamLedger::erase(std::uint64_t position) {
  if (const auto entry = entries_.extract(position)) bySeq_.erase({entry.mapped().seq, position});
}

StreamLedger::Positions StreamLedger::open(const std::vector<Event>& events, std::string& lines) {
  Positions positions;
  for (const Event& event : events) {
    const auto known = find(event);
    positions.push_back(known ? *known : ++sent_);
    if (known) continue;
    entries_.emplace(sent_, Entry{event.seq(), std::string(event.json()), events.size() > 1});
    bySeq_.emplace(event.seq(), sent_);
    lines.append(event.json()) += '\n';
  }
  return positions;
}

std::optional<std::uint64_t> StreamLedger::respond(std::uint64_t seq, const Verdict& verdict) {
  for (auto at = bySeq_.lower_bound({seq, 0}); at != bySeq_.end() && at->first == seq; ++at) {
    Entry& entry = entries_.at(at->second);
    if (entry.verdict) continue;
    entry.verdict = verdict;
    return at->second;
  }
  return std::nullopt;
}

// A rejection stays until its event comes alone, because only then does it become a dead letter.
std::optional<Verdict> StreamLedger::close(const Positions& positions, std::size_t& done) {
  std::optional<Verdict> result = ack();
  for (const std::uint64_t position : positions) {
    const std::optional<Verdict> verdict = entries_.at(position).verdict;
    const bool reached = result && result->status == CK_OK;
    if (reached) result = verdict;
    if (!verdict) continue;
    const bool isDone = reached && verdict->status == CK_OK;
    if (isDone) ++done;
    if (isDone || verdict->status == CK_RETRY || positions.size() == 1) erase(position);
  }
  return result;
}

std::optional<std::uint64_t> StreamLedger::waiting(std::uint64_t position) const {
  const Entry& entry = entries_.at(position);
  return entry.verdict ? std::nullopt : std::optional(entry.seq);
}

void StreamLedger::forgetWaiting() {
  for (auto at = entries_.begin(); at != entries_.end();)
    if (const auto& [position, entry] = *at++; !entry.verdict) erase(position);
}

void StreamLedger::forgetVerdicts(std::uint64_t first, std::uint64_t last) {
  for (auto at = bySeq_.lower_bound({first, 0}); at != bySeq_.end() && at->first <= last;) {
    const std::uint64_t position = at++->second;
    if (const Entry& entry = entries_.at(position); entry.ofBatch && entry.verdict) erase(position);
  }
}

}  // namespace clusterkit::script
