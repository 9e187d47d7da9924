// Commands about the applications' stores: `stores`, `adopt`, `promote`.
#include <ostream>

#include "base/text.hpp"
#include "cli/common/answers.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

void printStores(const Session& session, const http::ClientAnswer& answer) {
  const auto stores = shown(session, checked(answer));
  if (!stores) return;
  session.out << tableOf(stores->objects("stores"), {{"NODE", "node"}, {"STORE", "state"}});
  for (const std::string& problem : stores->texts("problems"))
    session.out << "\n" << oneLine(problem) << "\n";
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
  print(session, session.client.post("/v1/partitions" + partition + "/promote?lose_writes=true", ""));
}

}  // namespace clusterkit::cli
