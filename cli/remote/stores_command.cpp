// Commands about the applications' stores: `stores`, `adopt`, `promote`.

#include <algorithm>
#include <set>

#include "base/reported_state.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/waiting.hpp"
#include "cli/output/words.hpp"
#include "cluster/model/node.hpp"
#include "cluster/model/state.hpp"
#include "cluster/model/stores.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

constexpr const char* kFollowMerge = "to follow it: clusterkit check --watch";

// A store's state is what its node last reported, which says nothing while the node is down.
Table applicationsTable(const Session& session, const std::vector<JsonBody>& applications) {
  std::set<std::string> down;
  if (session.forPeople() && !applications.empty())
    for (const JsonBody& node : listIn(answerIn(checked(session.client.get("/nodes?limit=1000"))), "nodes"))
      if (stateIn<NodeStatus>(node, "status") == NodeStatus::Down) down.insert(cell(node, "id"));
  Table table({"NODE", "STORE"});
  for (const JsonBody& application : applications) {
    const std::string node = cell(application, "node");
    table.add({node, down.contains(node) ? Span{"unknown: the node is down", Tone::Warning}
                                         : stateSpan(cell(application, "state"))});
  }
  return table;
}

void printApplications(const Session& session, const http::ClientAnswer& response) {
  const auto applications = shown(session, checked(response));
  if (!applications) return;
  session.out.table(applicationsTable(session, applications->objects("stores")),
                    "no application store has registered");
  for (const std::string& problem : applications->texts("problems")) {
    session.out.line();
    session.out.line({problem, Tone::Warning});
  }
}

// Names a followed server whose node is up, and which copy hooks cannot read yet.
std::optional<Pending> startingServer(const Session& session) {
  const http::ClientAnswer applications = session.client.get("/v1/stores"),
                           nodes = session.client.get("/nodes?limit=1000");
  if (applications.status != 200 || nodes.status != 200) return std::nullopt;
  std::set<std::string> started;
  for (const JsonBody& application : answerIn(applications.body).objects("stores")) {
    if (application.has("run")) return std::nullopt;  // The application is a ShardedStore.
    if (const auto state = stateIn<StoreState>(application, "state");
        state == StoreState::Running || state == StoreState::Failing)
      started.insert(cell(application, "node"));
  }
  for (const JsonBody& node : answerIn(nodes.body).objects("nodes"))
    if (const auto status = stateIn<NodeStatus>(node, "status");
        node.has("application") && node.number("weight") != 0U && status != NodeStatus::Down &&
        status != NodeStatus::Left && !started.contains(cell(node, "id")))
      return Pending{"the server of " + cell(node, "id") + " cannot be read yet"};
  return std::nullopt;
}

}  // namespace

void listApplications(const Session& session, const Arguments&) {
  printApplications(session, session.client.get("/v1/stores"));
}

void adopt(const Session& session, const Arguments& arguments) {
  const auto above = arguments.value("--above");
  const std::string query = above ? "?above=" + http::percentEncode(*above) : "";
  // A server that has just started passes its check within one interval. Otherwise the refusal names it.
  constexpr std::chrono::seconds kStartTimeout(15);
  if (!above) waitUntil(kStartTimeout, [&session] { return startingServer(session); });
  const http::ClientAnswer response = session.client.post("/v1/stores/adopt" + query, "");
  printApplications(session, response);
  const auto hasHooks = [](const JsonBody& application) { return application.flag("hooks") == true; };
  if (session.forPeople() && std::ranges::any_of(answerIn(response.body).objects("stores"), hasHooks))
    session.out.line(
        "the copy hooks merge the data of all servers, and each partition is offline until its merge is "
        "done; " +
        std::string(kFollowMerge));
}

void promote(const Session& session, const Arguments& arguments) {
  const std::string partition = arguments.has("--all") ? "" : "/" + http::percentEncode(arguments.word(0));
  const auto promoted = shownUnlessForPeople(
      session, checked(session.client.post("/v1/partitions" + partition + "/promote?lose_writes=true", "")));
  if (!promoted) return;
  if (partition.empty())
    session.out.line(
        "the partitions continue with the data of the running servers or stores, once that is merged; " +
        std::string(kFollowMerge));
  else if (stateIn<PartitionCondition>(*promoted, "state") == PartitionCondition::Offline)
    session.out.line(cell(*promoted, "id") +
                     " is offline until the data of the running servers or stores is merged; " +
                     kFollowMerge);
  else
    session.out.line(cell(*promoted, "id") + " continues with the primary " +
                     cell(*promoted, "primary_node"));
}

}  // namespace clusterkit::cli
