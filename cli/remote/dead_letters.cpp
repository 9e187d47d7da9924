#include "cli/remote/dead_letters.hpp"

#include <algorithm>
#include <exception>
#include <format>
#include <set>
#include <sstream>

#include "cli/output/progress.hpp"
#include "cli/output/words.hpp"
#include "http/client/error_response.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

constexpr std::size_t kShownLetters = 20, kLettersPerPage = 100;

std::string ownTarget(const std::string& sink) {
  return "/v1/sinks/" + http::percentEncode(sink) + "/dead-letters";
}

std::string mergedTarget(const LetterChoice& choice, const std::string& actionAndQuery) {
  return "/v1/dead-letters/" + http::percentEncode(choice.sink) + actionAndQuery +
         (choice.node.empty() ? "" : "&node=" + http::percentEncode(choice.node));
}

// Returns true if the node does not know the route, and its own letters may stand in for those of `choice`.
bool needsOwnLetters(const http::ClientAnswer& response, const LetterChoice& choice) {
  return choice.node.empty() && http::errorKindOf(response) == http::ErrorKind::UnknownPath;
}

std::vector<std::string> describeSilence(const std::vector<JsonBody>& nodes) {
  std::vector<std::string> lines;
  for (const JsonBody& node : nodes)
    if (const auto silence = node.text("silence"))
      lines.push_back("the dead letters of " + cell(node, "id") + " are not known: " + *silence);
  return lines;
}

std::string describeFailure(const JsonBody& failed) {
  return std::format(
      "event {} on {} {}: {}", cell(failed, "seq"), cell(failed, "node"),
      failed.text("outcome") == "unknown" ? "may or may not be delivered" : "was not delivered",
      cell(failed, "message"));
}

struct Resend {
  std::uint64_t sent = 0, last = 0;
  std::optional<std::uint64_t> left;  // It is unset until the node has responded.
  std::vector<JsonBody> nodes;
  std::optional<JsonBody> failed;

  void add(const JsonBody& round) {
    sent += round.requiredNumber("sent");
    last = round.number("last").value_or(last);
    left = round.requiredNumber("left");
    nodes = listIn(round, "nodes");
    failed = round.object("failed");
  }
};

void sendOwnLetters(const Session& session, const std::string& sink, std::uint64_t from, Resend& resend) {
  const LetterList own = readOwnLetters(session, sink, true);
  resend.left = own.total;
  std::set<std::uint64_t> events;
  for (const JsonBody& letter : own.letters)
    if (const auto event = letter.object("event")) events.insert(event->requiredNumber("seq"));
  for (auto seq = events.lower_bound(from); seq != events.end(); ++seq) {
    checked(session.client.post(std::format("{}/{}/send", ownTarget(sink), *seq), ""));
    resend = {resend.sent + 1, *seq, *resend.left - 1, {}, {}};
  }
}

void sendRounds(const Session& session, const LetterChoice& choice, std::uint64_t from, bool force,
                Resend& resend) {
  Progress progress;
  for (std::optional next = from; next;) {
    const auto response =
        session.client.post(mergedTarget(choice, std::format("/send?from={}&force={}", *next, force)), "");
    if (needsOwnLetters(response, choice)) return sendOwnLetters(session, choice.sink, *next, resend);
    const JsonBody round = answerIn(checked(response));
    resend.add(round);
    progress.show("sent " + counted(resend.sent, "dead letter"), resend.sent, resend.sent + *resend.left);
    next = round.number("next");
  }
}

void printResend(const Session& session, const Resend& resend) {
  JsonText json;
  json.beginObject().field("sent", resend.sent).field("left", *resend.left);
  if (resend.last != 0) json.field("last", resend.last);
  if (resend.failed) resend.failed->write(json.key("failed"));
  json.key("nodes").beginArray();
  for (const JsonBody& node : resend.nodes) node.write(json);
  if (shown(session, json.endArray().endObject().take()))
    session.out.line("sent " + counted(resend.sent, "dead letter") +
                     (resend.last != 0 ? std::format(", up to event {}", resend.last) : "") +
                     (*resend.left != 0 ? std::format("; {} left", *resend.left) : ""));
  session.out.flush();
}

}  // namespace

Span errorSpan(const std::string& error, Tone tone) {
  std::istringstream words(error);
  std::string folded;
  for (std::string word; words >> word;) folded.append(folded.empty() ? "" : " ").append(word);
  return {error, tone, folded};
}

LetterList readOwnLetters(const Session& session, const std::string& sink, bool all) {
  for (LetterList list;;) {
    const JsonBody page = answerIn(
        checked(session.client.get(std::format("{}?offset={}&limit={}", ownTarget(sink), list.letters.size(),
                                               all ? kLettersPerPage : kShownLetters))));
    const std::vector<JsonBody> some = listIn(page, "letters");
    if (list.letters.empty()) list.total = page.requiredNumber("total");
    list.overwritten = page.number("overwritten").value_or(0);
    list.letters.append_range(some);
    list.hasMore = list.letters.size() < list.total;
    if (!all || some.empty() || !list.hasMore) return list;
  }
}

std::optional<LetterList> readMergedLetters(const Session& session, const LetterChoice& choice, bool all) {
  LetterList list;
  for (std::uint64_t from = 0;;) {
    const auto response = session.client.get(
        mergedTarget(choice, std::format("?from={}&limit={}", from, all ? kLettersPerPage : kShownLetters)));
    if (needsOwnLetters(response, choice)) return std::nullopt;
    const JsonBody page = answerIn(checked(response));
    list.letters.append_range(listIn(page, "letters"));
    // A node that was silent for any page is missing from the list.
    if (describeSilence(list.nodes).empty()) {
      list.total = page.requiredNumber("total");
      list.nodes = listIn(page, "nodes");
    }
    list.hasMore = page.has("next");
    if (!all || !list.hasMore) break;
    from = page.requiredNumber("next");
  }
  for (const JsonBody& node : list.nodes) list.overwritten += node.number("overwritten").value_or(0);
  return list;
}

StoredLetters countLetters(const Session& session, const JsonBody& sink) {
  if (sink.flag("copies") == true || !sink.has("dead_letters_stored")) return {0, "-"};
  const auto response = session.client.get(mergedTarget({cell(sink, "name")}, "?limit=1"));
  if (response.status != 200)
    return {sink.requiredNumber("dead_letters_stored"), cell(sink, "dead_letters_stored") + " on this node"};
  const JsonBody page = answerIn(response.body);
  const std::vector<JsonBody> nodes = listIn(page, "nodes");
  std::string shares;
  for (const JsonBody& node : nodes)
    if (node.number("total") != 0U)
      shares += (shares.empty() ? "" : ", ") + cell(node, "id") + ": " +
                (node.has("total") ? cell(node, "total") : "unknown");
  return {page.requiredNumber("total"), cell(page, "total") + (shares.empty() ? "" : " (" + shares + ")")};
}

void printLetters(Printer& out, const LetterList& list) {
  if (list.overwritten != 0)
    out.line({"the size limit has overwritten " + counted(list.overwritten, "dead letter") +
                  " since the node started",
              Tone::Bad});
  const std::vector<std::string> silence = describeSilence(list.nodes);
  for (const std::string& line : silence) out.line({line, Tone::Warning});
  if (list.total == 0)
    return out.line(silence.empty() ? "no dead letters" : "no dead letters on the other nodes");
  const bool namesNodes = list.nodes.size() > 1;
  std::vector<std::string> heading{"DEAD LETTER", "TYPE", out.terminal().present ? "WHEN" : "GIVEN UP",
                                   "ATTEMPTS", "REASON"};
  if (namesNodes) heading.insert(heading.end() - 1, "NODE");
  Table table(heading);
  for (const JsonBody& letter : list.letters) {
    const JsonBody event = letter.object("event").value_or(JsonBody("{}"));
    Spans row{cell(letter.has("seq") ? letter : event, "seq"), cell(event, "type"),
              timeSpan(cell(letter, "given_up_at")), cell(letter, "attempts"),
              errorSpan(cell(letter, "reason"))};
    if (namesNodes) row.insert(row.end() - 1, cell(letter, "node"));
    table.add(std::move(row));
  }
  out.table(table);
  if (list.hasMore) out.line(std::format("and {} more; --all shows them", list.total - list.letters.size()));
}

void writeLetters(JsonText& json, const LetterList& list) {
  json.beginObject().field("total", list.total);
  if (list.overwritten != 0) json.field("overwritten", list.overwritten);
  if (!list.nodes.empty()) {
    json.key("nodes").beginArray();
    for (const JsonBody& node : list.nodes) node.write(json);
    json.endArray();
  }
  json.key("letters").beginArray();
  for (const JsonBody& letter : list.letters) letter.write(json);
  json.endArray().endObject();
}

std::optional<http::ClientAnswer> sendOneLetter(const Session& session, const LetterChoice& choice,
                                                std::uint64_t seq) {
  std::optional<http::ClientAnswer> own;
  if (choice.node.empty())
    own = session.client.post(std::format("{}/{}/send", ownTarget(choice.sink), seq), "");
  if (own && own->status != 404) return own;
  const auto response = session.client.post(mergedTarget(choice, std::format("/send?seq={}", seq)), "");
  if (needsOwnLetters(response, choice)) return own;
  const JsonBody round = answerIn(checked(response));
  Resend resend;
  resend.add(round);
  printResend(session, resend);
  if (resend.failed) throw RequestRefused(describeFailure(*resend.failed));
  return std::nullopt;
}

void sendAllLetters(const Session& session, const LetterChoice& choice, std::uint64_t from, bool force) {
  Resend resend;
  try {
    sendRounds(session, choice, from, force, resend);
  } catch (const std::exception& error) {
    if (resend.left) printResend(session, resend);
    if (dynamic_cast<const RequestRefused*>(&error) == nullptr)
      say("the last request has no response, and may have delivered more; clusterkit sink show lists the "
          "rest");
    throw;
  }
  printResend(session, resend);
  const std::vector<std::string> silence = describeSilence(resend.nodes);
  for (const std::string& line : silence) say(line);
  if (resend.failed)
    throw RequestRefused(std::format(
        "{} left; {}; nothing later was sent: run the command again, or pass over this event with --from {}",
        counted(*resend.left, "dead letter"), describeFailure(*resend.failed),
        resend.failed->requiredNumber("seq") + 1));
  if (!silence.empty() && !force) throw CommandFailed(1, "");
}

}  // namespace clusterkit::cli
