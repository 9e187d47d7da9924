#include "clients/cpp/client/event_page.hpp"

#include <cstdio>

#include "base/json_body.hpp"
#include "base/json_text.hpp"

namespace clusterkit {
namespace {

// Parses RFC 3339 as nodes write it: in UTC, with nanoseconds.
WallTime parseTime(const std::string& text) {
  using namespace std::chrono;
  int year = 0;
  unsigned month = 0, day = 0, hour = 0, minute = 0, second = 0;
  unsigned long long fraction = 0;
  if (std::sscanf(text.c_str(), "%4d-%2u-%2uT%2u:%2u:%2u.%9lluZ", &year, &month, &day, &hour, &minute,
                  &second, &fraction) != 7)
    throw JsonError("'" + text + "' is not a time");
  // WallTime has 64 bits of nanoseconds, which cover these years.
  if (year < 1678 || year > 2261 || month < 1 || month > 12 || day > 31 || hour > 23 || minute > 59 ||
      second > 60 || fraction > 999'999'999)
    throw JsonError("the time '" + text + "' is out of range");
  const sys_days date(std::chrono::year(year) / static_cast<int>(month) / static_cast<int>(day));
  return WallTime(date) + hours(hour) + minutes(minute) + seconds(second) + nanoseconds(fraction);
}

NodeEvent parseEvent(std::string_view text) {
  const JsonBody json(text);
  NodeEvent event;
  event.seq = EventSeq(json.requiredNumber("seq"));
  event.index = LogIndex(json.requiredNumber("index"));
  event.epoch = Epoch(json.requiredNumber("epoch"));
  event.time = parseTime(json.requiredText("timestamp"));
  event.type = json.requiredText("type");
  event.json = text;
  return event;
}

// Returns the original text of each element of the page's only array of objects. The page is valid JSON.
std::vector<std::string_view> elementsOf(std::string_view page) {
  std::vector<std::string_view> all;
  std::size_t depth = 0, begin = 0;
  bool inString = false;
  for (std::size_t i = 0; i < page.size(); ++i) {
    const char c = page[i];
    if (inString) {
      if (c == '\\') ++i;
      if (c == '"') inString = false;
      continue;
    }
    if (c == '"') inString = true;
    if ((c == '{' || c == '[') && ++depth == 3) begin = i;
    if ((c == '}' || c == ']') && depth-- == 3) all.push_back(page.substr(begin, i + 1 - begin));
  }
  return all;
}

// Builds a gap event as hook sinks get it. It has the number of the last event that it stands for.
NodeEvent gapBehind(EventSeq since, const http::ClientAnswer& response) {
  const std::uint64_t oldest = response.number(http::kOldestSeqHeader).value_or(0);
  if (oldest <= since.value + 1) throw JsonError("the node does not say which event is the oldest");
  NodeEvent gap;
  gap.seq = EventSeq(oldest - 1);
  gap.index = LogIndex(response.number(http::kIndexHeader).value_or(0));
  gap.epoch = Epoch(response.number(http::kEpochHeader).value_or(0));
  gap.type = "gap";
  JsonText json;
  json.beginObject().field("seq", gap.seq.value).field("type", gap.type);
  json.field("from_seq", since.value + 1).field("to_seq", gap.seq.value).endObject();
  gap.json = json.take();
  return gap;
}

}  // namespace

EventPage parsePage(const http::ClientAnswer& response, EventSeq since) {
  if (response.status == 410) {
    NodeEvent gap = gapBehind(since, response);
    const EventSeq last = gap.seq;
    return {{std::move(gap)}, last};
  }
  EventPage page{{}, EventSeq(JsonBody(response.body).requiredNumber("last_seq"))};
  for (const std::string_view event : elementsOf(response.body)) page.events.push_back(parseEvent(event));
  return page;
}

}  // namespace clusterkit
