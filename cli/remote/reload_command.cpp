// `clusterkit reload`: makes the node reload its configuration.

#include "cli/common/answers.hpp"

namespace clusterkit::cli {
namespace {

Table changesTable(const JsonBody& answer) {
  Table table({"KEY", "BEFORE", "AFTER", "COUNTS"});
  const auto add = [&](const char* list, const char* before, const char* after, const std::string& counts) {
    for (const JsonBody& key : listIn(answer, list)) {
      const auto value = [&](const char* name) {
        return key.flag("secret") == true ? "(secret)" : cell(key, name);
      };
      table.add({cell(key, "key"),
                 value(before),
                 value(after),
                 {counts.empty() ? "never: " + cell(key, "reason") : counts,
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
  const auto answer = session.client.post("/v1/node/reload", "");
  if (answer.status == 404)
    throw RequestRefused("this node runs a version that cannot do this: send it SIGHUP, or upgrade it");
  const JsonBody changes = answerIn(checked(answer));
  if (shown(session, answer.body)) {
    const Table table = changesTable(changes);
    table.empty() ? session.out.line("the configuration has not changed") : session.out.table(table);
  }
  session.out.flush();
  if (const auto problems = changes.texts("problems"); !problems.empty())
    throw RequestRefused("all changes were applied, but: " + problems.front());
}

}  // namespace clusterkit::cli
