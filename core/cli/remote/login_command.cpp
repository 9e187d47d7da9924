// `clusterkit login` and `clusterkit logout`: the token for a node, typed once.
#include <iostream>

#include "base/text.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/hidden_input.hpp"
#include "cli/common/node_access.hpp"

namespace clusterkit::cli {
namespace {

std::string readToken(const Session& session) {
  const HiddenInput hidden;
  if (hidden.isTerminal()) std::cerr << "token for " << session.client.address() << ": " << std::flush;
  std::string line;
  std::getline(session.in, line);
  return std::string(trimmed(line));
}

std::string keptAs(const Session& session) {
  return loginAddress(session.client.address(), session.client.access().get());
}

}  // namespace

// Reads the token from the input, without an echo when that is a terminal, asks the node who has it, and keeps it.
void login(const Session& session, const Arguments&) {
  const auto known = session.client.access();
  Request request{.address = session.client.address(), .access = known ? *known : http::ClientAccess{}};
  request.access.tokenFile.clear();
  request.access.token = readToken(session);
  if (request.access.token.empty()) throw UsageError("login: there is no token on standard input");
  const auto client = clientFor(request.address, accessOf(request, Logins({})));
  const std::string body = checked(client->get("/v1/access/self"), "tokens");
  const std::string done = "logged in at " + session.client.address() + " as " + cell(answerIn(body), "by");
  Logins::ofUser(variableOfProcess).keep(keptAs(session), request.access.token);
  session.out << (session.output == Output::Json ? body : done) << "\n";
}

void logout(const Session& session, const Arguments&) {
  const bool wasThere = Logins::ofUser(variableOfProcess).forget(keptAs(session));
  session.out << (wasThere ? "logged out at " : "there was no login at ") << session.client.address() << "\n";
}

}  // namespace clusterkit::cli
