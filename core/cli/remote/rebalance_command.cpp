// Where partitions are, and how they move: `partitions`, `lookup`, `rebalance`.
#include <ostream>

#include "cli/common/answers.hpp"
#include "cli/groups/group_responses.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {

void partitions(const Session& session, const Arguments&) {
  if (const auto answer = shown(session, checked(session.client.get("/partitions"))))
    session.out << tableOf(listIn(*answer, "partitions"), {{"PARTITION", "id"},
                                                           {"PRIMARY", "primary_node"},
                                                           {"REPLICAS", "replica_nodes"},
                                                           {"EPOCH", "epoch"},
                                                           {"STATE", "state"}});
}

void lookup(const Session& session, const Arguments& arguments) {
  std::string target = "/v1/lookup?key=" + http::percentEncode(arguments.word(0));
  if (const auto group = arguments.value("--group")) target += "&group=" + http::percentEncode(*group);
  session.out << printable(checked(session.client.get(target))) << "\n";
}

void rebalance(const Session& session, const Arguments& arguments) {
  const std::string what = arguments.word(0, "start");
  if (what == "show")
    print(session, session.client.get("/v1/rebalance"));
  else if (what == "start" || what == "plan")
    print(session, session.client.post(what == "plan" ? "/v1/rebalance?dry_run=true" : "/v1/rebalance", ""));
  else if (what == "pause" || what == "resume" || what == "cancel")
    print(session, session.client.post("/v1/rebalance/" + what, ""));
  else
    throw UsageError("rebalance '" + what +
                     "': allowed are start, plan, show, pause, resume, cancel, settings");
}

}  // namespace clusterkit::cli
