#include "node/letters/cluster_letters.hpp"

#include <algorithm>
#include <chrono>
#include <format>
#include <map>
#include <utility>

#include "base/json_body.hpp"

namespace clusterkit {
namespace {

using facade::FailureKind;
using facade::LetterHolder;
using facade::MergedLetters;
using Responses = std::map<std::string, Result<LetterAnswer>>;

// A request sends at most this many events, and starts no delivery after this time. Its caller can then show
// the progress.
constexpr std::uint64_t kMaxEventsPerRound = 100;
constexpr Duration kRoundTime = std::chrono::seconds(1);

// Returns an empty text if all nodes have responded.
std::string describeSilence(const std::vector<LetterHolder>& holders) {
  constexpr std::size_t kMaxNamedNodes = 3;
  std::string text;
  std::size_t silent = 0;
  for (const LetterHolder& holder : holders)
    if (!holder.silence.empty() && ++silent <= kMaxNamedNodes)
      text += std::format("{}{} ({})", silent == 1 ? "" : ", ", holder.node, holder.silence);
  if (silent > kMaxNamedNodes) text += std::format(" and {} more", silent - kMaxNamedNodes);
  return silent == 0 ? text : "the dead letters of " + text + " are not known";
}

// A page ends before the first event that any node has left out, and never between two letters of one event.
void cutPage(MergedLetters& page, std::uint64_t limit) {
  std::uint64_t events = 0;
  for (auto letter = page.letters.begin(); letter != page.letters.end(); ++letter) {
    if (letter == page.letters.begin() || letter->seq != std::prev(letter)->seq) ++events;
    if (events <= limit && (!page.next || letter->seq < page.next)) continue;
    if (!page.next || letter->seq < page.next) page.next = letter->seq;
    page.letters.erase(letter, page.letters.end());
    return;
  }
}

facade::Answer<MergedLetters> merge(const facade::LetterRange& range, std::uint64_t limit,
                                    Responses responses) {
  MergedLetters page;
  for (auto& [node, response] : responses) {
    if (!response) {
      if (response.failure().status != Status::NotFound)
        page.holders.push_back({.node = node, .silence = response.failure().text});
      continue;
    }
    LetterAnswer& own = response.value();
    page.holders.push_back({node, own.total, own.overwritten});
    page.leaderScope |= own.leaderScope;
    if (own.next && (!page.next || own.next < page.next)) page.next = own.next;
    for (ListedLetter& letter : own.letters)
      page.letters.push_back({letter.seq, node, std::move(letter.json)});
  }
  if (page.holders.empty())
    return facade::Failure{
        FailureKind::NotFound,
        (range.node.empty() ? "no node has a sink '" : range.node + " has no sink '") + range.sink + "'"};
  if (std::ranges::none_of(page.holders, &std::string::empty, &LetterHolder::silence))
    return facade::Failure{FailureKind::Unavailable, describeSilence(page.holders)};
  std::ranges::stable_sort(page.letters, {}, &MergedLetters::Letter::seq);
  cutPage(page, limit);
  return page;
}

// The search spares the loop from parsing other letters, which may be large.
bool isGap(const MergedLetters::Letter& letter) {
  if (!letter.json.contains(R"("type":"gap")")) return false;
  const auto event = JsonBody(letter.json).object("event");
  return event && event->isText("type") && event->text("type") == "gap";
}

std::optional<facade::Failure> refusalOf(const facade::ResendRequest& request, const MergedLetters& page) {
  const std::string silence = describeSilence(page.holders);
  if (request.single) {
    if (!page.letters.empty() && page.letters.front().seq == request.range.from) return std::nullopt;
    if (!silence.empty()) return facade::Failure{FailureKind::Unavailable, silence};
    return facade::Failure{FailureKind::NotFound, std::format("sink '{}' has no dead letter {}",
                                                              request.range.sink, request.range.from.value)};
  }
  if (!page.leaderScope || request.force || silence.empty() || page.letters.empty()) return std::nullopt;
  return facade::Failure{
      FailureKind::Refused,
      silence + ", and may be older; try again later, or send the others first with --force (force=true)"};
}

}  // namespace

struct ClusterLetters::Round {
  facade::ResendRequest request;
  std::vector<MergedLetters::Letter> letters;
  MonotonicTime end;
  facade::ResendReport report;
  facade::Callback<facade::ResendReport> done;
  bool isLast = false;  // No node has letters after these.
};

void ClusterLetters::list(const facade::LetterRange& range, std::uint64_t limit,
                          facade::Callback<MergedLetters> done) {
  std::vector<std::string> nodes = holders_.nodes();
  if (!range.node.empty()) std::erase_if(nodes, [&](const std::string& node) { return node != range.node; });
  if (nodes.empty())
    return done(facade::Failure{FailureKind::NotFound, "there is no node '" + range.node + "'"});
  const auto responses = std::make_shared<Responses>();
  for (const std::string& node : nodes)
    holders_.ask(node, {.sink = range.sink, .seq = range.from, .limit = limit},
                 [node, range, limit, responses, asked = nodes.size(), done](Result<LetterAnswer> response) {
                   responses->emplace(node, std::move(response));
                   if (responses->size() == asked) done(merge(range, limit, std::move(*responses)));
                 });
}

void ClusterLetters::resend(const facade::ResendRequest& request,
                            facade::Callback<facade::ResendReport> done) {
  facade::LetterRange range = request.range;
  range.from = std::max(range.from, EventSeq(1));  // A damaged letter has no event to send.
  list(range, request.single ? 1 : kMaxEventsPerRound,
       [this, request, from = range.from, done = std::move(done)](facade::Answer<MergedLetters> listed) {
         if (!listed) return done(listed.failure());
         MergedLetters& page = listed.value();
         if (const auto refusal = refusalOf(request, page)) return done(*refusal);
         // A gap can never be resent, so it must not hold up the letters after it.
         if (!request.single) std::erase_if(page.letters, isGap);
         const auto round = std::make_shared<Round>(request, std::move(page.letters), now_() + kRoundTime,
                                                    facade::ResendReport{}, done);
         round->report.holders = std::move(page.holders);
         // The next round begins at the same event, so a node that was silent sends its older letters first.
         if (!request.single) round->report.next = round->letters.empty() ? page.next : from;
         round->isLast = !page.next;
         sendFrom(round, 0);
       });
}

void ClusterLetters::sendFrom(const std::shared_ptr<Round>& round, std::size_t index) {
  const bool sentAll = index == round->letters.size();
  if (sentAll && round->isLast) round->report.next = {};
  const bool isLate = index != 0 && !round->request.single && now_() >= round->end;
  if (sentAll || isLate) return round->done(round->report);
  const MergedLetters::Letter& letter = round->letters[index];
  const auto answered = [this, round, index, &letter](const Result<LetterAnswer>& response) {
    facade::ResendReport& report = round->report;
    if (!response) {
      const bool unknown = response.failure().status == Status::Unknown;
      report.failed = {letter.seq,
                       letter.node,
                       {unknown ? FailureKind::Unknown : FailureKind::Refused, response.failure().text}};
      report.next = {};
      return round->done(report);
    }
    ++report.sent;
    report.last = letter.seq;
    std::ranges::find(report.holders, letter.node, &LetterHolder::node)->total = response.value().total;
    sendFrom(round, index + 1);
  };
  holders_.ask(letter.node,
               {.sink = round->request.range.sink, .seq = letter.seq, .send = true, .by = round->request.by},
               answered);
}

}  // namespace clusterkit
