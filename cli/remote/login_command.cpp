// `clusterkit login` and `clusterkit logout`: save and remove the token for a node.

#include <istream>
#include <ostream>

#include "base/text.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/hidden_input.hpp"
#include "cli/common/node_access.hpp"
#include "cli/output/printable.hpp"
#include "http/client/checked_access.hpp"

namespace clusterkit::cli {
namespace {

std::string readToken(const Session& session) {
  const HiddenInput hidden;
  if (hidden.isTerminal())
    standardError().exact() << "token for " + printable(session.client.address()) + ": " << std::flush;
  std::string line;
  std::getline(session.in, line);
  // An invalid token is refused later.
  return http::parseToken(line).value_or(std::string(trimmed(line)));
}

std::vector<std::string> keptAs(const Session& session) {
  std::vector<std::string> all =
      session.nodes.empty() ? std::vector{session.client.address()} : session.nodes;
  for (std::string& address : all) address = loginAddress(address, session.client.access().get());
  return all;
}

}  // namespace

// Reads the token from the input, without an echo at a terminal. Asks the node whose token it is, and saves
// it.
void login(const Session& session, const Arguments&) {
  const auto known = session.client.access();
  Request request{.address = session.client.address(), .access = known ? *known : http::ClientAccess{}};
  request.access.tokenFile.clear();
  request.access.token = readToken(session);
  if (request.access.token.empty()) throw UsageError("login: there is no token on standard input");
  const auto client = clientFor(request.address, accessOf(request, Logins({})));
  const std::string body = checked(client->get("/v1/access/self"), "tokens");
  const std::string done = "logged in at " + session.client.address() + " as " + cell(answerIn(body), "by");
  for (const std::string& address : keptAs(session))
    Logins::ofUser(variableOfProcess).keep(address, request.access.token);
  session.output == Output::Json ? session.out.json(body) : session.out.line(done);
}

void logout(const Session& session, const Arguments&) {
  bool wasThere = false;
  for (const std::string& address : keptAs(session))
    wasThere |= Logins::ofUser(variableOfProcess).forget(address);
  session.out.line((wasThere ? "logged out at " : "there was no login at ") + session.client.address());
}

}  // namespace clusterkit::cli
