#include "cli/common/answers.hpp"

#include "base/text.hpp"
#include "cli/output/words.hpp"
#include "http/client/error_response.hpp"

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

std::vector<std::string> headingOf(const std::vector<Column>& columns) {
  std::vector<std::string> heading;
  for (const Column& column : columns) heading.emplace_back(column.heading);
  return heading;
}

Spans rowOf(const JsonBody& object, const std::vector<Column>& columns, const char* forEmpty) {
  Spans cells;
  for (const Column& column : columns) {
    const std::string text = cell(object, column.field, forEmpty);
    const auto size = column.kind == Column::Size ? object.number(column.field) : std::nullopt;
    cells.push_back(size ? sizeSpan(*size) : column.kind == Column::State ? stateSpan(text) : Span(text));
  }
  return cells;
}

Table tableOf(const std::vector<JsonBody>& rows, const std::vector<Column>& columns, const char* forEmpty) {
  Table table(headingOf(columns));
  for (const JsonBody& row : rows) table.add(rowOf(row, columns, forEmpty));
  return table;
}

void failAsCutOff(const Session& session, const JsonBody& response) {
  const auto age = response.number("age_ms");
  const std::string old = age ? " " + std::to_string(*age / 1000) + " s ago" : "";
  throw CommandFailed(1, session.client.address() + " knows no leader: this is its last known state" + old);
}

}  // namespace clusterkit::cli
