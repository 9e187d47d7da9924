// Commands about the applications' stores: `stores`, `adopt`, `promote`.

#include "cli/common/answers.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

void printStores(const Session& session, const http::ClientAnswer& answer) {
  const auto stores = shown(session, checked(answer));
  if (!stores) return;
  session.out.table(tableOf(stores->objects("stores"), {{"NODE", "node"}, {"STORE", "state", Column::State}}),
                    "no application store has registered");
  for (const std::string& problem : stores->texts("problems")) {
    session.out.line();
    session.out.line({problem, Tone::Warning});
  }
}

}  // namespace

void listStores(const Session& session, const Arguments&) {
  printStores(session, session.client.get("/v1/stores"));
}

void adopt(const Session& session, const Arguments& arguments) {
  const auto above = arguments.value("--above");
  const std::string query = above ? "?above=" + http::percentEncode(*above) : "";
  printStores(session, session.client.post("/v1/stores/adopt" + query, ""));
}

void promote(const Session& session, const Arguments& arguments) {
  const std::string partition =
      arguments.word(0) == "--all" ? "" : "/" + http::percentEncode(arguments.word(0));
  const auto promoted = shownUnlessForPeople(
      session, checked(session.client.post("/v1/partitions" + partition + "/promote?lose_writes=true", "")));
  if (!promoted) return;
  session.out.line(partition.empty()
                       ? "the partitions continue without the application stores that they were waiting for"
                       : cell(*promoted, "id") + " continues with the primary " +
                             cell(*promoted, "primary_node"));
}

}  // namespace clusterkit::cli
