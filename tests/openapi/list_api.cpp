// Lists the HTTP API for openapi_test.py. It prints a line for each route, the route's response to an unknown
// parameter, each error code, and each event type.
#include <iostream>
#include <limits>

#include "api/common/api_answers.hpp"
#include "api/common/cluster_identity.hpp"
#include "api/data/event_poll.hpp"
#include "api/support/every_route.hpp"
#include "api/support/fake_cluster.hpp"
#include "base/json_body.hpp"
#include "cluster/model/event.hpp"

namespace clusterkit::http {
namespace {

// What a route says about a parameter that it does not know: it names those that it takes.
std::string refusalOf(const Route& route) {
  Request request;
  request.method = route.method;
  request.query = "no_such_parameter=1";
  const std::vector<std::string> path{"1", "1"};
  const auto nobody = std::make_shared<Mailbox>(-1);
  nobody->close();
  Responder responder(nobody, {}, route.method);
  Call call{request, path, responder};
  try {
    route.endpoint(call);
  } catch (const RequestError& refused) {
    return refused.what();
  } catch (const JsonError& refused) {
    return refused.what();
  }
  return "accepted";
}

void listRoutes(test::FakeCluster& cluster) {
  test::EveryRoute routes(cluster);
  for (const Route* route : routes.all()) {
    const std::string name = test::nameOf(*route);
    std::cout << "route " << name << "\nrefusal " << name << ' ' << refusalOf(*route) << '\n';
  }
}

void listError(int status, std::string_view name) { std::cout << "error " << status << ' ' << name << '\n'; }

// The sets of codes have holes and no end that could be asked for, so every number is tried. One that is no
// ErrorCode counts as `internal`.
void listErrors(const ClusterState& state) {
  for (int number = 0; number <= std::numeric_limits<std::uint8_t>::max(); ++number) {
    const auto code = static_cast<ErrorCode>(number);
    if (nameOf(code) != nameOf(ErrorCode::internal) || code == ErrorCode::internal)
      listError(statusOf(code), nameOf(code));
    const auto outcome = static_cast<OutcomeCode>(number);
    if (toString(outcome).empty() || outcome == OutcomeCode::Applied) continue;
    const Error refusal = errorOf(Outcome{outcome, {}, 0, {}});
    if (!refusal.name.empty()) listError(statusOf(refusal.code), refusal.name);
  }
  for (const Error& named : {foreignData(""), wrongCluster(""), staleMap("")})
    listError(statusOf(named.code), named.name);
  const Response cut = historyCut(state, {EventSeq(0), {}});
  listError(cut.status, JsonBody(cut.body.view()).object("error")->requiredText("code"));
}

}  // namespace
}  // namespace clusterkit::http

int main() {
  clusterkit::http::test::FakeCluster cluster;
  clusterkit::http::listRoutes(cluster);
  clusterkit::http::listErrors(*cluster.state());
  for (const std::string_view type : clusterkit::eventTypes()) std::cout << "event " << type << '\n';
}
