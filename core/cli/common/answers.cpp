#include "cli/common/answers.hpp"

#include <ostream>

#include "base/json_text.hpp"
#include "cli/common/table.hpp"
#include "http/client/error_response.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {

std::string checked(const http::ClientAnswer& answer) {
  if (answer.status / 100 == 2) return answer.body;
  const auto refusal = http::refusalIn(answer);
  if (!refusal) throw RequestRefused("status " + std::to_string(answer.status) + ": " + answer.body);
  const char* hint =
      answer.status == 401 ? "; name its file by --token-file, or type it at clusterkit login" : "";
  throw RequestRefused(refusal->message + " (" + refusal->code + ", " + refusal->outcome + ")" + hint);
}

std::string checked(const http::ClientAnswer& answer, const std::string& feature) {
  if (answer.status != 404) return checked(answer);
  throw RequestRefused("this node runs a version without " + feature + ": upgrade it, or ask another one");
}

void print(const Session& session, const http::ClientAnswer& answer) {
  session.out << checked(answer) << "\n";
}

JsonBody answerIn(const std::string& body, JsonBody::Names names) {
  constexpr std::size_t kDeepest = 1000;  // only protects the stack
  if (body.empty()) throw JsonError("the body is empty");
  return JsonBody(body, names, kDeepest);
}

std::optional<JsonBody> shown(const Session& session, const std::string& body) {
  if (session.output == Output::Table) return answerIn(body);
  session.out << body << "\n";
  return std::nullopt;
}

std::vector<JsonBody> listIn(const JsonBody& answer, const char* name) {
  if (!answer.has(name)) throw JsonError(std::string("field ") + name + " is missing");
  return answer.objects(name);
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

std::string tableOf(const std::vector<JsonBody>& rows, const std::vector<Column>& columns,
                    const char* forEmpty) {
  std::vector<std::string> cells;
  for (const Column& column : columns) cells.emplace_back(column.heading);
  Table table(cells);
  for (const JsonBody& row : rows) {
    for (std::size_t i = 0; i < columns.size(); ++i) cells[i] = cell(row, columns[i].field, forEmpty);
    table.add(cells);
  }
  return table.text();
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

void printPages(const Session& session, const std::string& target, const char* list,
                const std::vector<Column>& columns, const char* forEmpty) {
  const std::vector<JsonBody> all = pagesOf(session.client, target, list);
  if (session.output == Output::Table) {
    session.out << tableOf(all, columns, forEmpty);
    return;
  }
  JsonText json;
  json.beginObject().key(list).beginArray();
  for (const JsonBody& one : all) one.write(json);
  session.out << json.endArray().endObject().text() << "\n";
}

void failAsCutOff(const Session& session, const JsonBody& answer) {
  const auto age = answer.number("age_ms");
  const std::string old = age ? " " + std::to_string(*age / 1000) + " s ago" : "";
  throw CommandFailed(1, session.client.address() + " knows no leader: this is what it heard last" + old);
}

}  // namespace clusterkit::cli
