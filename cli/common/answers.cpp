#include "cli/common/answers.hpp"

#include <utility>

#include "base/json_text.hpp"
#include "base/text.hpp"
#include "cli/output/words.hpp"
#include "http/client/error_response.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {

std::string checked(const http::ClientAnswer& response) {
  if (response.status / 100 == 2) return response.body;
  const auto refusal = http::parseErrorResponse(response);
  if (!refusal) throw RequestRefused("status " + std::to_string(response.status) + ": " + response.body);
  const char* hint = "";
  if (response.status == 401) hint = "; pass a token with --token-file, or run clusterkit login";
  if (http::errorKindOf(response) == http::ErrorKind::UnknownPath)
    hint = "; if the node is older than this CLI, upgrade it";
  const char* outcome = refusal->outcome == "unknown" ? ", outcome unknown" : "";
  throw RequestRefused(refusal->message + " (" + refusal->code + outcome + ")" + hint);
}

JsonBody answerIn(const std::string& body, JsonBody::Names names) {
  constexpr std::size_t kDeepest = 1000;  // The limit only protects the stack.
  if (body.empty()) throw JsonError("the body is empty");
  return JsonBody(body, names, kDeepest);
}

std::optional<JsonBody> shown(const Session& session, const std::string& body) {
  if (session.output == Output::Table) return answerIn(body);
  session.out.json(body);
  return std::nullopt;
}

std::optional<JsonBody> shownUnlessForPeople(const Session& session, const std::string& body) {
  if (session.forPeople()) return answerIn(body);
  session.out.json(body);
  return std::nullopt;
}

void printDone(const Session& session, const std::string& body, const std::string& sentence) {
  session.forPeople() ? session.out.line(sentence) : session.out.json(body);
}

std::vector<JsonBody> listIn(const JsonBody& response, const char* name) {
  if (!response.has(name)) throw JsonError(std::string("field ") + name + " is missing");
  return response.objects(name);
}

std::string cell(const JsonBody& object, const std::string& field, const char* forEmpty) {
  if (!object.isArray(field)) {
    const std::string value = object.scalar(field).value_or("-");
    return value.empty() ? forEmpty : value;
  }
  std::string all;
  for (const std::string& text : object.texts(field)) all += (all.empty() ? "" : ",") + text;
  return all.empty() ? "-" : all;
}

std::string listCell(const JsonBody& object, const std::string& field) {
  const std::vector<std::string> texts = object.texts(field);
  return texts.empty() ? "-" : joined(texts);
}

Table tableOf(const std::vector<JsonBody>& rows, const std::vector<Column>& columns, const char* forEmpty) {
  std::vector<std::string> heading;
  for (const Column& column : columns) heading.emplace_back(column.heading);
  Table table(heading);
  for (const JsonBody& row : rows) {
    Spans cells;
    for (const Column& column : columns) {
      const std::string text = cell(row, column.field, forEmpty);
      const auto size = column.kind == Column::Size ? row.number(column.field) : std::nullopt;
      cells.push_back(size ? sizeSpan(*size) : column.kind == Column::State ? stateSpan(text) : Span(text));
    }
    table.add(std::move(cells));
  }
  return table;
}

std::vector<JsonBody> pagesOf(http::HttpClient& client, const std::string& target, const char* list) {
  std::vector<JsonBody> all;
  for (std::string after;;) {
    const JsonBody page = answerIn(checked(client.get(target + after)));
    for (JsonBody& one : listIn(page, list)) all.push_back(std::move(one));
    if (page.flag("has_more") != true) return all;
    after = "&after=" + http::percentEncode(page.requiredText("next_after"));
  }
}

std::optional<std::vector<JsonBody>> shownPages(const Session& session, const std::string& target,
                                                const char* list) {
  std::vector<JsonBody> all = pagesOf(session.client, target, list);
  if (session.output == Output::Table) return all;
  JsonText json;
  json.beginObject().key(list).beginArray();
  for (const JsonBody& one : all) one.write(json);
  session.out.json(json.endArray().endObject().text());
  return std::nullopt;
}

void failAsCutOff(const Session& session, const JsonBody& response) {
  const auto age = response.number("age_ms");
  const std::string old = age ? " " + std::to_string(*age / 1000) + " s ago" : "";
  throw CommandFailed(1, session.client.address() + " knows no leader: this is its last known state" + old);
}

}  // namespace clusterkit::cli
