// `clusterkit reload`: makes the node reload its configuration.

#include <algorithm>

#include "cli/common/answers.hpp"

namespace clusterkit::cli {
namespace {

// Returns whether `key` belongs to a sink that does not exist on this `side`, "before" or "after".
bool isOfAbsentSink(const std::vector<JsonBody>& changes, const std::string& key, const char* side) {
  const std::string plugin = key.substr(0, key.rfind('.')) + ".plugin";
  return std::ranges::any_of(changes, [&](const JsonBody& change) {
    return change.text("key") == plugin && cell(change, side) == "-";
  });
}

Table changesTable(const JsonBody& response, bool forPeople) {
  Table table({"KEY", "BEFORE", "AFTER", forPeople ? "APPLIES" : "COUNTS"});
  const std::vector<JsonBody> taken = listIn(response, "taken");
  const auto add = [&](const char* list, const char* before, const char* after, const std::string& counts) {
    for (const JsonBody& key : listIn(response, list)) {
      const auto value = [&](const char* name) {
        if (key.flag("secret") != true) return Span(cell(key, name));
        return Span("(secret)", Tone::Plain, isOfAbsentSink(taken, cell(key, "key"), name) ? "-" : "");
      };
      table.add({cell(key, "key"),
                 value(before),
                 value(after),
                 {counts.empty() ? (forPeople ? "not applied: " : "never: ") + cell(key, "reason") : counts,
                  counts == "now" ? Tone::Good : Tone::Warning}});
    }
  };
  add("taken", "before", "after", "now");
  add("restart", "before", "after", "after a restart of this node");
  add("cluster", "cluster", "configured", "");
  return table;
}

}  // namespace

void reload(const Session& session, const Arguments&) {
  const auto response = session.client.post("/v1/node/reload", "");
  const JsonBody changes = answerIn(checked(response));
  if (shown(session, response.body)) {
    const Table table = changesTable(changes, session.forPeople());
    table.empty() ? session.out.line("the configuration has not changed") : session.out.table(table);
    const std::vector<std::string> notes = changes.texts("notes");
    for (const std::string& note : notes) session.out.line({note, Tone::Warning});
    if (table.empty() && notes.empty() && session.forPeople())
      session.out.line(
          {"to load a replaced Lua script or sink plugin, run clusterkit sink reload NAME", Tone::Faint});
  }
  session.out.flush();
  if (const auto problems = changes.texts("problems"); !problems.empty())
    throw RequestRefused("all changes were applied, but: " + problems.front());
}

}  // namespace clusterkit::cli
