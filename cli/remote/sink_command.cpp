// `clusterkit sink`: shows and controls the hook sinks of one node.
#include <optional>
#include <set>
#include <sstream>
#include <utility>

#include "base/api_states.hpp"
#include "base/json_text.hpp"
#include "base/reported_state.hpp"
#include "cli/common/answers.hpp"
#include "cli/output/words.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

constexpr std::size_t kNewestLetters = 20, kLettersOfAPage = 100;

std::string sinkTarget(const Arguments& arguments) {
  if (arguments.word(0).empty()) arguments.refuse("the name is empty");
  return "/v1/sinks/" + http::percentEncode(arguments.word(0));
}

std::string parseEventNumber(const Arguments& arguments) {
  if (!http::parseDecimal(arguments.word(1)))
    arguments.refuse("'" + arguments.word(1) + "' is not an event number");
  return arguments.word(1);
}

Span highlightedCount(const JsonBody& sink, const char* field, Tone tone) {
  return {cell(sink, field), sink.number(field) > 0U ? tone : Tone::Plain};
}

// The API reports "running" also while deliveries fail. A success clears the last error.
Span stateOf(const JsonBody& sink) {
  const std::string state = cell(sink, "state");
  const bool retries = stateIn<SinkState>(sink, "state") == SinkState::Running &&
                       sink.number("attempts") > 0U && !sink.text("last_error").value_or("").empty();
  return retries ? Span(state, Tone::Warning, "retrying") : stateSpan(state);
}

// A sink in standby has nothing to deliver, however old its cursor is.
Span lagOf(const JsonBody& sink) {
  if (stateIn<SinkState>(sink, "state") == SinkState::Standby) return {cell(sink, "lag"), Tone::Plain, "-"};
  return highlightedCount(sink, "lag", Tone::Warning);
}

// A library's error may have several lines. A terminal gets them as one.
Span errorSpan(const std::string& error, Tone tone = Tone::Plain) {
  std::istringstream words(error);
  std::string folded;
  for (std::string word; words >> word;) folded.append(folded.empty() ? "" : " ").append(word);
  return {error, tone, folded};
}

// Returns "-" unless the hook has failed for some partition.
std::string firstFailureOf(const JsonBody& hook) {
  const std::vector<std::string> partitions = hook.texts("failed_partitions"), errors = hook.texts("errors");
  if (partitions.empty()) return "-";
  return partitions.front() +
         (errors.empty() || errors.front().empty() ? " has failed" : ": " + errors.front());
}

Table factsOfSink(const JsonBody& sink, bool forPeople) {
  Table table;
  const auto add = [&table](const char* name, Span value) {
    table.add({{name, Tone::Strong}, std::move(value)});
  };
  add("sink",
      cell(sink, "name") + ", plugin " + cell(sink, "plugin", "-") + ", scope " + cell(sink, "scope"));
  add("state", stateOf(sink));
  if (sink.flag("copies") == true)
    add("due", counted(sink.requiredNumber("lag"), "call"));
  else if (!forPeople || stateIn<SinkState>(sink, "state") != SinkState::Standby)
    add(forPeople ? "cursor" : "place", "event " + cell(sink, "delivered") + " of " + cell(sink, "newest") +
                                            ", " + cell(sink, "lag") + " behind");
  add(forPeople ? "total" : "so far",
      cell(sink, "delivered_total") + " delivered, " + cell(sink, "retries_total") +
          (forPeople ? " retried, " : " repeated, ") + cell(sink, "dead_letters_total") +
          (forPeople ? " dead-lettered" : " given up"));
  const std::string type = sink.has("retried_type") ? ", of type " + cell(sink, "retried_type") : "";
  if (sink.number("attempts") > 0U)
    add("attempts", {cell(sink, "attempts") + " at the next event" + type, Tone::Warning});
  if (const std::string error = cell(sink, "last_error"); !error.empty())
    add("last error", errorSpan(error, Tone::Bad));
  if (sink.has("backlog_bytes")) add("backlog", cell(sink, "backlog_bytes") + " bytes on disk");
  if (const auto error = sink.text("backlog_error")) add("backlog error", {*error, Tone::Bad});
  if (const auto gaps = sink.number("gaps_total")) add("lost", {counted(*gaps, "gap"), Tone::Bad});
  if (sink.text("isolation") == "process")
    add("process",
        cell(sink, "pid") + ", after " + counted(sink.requiredNumber("restarts_total"), "restart"));
  if (const auto exit = sink.text("last_exit")) add("last exit", *exit);
  if (sink.has("crashed_at")) add("crashed at", {"event " + cell(sink, "crashed_at"), Tone::Bad});
  return table;
}

struct Letters {
  std::uint64_t total = 0, overwritten = 0;
  std::vector<JsonBody> newest;
};

Letters lettersOf(const Session& session, const std::string& sink, bool all) {
  Letters letters;
  for (;;) {
    const auto response =
        session.client.get(sink + "/dead-letters?offset=" + std::to_string(letters.newest.size()) +
                           "&limit=" + std::to_string(all ? kLettersOfAPage : kNewestLetters));
    const JsonBody page = answerIn(checked(response));
    const std::vector<JsonBody> some = listIn(page, "letters");
    if (letters.newest.empty()) letters.total = page.requiredNumber("total");
    letters.overwritten = page.number("overwritten").value_or(0);
    letters.newest.insert(letters.newest.end(), some.begin(), some.end());
    if (!all || some.empty() || letters.newest.size() >= letters.total) return letters;
  }
}

void printLetters(Printer& out, const Letters& letters) {
  if (letters.overwritten != 0)
    out.line({"the size limit has overwritten " + counted(letters.overwritten, "dead letter") +
                  " since the node started",
              Tone::Bad});
  if (letters.total == 0) return out.line("no dead letters");
  Table table({"DEAD LETTER", "TYPE", out.terminal().present ? "WHEN" : "GIVEN UP", "ATTEMPTS", "REASON"});
  for (const JsonBody& letter : letters.newest) {
    const JsonBody event = letter.object("event").value_or(JsonBody("{}"));
    table.add({cell(event, "seq"), cell(event, "type"), timeSpan(cell(letter, "given_up_at")),
               cell(letter, "attempts"), errorSpan(cell(letter, "reason"))});
  }
  out.table(table);
  if (letters.total > letters.newest.size())
    out.line("and " + std::to_string(letters.total - letters.newest.size()) +
             " older ones; --all shows them");
}

void controlSink(const Session& session, const Arguments& arguments, const std::string& action,
                 const std::string& done) {
  if (const auto sink =
          shown(session, checked(session.client.post(sinkTarget(arguments) + "/" + action, ""))))
    session.out.spans({"sink " + cell(*sink, "name") + " " + done + "; state ",
                       stateSpan(cell(*sink, "state")),
                       ", " + counted(sink->requiredNumber("lag"), "event") + " behind"});
}

// A letter that is refused stays, and does not hold up the others.
void sendAllLetters(const Session& session, const std::string& sink) {
  const Letters letters = lettersOf(session, sink, true);
  std::set<std::uint64_t> events;
  for (const JsonBody& letter : letters.newest)
    if (const auto event = letter.object("event")) events.insert(event->requiredNumber("seq"));
  std::uint64_t left = 0;
  std::string firstRefusal;
  for (const std::uint64_t seq : events) {
    const auto response = session.client.post(sink + "/dead-letters/" + std::to_string(seq) + "/send", "");
    try {
      checked(response);
    } catch (const RequestRefused& refusal) {
      if (response.status != 409) throw;
      if (left++ == 0) firstRefusal = "event " + std::to_string(seq) + ": " + refusal.what();
    }
  }
  const std::uint64_t sent = events.size() - left;
  JsonText json;
  if (shown(session, json.beginObject().field("sent", sent).field("left", left).endObject().take()))
    session.out.line("sent " + counted(sent, "dead letter"));
  if (left != 0) throw RequestRefused(counted(left, "dead letter") + " left; " + firstRefusal);
}

}  // namespace

void listSinks(const Session& session, const Arguments&) {
  const auto response = shown(session, checked(session.client.get("/v1/sinks")));
  if (!response) return;
  Table table({"SINK", "PLUGIN", "STATE", "LAG", "DELIVERED",
               session.forPeople() ? "DEAD-LETTERED" : "GIVEN UP", "LAST ERROR"});
  for (const JsonBody& sink : listIn(*response, "sinks"))
    table.add({cell(sink, "name"), cell(sink, "plugin", "-"), stateOf(sink), lagOf(sink),
               cell(sink, "delivered_total"), highlightedCount(sink, "dead_letters_total", Tone::Bad),
               errorSpan(cell(sink, "last_error", firstFailureOf(sink).c_str()))});
  for (const JsonBody& sink : response->objects("missing"))
    table.add({cell(sink, "name"),
               "-",
               {"missing", Tone::Warning},
               highlightedCount(sink, "lag", Tone::Warning),
               "-",
               "-",
               errorSpan(cell(sink, "backlog_error", "the configuration has no section for it"))});
  for (const JsonBody& program : response->objects("programs"))
    table.add({"(program " + cell(program, "name") + ")", "-", stateSpan(cell(program, "state")),
               highlightedCount(program, "lag", Tone::Warning), "-", "-",
               errorSpan(firstFailureOf(program))});
  session.out.table(table, "this node has no sinks");
}

void showSink(const Session& session, const Arguments& arguments) {
  const std::string target = sinkTarget(arguments), body = checked(session.client.get(target));
  const JsonBody sink = answerIn(body);
  const Letters letters = lettersOf(session, target, arguments.has("--all"));
  if (session.output == Output::Table) {
    session.out.table(factsOfSink(sink, session.forPeople()));
    session.out.line();
    return printLetters(session.out, letters);
  }
  JsonText json;
  json.beginObject().field("total", letters.total);
  if (letters.overwritten != 0) json.field("overwritten", letters.overwritten);
  json.key("letters").beginArray();
  for (const JsonBody& letter : letters.newest) letter.write(json);
  session.out.json(body.substr(0, body.rfind('}')) +
                   ",\"dead_letters\":" + json.endArray().endObject().text() + "}");
}

void pauseSink(const Session& session, const Arguments& arguments) {
  controlSink(session, arguments, "pause", "is paused");
}

void resumeSink(const Session& session, const Arguments& arguments) {
  controlSink(session, arguments, "resume", "is resumed");
}

void reloadSink(const Session& session, const Arguments& arguments) {
  controlSink(session, arguments, "reload", "was reloaded");
}

void skipEventOfSink(const Session& session, const Arguments& arguments) {
  controlSink(session, arguments, "skip", "has skipped that event");
}

// A token that may retire programs need not have access to sinks.
void retireSink(const Session& session, const Arguments& arguments) {
  const auto ofSink = session.client.post(sinkTarget(arguments) + "/retire", "");
  if (ofSink.status != 404 && ofSink.status != 403) {
    if (const auto response = shown(session, checked(ofSink)))
      session.out.line("sink " + arguments.word(0) + " is retired on this node, which has given up at most " +
                       counted(response->requiredNumber("events"), "event"));
    return;
  }
  const std::string target = "/v1/programs/" + http::percentEncode(arguments.word(0)) + "/retire";
  const auto ofProgram = session.client.post(target, "");
  if (ofProgram.status == 404 && ofSink.status == 403) checked(ofSink);
  if (ofProgram.status == 404)
    throw RequestRefused("there is nothing to retire: this node keeps no events for a removed sink '" +
                         arguments.word(0) + "', and no program with that name is down");
  if (const auto response = shown(session, checked(ofProgram)))
    session.out.line(arguments.word(0) + " is retired on " +
                     counted(response->requiredNumber("nodes"), "node"));
}

void replaySink(const Session& session, const Arguments& arguments) {
  const std::string since = parseEventNumber(arguments);
  controlSink(session, arguments, "replay?since=" + since, "continues after event " + since);
}

void sendLetter(const Session& session, const Arguments& arguments) {
  if (arguments.has("--all") == (arguments.words().size() > 1))
    arguments.refuse("give either EVENT or --all");
  if (arguments.has("--all")) return sendAllLetters(session, sinkTarget(arguments));
  const std::string seq = parseEventNumber(arguments);
  controlSink(session, arguments, "dead-letters/" + seq + "/send", "has received event " + seq + " again");
}

}  // namespace clusterkit::cli
