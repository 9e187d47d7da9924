#include "events/roster_entry.hpp"

#include <algorithm>
#include <chrono>
#include <format>
#include <sstream>

#include "base/text.hpp"
#include "base/units.hpp"
#include "events/delivery_schedule.hpp"

namespace clusterkit {
namespace {

constexpr std::uint64_t kMaxInspectedEvents = 20'000;  // This bounds one turn of the loop.
constexpr std::string_view kAbsencePrefix = "missing=";

std::optional<SinkAbsence> parseAbsence(std::string_view text) {
  const std::vector<std::string> numbers = splitTrimmed(text, ',');
  if (numbers.size() != 2) return std::nullopt;
  const std::int64_t seconds = parseInteger(numbers[0]).value_or(-1);
  const std::int64_t seq = parseInteger(numbers[1]).value_or(-1);
  if (seconds < 0 || seconds > INT32_MAX || seq < 0) return std::nullopt;
  return SinkAbsence{std::chrono::seconds(seconds), EventSeq(static_cast<std::uint64_t>(seq))};
}

}  // namespace

std::string rosterText(const std::vector<RosterEntry>& entries) {
  std::string text;
  for (const auto& [sink, absence] : entries) {
    text.append(sink.name).append(" ").append(toString(sink.scope));
    for (const std::string& type : sink.delivery.types) text.append(" ").append(type);
    for (const std::string& item : sink.delivery.subjects.items()) text.append(" ").append(item);
    if (absence)
      text += std::format(" {}{},{}", kAbsencePrefix, absence->runningTime / std::chrono::seconds(1),
                          absence->lastUndelivered.value);
    text += '\n';
  }
  return text;
}

std::vector<RosterEntry> parseRoster(const std::string& text) {
  std::vector<RosterEntry> entries;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    auto& [sink, absence] = entries.emplace_back();
    std::istringstream words(line);
    std::string word;
    if (words >> sink.name >> word && word == toString(SinkScope::Leader)) sink.scope = SinkScope::Leader;
    while (words >> word) {
      if (word.starts_with(kAbsencePrefix))
        absence = parseAbsence(word.substr(kAbsencePrefix.size()));
      else if (!sink.delivery.subjects.add(word))
        sink.delivery.types.insert(word);
    }
  }
  return entries;
}

bool rosterLists(const std::string& roster, const std::string& sink, SinkScope scope) {
  return std::ranges::any_of(parseRoster(roster), [&](const RosterEntry& listed) {
    return listed.rules.name == sink && listed.rules.scope == scope;
  });
}

WaitingEvents waitingEvents(const ClusterState& state, const SinkRules& sink, EventSeq after, EventSeq upTo) {
  if (upTo <= after) return {};
  const std::uint64_t all = upTo.value - after.value;
  if (sink.delivery.types.empty()) return {all, upTo};
  const std::uint64_t uninspected = all - std::min(all, kMaxInspectedEvents);
  WaitingEvents waiting{uninspected, EventSeq(uninspected != 0 ? after.value + uninspected : 0)};
  const DeliverySchedule filter(sink.delivery);
  for (EventSeq seq(after.value + uninspected + 1); seq <= upTo; ++seq.value)
    if (!state.events.contains(seq) || filter.wants(state, seq)) waiting = {waiting.count + 1, seq};
  return waiting;
}

}  // namespace clusterkit
