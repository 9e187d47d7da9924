// Commands about the applications' stores: `stores`, `adopt`, `promote`.

#include <algorithm>
#include <set>

#include "cli/common/answers.hpp"
#include "cli/output/words.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

constexpr const char* kFollowMerge = "to follow it: clusterkit check --watch";

// A store's state is what its node last reported, which says nothing while the node is down.
Table storesTable(const Session& session, const std::vector<JsonBody>& stores) {
  std::set<std::string> down;
  if (session.forPeople() && !stores.empty())
    for (const JsonBody& node : listIn(answerIn(checked(session.client.get("/nodes?limit=1000"))), "nodes"))
      if (node.text("status") == "down") down.insert(cell(node, "id"));
  Table table({"NODE", "STORE"});
  for (const JsonBody& store : stores) {
    const std::string node = cell(store, "node");
    table.add({node, down.contains(node) ? Span{"unknown: the node is down", Tone::Warning}
                                         : stateSpan(cell(store, "state"))});
  }
  return table;
}

void printStores(const Session& session, const http::ClientAnswer& answer) {
  const auto stores = shown(session, checked(answer));
  if (!stores) return;
  session.out.table(storesTable(session, stores->objects("stores")), "no application store has registered");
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
  const http::ClientAnswer answer = session.client.post("/v1/stores/adopt" + query, "");
  printStores(session, answer);
  const auto hasHooks = [](const JsonBody& store) { return store.flag("hooks") == true; };
  if (session.forPeople() && std::ranges::any_of(answerIn(answer.body).objects("stores"), hasHooks))
    session.out.line(
        "the copy hooks merge the data of all servers, and each partition is offline until its merge is "
        "done; " +
        std::string(kFollowMerge));
}

void promote(const Session& session, const Arguments& arguments) {
  const std::string partition =
      arguments.word(0) == "--all" ? "" : "/" + http::percentEncode(arguments.word(0));
  const auto promoted = shownUnlessForPeople(
      session, checked(session.client.post("/v1/partitions" + partition + "/promote?lose_writes=true", "")));
  if (!promoted) return;
  if (partition.empty())
    session.out.line(
        "the partitions continue with the data of the running servers or stores, once that is merged; " +
        std::string(kFollowMerge));
  else if (promoted->text("state") == "offline")
    session.out.line(cell(*promoted, "id") +
                     " is offline until the data of the running servers or stores is merged; " +
                     kFollowMerge);
  else
    session.out.line(cell(*promoted, "id") + " continues with the primary " +
                     cell(*promoted, "primary_node"));
}

}  // namespace clusterkit::cli
