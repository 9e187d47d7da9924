// `clusterkit explain`, `simulate` and `owners`: the reasons for a state, the effects of a change, and a
// partition's past owners.
#include <algorithm>
#include <chrono>
#include <ctime>

#include "base/blanks.hpp"
#include "base/json_text.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/common/answers.hpp"
#include "cli/output/words.hpp"
#include "cluster/codec/event_json.hpp"
#include "http/client/error_response.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

constexpr std::size_t kMovesShown = 10;

// A node is tried first, because its ID may contain a slash or be a number.
http::ClientAnswer askWhy(http::HttpClient& client, const std::string& subject) {
  using http::percentEncode;
  const std::string asPartition = "/v1/explain?partition=",
                    asNode = "/v1/explain?node=" + percentEncode(subject);
  if (parsePartitionId(subject)) return client.get(asPartition + subject);
  http::ClientAnswer node = client.get(asNode);
  if (node.status == 200) return node;
  if (const std::size_t slash = subject.find('/'); slash != std::string::npos)
    return client.get(asPartition + percentEncode(subject.substr(slash + 1)) +
                      "&group=" + percentEncode(subject.substr(0, slash)));
  if (http::parseDecimal(subject)) return client.get(asPartition + subject);
  const auto refusal = http::parseErrorResponse(node);
  if (node.status == 404 && refusal && http::errorKindOf(node) == http::ErrorKind::UnknownNode)
    throw RequestRefused(refusal->message + " (" + refusal->code +
                         "); for a key, run clusterkit lookup KEY; for a group, clusterkit group show GROUP");
  return node;
}

Span sinceSpan(const std::string& text) {
  const WallTime now = std::chrono::system_clock::now();
  const auto time = timeOf(text);
  return {text, Tone::Faint, time ? clockTimeOf(*time, now) + " (" + ageInWords(*time, now) + ")" : ""};
}

void printSince(Printer& out, const std::string& indent, const JsonBody& object) {
  if (const auto since = object.text("since"))
    out.spans({{indent + "since ", Tone::Faint}, sinceSpan(*since)});
}

// Parses "n5" or "n5:weight=2,zone=b".
void writeNewNode(JsonText& json, const Arguments& arguments, const std::string& text) {
  const std::size_t colon = text.find(':');
  json.beginObject().field("id", text.substr(0, colon));
  for (const std::string& option : colon == std::string::npos
                                       ? std::vector<std::string>()
                                       : splitWithoutBlanks(text.substr(colon + 1), ',')) {
    const std::string value = option.substr(option.find('=') + 1);
    const auto weight = http::parseDecimal(value);
    if (option.starts_with("zone="))
      json.field("zone", value);
    else if (option.starts_with("weight=") && weight)
      json.field("weight", *weight);
    else
      arguments.refuse("--add " + inQuotes(text) + ": after the colon, use weight=NUMBER and zone=NAME");
  }
  json.endObject();
}

std::string whatIfBody(const Arguments& arguments) {
  JsonText json;
  json.beginObject();
  for (const auto& [flag, field] : {std::pair("--remove", "remove"), std::pair("--fail", "fail"),
                                    std::pair("--fail-zone", "fail_zones")}) {
    json.key(field).beginArray();
    for (const std::string& name : arguments.values(flag)) json.string(name);
    json.endArray();
  }
  json.key("add").beginArray();
  for (const std::string& node : arguments.values("--add")) writeNewNode(json, arguments, node);
  return json.endArray().endObject().take();
}

Span shareSpan(const JsonBody& node, const char* what) {
  const std::string before = cell(node.requiredObject("before"), what),
                    after = cell(node.requiredObject("after"), what);
  return before == after ? Span(before) : Span(before + " -> " + after, Tone::Strong);
}

void printSimulatedMoves(Printer& out, const std::vector<JsonBody>& moves, bool all) {
  if (moves.empty()) return;
  const std::size_t shownMoves = all ? moves.size() : std::min(moves.size(), kMovesShown);
  out.line();
  out.table(tableOf({moves.begin(), moves.begin() + static_cast<std::ptrdiff_t>(shownMoves)},
                    {{"PARTITION", "partition"}, {"FROM", "from"}, {"TO", "to"}}));
  if (shownMoves < moves.size())
    out.line({"and " + std::to_string(moves.size() - shownMoves) + " more: --all lists them", Tone::Faint});
}

// Returns the most recent past moment with this time of day, "12:03" or "12:03:07", in this machine's zone.
std::optional<WallTime> lastTimeOfDay(const std::string& text, WallTime now) {
  std::vector<std::uint64_t> parts;
  for (const std::string& part : splitTrimmed(text, ':'))
    parts.push_back(http::parseDecimal(part).value_or(60));
  if (parts.size() == 2) parts.push_back(0);
  if (parts.size() != 3 || parts[0] > 23 || parts[1] > 59 || parts[2] > 59) return std::nullopt;
  const std::time_t present = std::chrono::system_clock::to_time_t(now);
  for (const int daysBack : {0, 1}) {
    std::tm local{};
    localtime_r(&present, &local);
    local.tm_mday -= daysBack;
    local.tm_hour = static_cast<int>(parts[0]);
    local.tm_min = static_cast<int>(parts[1]);
    local.tm_sec = static_cast<int>(parts[2]);
    local.tm_isdst = -1;
    if (const std::time_t then = std::mktime(&local); then <= present)
      return std::chrono::system_clock::from_time_t(then);
  }
  return std::nullopt;
}

// Text that begins like RFC 3339 is passed on; the node validates it.
std::string parseMoment(const Arguments& arguments, const std::string& text) {
  const WallTime now = std::chrono::system_clock::now();
  if (const auto ago = parseDuration(text)) return rfc3339(now - *ago);
  if (const auto time = lastTimeOfDay(text, now)) return rfc3339(*time);
  if (text.find('-') != 4)
    arguments.refuse("--at " + inQuotes(text) +
                     ": expected a time of day (12:03), an age (10m), or 2026-01-31T12:03:00Z");
  return text;
}

}  // namespace

void explainSubject(const Session& session, const Arguments& arguments) {
  const auto response = shown(session, checked(askWhy(session.client, arguments.word(0))));
  if (!response) return;
  Printer& out = session.out;
  out.line({response->requiredText("summary"), Tone::Strong});
  printSince(out, "  ", *response);
  const std::vector<std::string> reasons = response->texts("reasons");
  if (!reasons.empty()) {
    out.line();
    out.line({"Why", Tone::Strong});
  }
  for (const std::string& reason : reasons) out.line("  * " + reason);
  const std::vector<JsonBody> waits = listIn(*response, "waiting");
  out.line();
  out.line(waits.empty() ? Span("It waits for nothing.", Tone::Good) : Span("Waiting", Tone::Strong));
  for (const JsonBody& wait : waits) {
    out.line({"  * " + wait.requiredText("for"), Tone::Warning});
    printSince(out, "    ", wait);
    if (const std::string remedy = cell(wait, "remedy"); !remedy.empty()) out.line("    " + remedy);
  }
}

void simulateChanges(const Session& session, const Arguments& arguments) {
  const auto response = shown(session, checked(session.client.post("/v1/simulate", whatIfBody(arguments))));
  if (!response) return;
  Printer& out = session.out;
  out.line({response->requiredText("summary"), Tone::Strong});
  for (const std::string& finding : response->texts("findings")) out.line({"  * " + finding, Tone::Warning});
  Table table({"NODE", "ZONE", "WEIGHT", "PRIMARIES", "COPIES", "CHANGE"});
  for (const JsonBody& node : listIn(*response, "nodes"))
    table.add({cell(node, "id"), cell(node, "zone", "-"), cell(node, "weight"), shareSpan(node, "primaries"),
               shareSpan(node, "copies"), stateSpan(cell(node, "change"))});
  out.line();
  out.table(table);
  printSimulatedMoves(out, listIn(*response, "moves"), arguments.has("--all"));
}

void pastOwners(const Session& session, const Arguments& arguments) {
  std::string target = "/v1/partitions/" + http::percentEncode(arguments.word(0)) + "/owners";
  if (const auto at = arguments.value("--at"))
    target += "?at=" + http::percentEncode(parseMoment(arguments, *at));
  const auto response = shown(session, checked(session.client.get(target)));
  if (!response) return;
  Table table({"SINCE", "EPOCH", "PRIMARY", "REPLICAS", "WHY"});
  bool certain = true;
  for (const JsonBody& change : listIn(*response, "changes")) {
    table.add({sinceSpan(cell(change, "at")), cell(change, "epoch"), cell(change, "primary", "-"),
               cell(change, "replicas"), cell(change, "cause")});
    certain = certain && change.flag("certain") != false;
  }
  session.out.table(table);
  if (!certain)
    session.out.line({"What changed between the backup and its restore is not known.", Tone::Warning});
}

}  // namespace clusterkit::cli
