// `clusterkit kv watch`: the present values, and then each change.
#include <chrono>

#include "base/api_states.hpp"
#include "base/reported_state.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/waiting.hpp"
#include "cli/output/printable.hpp"
#include "cli/output/words.hpp"
#include "cli/values/value_cells.hpp"
#include "cluster/model/event.hpp"
#include "http/common/client_headers.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

// Returns a line such as "set app/a 12 text", "deleted app/a 13" or "synced".
Spans changeForPipe(const JsonBody& item) {
  Spans line{item.flag("expired") == true ? "expired" : cell(item, "change")};
  if (item.has("key")) line.emplace_back(" " + cell(item, "key") + " " + cell(item, "version"));
  if (item.has("value") || item.has("value_base64")) line.insert(line.end(), {" ", valueSpan(item, {}, 0)});
  return line;
}

Spans changeForPeople(const JsonBody& item, const Terminal& terminal) {
  const auto marker = stateIn<WatchMarker>(item, "change");
  if (marker == WatchMarker::Reset)
    return {{"changes may have been missed; all keys are listed again", Tone::Warning}};
  if (marker == WatchMarker::Synced) return {{"waiting for changes; Ctrl-C ends it", Tone::Faint}};
  const WallTime now = std::chrono::system_clock::now();
  const Span time{clockTimeOf(now, now) + "  ", Tone::Faint};
  const std::string key = cell(item, "key");
  const auto change = stateIn<ValueChange::Kind>(item, "change");
  if (change == ValueChange::Kind::Deleted)
    return {time, {item.flag("expired") == true ? "expired  " : "deleted  ", Tone::Bad}, {key, Tone::Strong}};
  const Span verb = change == ValueChange::Kind::Set ? Span("set      ", Tone::Good) : Span("present  ");
  const std::size_t before = columnsOf(time.text + verb.text + printable(key) + " = ");
  return {time, verb, {key, Tone::Strong}, " = ", valueSpan(item, terminal, before)};
}

void printChange(const Session& session, const JsonBody& item) {
  JsonText json;
  if (session.output == Output::Json) return session.out.json(item.write(json).text());
  session.out.spans(session.forPeople() ? changeForPeople(item, session.out.terminal())
                                        : changeForPipe(item));
  if (const auto cursor = item.text("cursor")) session.out.spans({{"cursor " + *cursor, Tone::Faint}});
}

}  // namespace

// Runs until it is killed or refused. The cursor is valid on every node, so no change is lost in an outage.
void kvWatch(const Session& session, const Arguments& arguments) {
  const bool ofPrefix = arguments.has("--prefix");
  if (!ofPrefix && arguments.words().empty()) arguments.refuse("KEY or --prefix is missing");
  const std::string target = (ofPrefix ? "/v1/watch?wait=10s&prefix=" : "/v1/watch?wait=10s&key=") +
                             http::percentEncode(arguments.word(0, ""));
  std::vector<http::Header> headers;
  if (arguments.has("--cursors")) headers.push_back({http::kCursorsHeader, "true"});
  Reader reader(session, headers);
  if (arguments.has("--follow-members")) reader.followMembers();
  const auto from = arguments.value("--from");
  std::string cursor = from ? "&cursor=" + http::percentEncode(*from) : "";
  for (bool begins = true;; begins = false) {
    const auto response =
        begins ? std::optional(reader.get(target + cursor)) : reader.follow(target + cursor);
    if (!response) continue;
    const JsonBody page = answerIn(checked(*response), JsonBody::Names::InOrder);
    for (const JsonBody& item : listIn(page, "changes"))
      if (!begins || from || !session.forPeople() ||
          stateIn<WatchMarker>(item, "change") != WatchMarker::Reset)
        printChange(session, item);
    session.out.flush();
    cursor = "&cursor=" + http::percentEncode(page.requiredText("cursor"));
  }
}

}  // namespace clusterkit::cli
