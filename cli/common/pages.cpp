#include "cli/common/pages.hpp"

#include <array>
#include <utility>

#include "cli/common/spool.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

constexpr std::size_t kFieldsPerCell = 3;  // They are its text, its tone, and its text for a terminal.

void addRow(Spool& rows, const Spans& row) {
  std::vector<std::string_view> fields;
  for (const Span& span : row)
    fields.insert(fields.end(), {span.text, {reinterpret_cast<const char*>(&span.tone), 1}, span.forPeople});
  rows.add(fields);
}

Spans spooledRow(Spool::Record fields) {
  Spans row;
  for (; !fields.empty(); fields = fields.subspan(kFieldsPerCell))
    row.emplace_back(std::string(fields[0]), static_cast<Tone>(fields[1].front()), std::string(fields[2]));
  return row;
}

// The response is freed before the parser runs, because it may have several MiB.
JsonBody fetchPage(http::HttpClient& client, const std::string& target) {
  const std::string body = checked(client.get(target));
  return answerIn(body);
}

}  // namespace

void forEachPage(http::HttpClient& client, const PagedList& list,
                 const std::function<void(const std::vector<JsonBody>&)>& take) {
  for (std::string after;;) {
    const JsonBody page = fetchPage(client, list.target + after);
    take(listIn(page, list.array));
    if (page.flag("has_more") != true) return;
    after = "&after=" + http::percentEncode(page.requiredText("next_after"));
  }
}

void printPagesAsJson(const Session& session, const PagedList& list) {
  Spool items;
  forEachPage(session.client, list, [&items](const std::vector<JsonBody>& page) {
    for (const JsonBody& item : page) {
      JsonText json;
      items.add(std::array<std::string_view, 1>{item.write(json).text()});
    }
  });
  session.out.partOfJson(JsonText().beginObject().key(list.array).beginArray().text());
  const char* separator = "";
  items.forEach([&](Spool::Record item) {
    session.out.partOfJson(std::exchange(separator, ","));
    session.out.partOfJson(item.front());
  });
  session.out.json("]}");
}

void printPages(const Session& session, const PagedList& list, const std::vector<Column>& columns,
                const char* forEmpty, const std::string& whenEmpty) {
  if (session.output == Output::Json) return printPagesAsJson(session, list);
  Spool rows;
  forEachPage(session.client, list, [&](const std::vector<JsonBody>& page) {
    for (const JsonBody& item : page) addRow(rows, rowOf(item, columns, forEmpty));
  });
  const auto replay = [&rows](const RowSink& take) {
    rows.forEach([&take](Spool::Record fields) { take(spooledRow(fields)); });
  };
  session.out.table(headingOf(columns), replay, whenEmpty);
}

}  // namespace clusterkit::cli
