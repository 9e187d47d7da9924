// `clusterkit sessions`, `session end` and `locks resume`.
#include "cli/common/answers.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {

void sessions(const Session& session, const Arguments&) {
  printPages(session, "/v1/sessions?limit=1000", "sessions",
             {{"SESSION", "id"}, {"NAME", "name"}, {"TTL", "ttl"}, {"NODE", "node"}}, "-");
}

void endSession(const Session& session, const Arguments& arguments) {
  print(session, session.client.del("/v1/sessions/" + http::percentEncode(arguments.word(0))));
}

void resumeLocks(const Session& session, const Arguments&) {
  print(session, session.client.post("/v1/locks/resume", ""));
}

}  // namespace clusterkit::cli
