// `clusterkit sink`: shows and controls the hook sinks of one node.
#include <optional>
#include <utility>

#include "base/api_states.hpp"
#include "base/json_text.hpp"
#include "base/reported_state.hpp"
#include "cli/common/answers.hpp"
#include "cli/output/words.hpp"
#include "cli/remote/dead_letters.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

std::string sinkTarget(const Arguments& arguments) {
  if (arguments.word(0).empty()) arguments.refuse("the name is empty");
  return "/v1/sinks/" + http::percentEncode(arguments.word(0));
}

std::uint64_t parseEventNumber(const Arguments& arguments, const std::string& word) {
  const auto number = http::parseDecimal(word);
  if (!number) arguments.refuse("'" + word + "' is not an event number");
  return *number;
}

LetterChoice parseLetterChoice(const Arguments& arguments) {
  if (arguments.word(0).empty()) arguments.refuse("the name is empty");
  if (arguments.value("--node") == "") arguments.refuse("the node is empty");
  return {arguments.word(0), arguments.value("--node").value_or("")};
}

Span highlightedCount(const JsonBody& sink, const char* field, Tone tone) {
  return {cell(sink, field), sink.number(field) > 0U ? tone : Tone::Plain};
}

// A pipe gets the API's state, which is "running" also while deliveries fail.
Span stateOf(const JsonBody& sink) {
  const std::string state = cell(sink, "state");
  if (sink.flag("retrying") == true) return {state, Tone::Warning, "retrying"};
  return sink.flag("failing") == true ? Span(state, Tone::Bad, "failing") : stateSpan(state);
}

// A sink in standby has nothing to deliver, however old its cursor is.
Span lagOf(const JsonBody& sink) {
  if (stateIn<SinkState>(sink, "state") == SinkState::Standby) return {cell(sink, "lag"), Tone::Plain, "-"};
  return highlightedCount(sink, "lag", Tone::Warning);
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
  add(forPeople ? "since start" : "so far",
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

void printControlled(const Session& session, const http::ClientAnswer& response, const std::string& done) {
  if (const auto sink = shown(session, checked(response)))
    session.out.spans({"sink " + cell(*sink, "name") + " " + done + "; state ",
                       stateSpan(cell(*sink, "state")),
                       ", " + counted(sink->requiredNumber("lag"), "event") + " behind"});
}

void controlSink(const Session& session, const Arguments& arguments, const std::string& action,
                 const std::string& done) {
  printControlled(session, session.client.post(sinkTarget(arguments) + "/" + action, ""), done);
}

}  // namespace

void listSinks(const Session& session, const Arguments&) {
  const auto response = shown(session, checked(session.client.get("/v1/sinks")));
  if (!response) return;
  Table table({"SINK", "PLUGIN", "STATE", "LAG", "DELIVERED",
               session.forPeople() ? "DEAD LETTERS" : "GIVEN UP", "LAST ERROR"});
  std::vector<std::string> notes;
  for (const JsonBody& sink : listIn(*response, "sinks")) {
    const StoredLetters stored = countLetters(session, sink);
    if (stored.total != 0)
      notes.push_back("sink " + cell(sink, "name") + " has dead letters: " + stored.text);
    table.add({cell(sink, "name"),
               cell(sink, "plugin", "-"),
               stateOf(sink),
               lagOf(sink),
               cell(sink, "delivered_total"),
               {cell(sink, "dead_letters_total"), stored.total != 0 ? Tone::Bad : Tone::Plain, stored.text},
               errorSpan(cell(sink, "last_error", firstFailureOf(sink).c_str()))});
  }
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
  if (session.forPeople()) return;
  // The columns in a pipe are fixed, so the stored letters go to standard error.
  session.out.flush();
  for (const std::string& note : notes) say(note);
}

void showSink(const Session& session, const Arguments& arguments) {
  const LetterChoice choice = parseLetterChoice(arguments);
  const auto response = session.client.get(sinkTarget(arguments));
  const bool all = arguments.has("--all");
  const auto merged = readMergedLetters(session, choice, all);
  // A sink that only other nodes have has no status here.
  const bool isHere = response.status != 404 || !merged;
  const std::string body = isHere ? checked(response) : "{}";
  if (session.output == Output::Table) {
    if (isHere) {
      session.out.table(factsOfSink(answerIn(body), session.forPeople()));
      session.out.line();
    }
    return printLetters(session.out, merged ? *merged : readOwnLetters(session, choice.sink, all));
  }
  JsonText json;
  json.beginObject();
  if (isHere) writeLetters(json.key("dead_letters"), readOwnLetters(session, choice.sink, all));
  if (merged) writeLetters(json.key("cluster_dead_letters"), *merged);
  const std::string letters = json.endObject().take();
  session.out.json(isHere ? body.substr(0, body.rfind('}')) + "," + letters.substr(1) : letters);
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
  const std::string since = std::to_string(parseEventNumber(arguments, arguments.word(1)));
  controlSink(session, arguments, "replay?since=" + since, "continues after event " + since);
}

void sendLetter(const Session& session, const Arguments& arguments) {
  const bool all = arguments.has("--all");
  if (all == (arguments.words().size() > 1)) arguments.refuse("give either EVENT or --all");
  if (!all && (arguments.has("--from") || arguments.has("--force")))
    arguments.refuse("--from and --force need --all");
  const LetterChoice choice = parseLetterChoice(arguments);
  session.client.setTimeouts({.answer = std::chrono::seconds(35)});  // The node waits 30 s for the sink.
  if (all)
    return sendAllLetters(session, choice,
                          parseEventNumber(arguments, arguments.value("--from").value_or("0")),
                          arguments.has("--force"));
  const std::uint64_t seq = parseEventNumber(arguments, arguments.word(1));
  if (const auto own = sendOneLetter(session, choice, seq))
    printControlled(session, *own, "has received event " + std::to_string(seq) + " again");
}

}  // namespace clusterkit::cli
