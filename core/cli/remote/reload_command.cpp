// `clusterkit reload`: the asked node takes its configuration as it is now.
#include <ostream>

#include "cli/common/answers.hpp"
#include "cli/common/table.hpp"

namespace clusterkit::cli {
namespace {

std::string changesTable(const JsonBody& answer) {
  Table table({"KEY", "BEFORE", "AFTER", "COUNTS"});
  bool any = false;
  const auto add = [&](const char* list, const char* before, const char* after, const std::string& counts) {
    for (const JsonBody& key : listIn(answer, list)) {
      const auto value = [&](const char* name) {
        return key.flag("secret") == true ? "(secret)" : cell(key, name);
      };
      table.add({cell(key, "key"), value(before), value(after),
                 counts.empty() ? "never: " + cell(key, "reason") : counts});
      any = true;
    }
  };
  add("taken", "before", "after", "now");
  add("restart", "before", "after", "after a restart of this node");
  add("cluster", "cluster", "configured", "");
  return any ? table.text() : "the configuration has not changed\n";
}

}  // namespace

void reload(const Session& session, const Arguments&) {
  const auto answer = session.client.post("/v1/node/reload", "");
  if (answer.status == 404)
    throw RequestRefused("this node runs a version that cannot do this: send it SIGHUP, or upgrade it");
  const JsonBody changes = answerIn(checked(answer));
  session.out << (session.output == Output::Json ? answer.body + "\n" : changesTable(changes)) << std::flush;
  if (const auto problems = changes.texts("problems"); !problems.empty())
    throw RequestRefused("all is taken, but: " + problems.front());
}

}  // namespace clusterkit::cli
