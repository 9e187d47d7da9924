// `clusterkit sessions`, `session end`, `locks` and `locks resume`.
#include "cli/common/answers.hpp"
#include "cli/common/pages.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {

void sessions(const Session& session, const Arguments&) {
  printPages(session, {"/v1/sessions?limit=1000", "sessions"},
             {{"SESSION", "id"}, {"NAME", "name"}, {"TTL", "ttl"}, {"NODE", "node"}}, "-", "no sessions");
}

void endSession(const Session& session, const Arguments& arguments) {
  printDone(session, checked(session.client.del("/v1/sessions/" + http::percentEncode(arguments.word(0)))),
            "session " + arguments.word(0) + " has ended");
}

void listLocks(const Session& session, const Arguments&) {
  const std::vector<Column> columns{{"KEY", "key"},   {"SPACE", "space"}, {"SESSION", "session"},
                                    {"NAME", "name"}, {"INDEX", "index"}, {"VALUE", "value"}};
  printPages(session, {"/v1/locks?limit=1000", "locks"}, columns, "-", "no locks are held");
}

void resumeLocks(const Session& session, const Arguments&) {
  printDone(session, checked(session.client.post("/v1/locks/resume", "")), "locks are granted again");
}

}  // namespace clusterkit::cli
