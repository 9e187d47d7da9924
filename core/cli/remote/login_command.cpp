#include "cli/remote/login_command.hpp"

#include <Poco/JSON/Object.h>
#include <Poco/JSON/Parser.h>

#include <iostream>

#include "base/text.hpp"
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

void login(const Session& session, const std::vector<std::string>&) {
  const auto known = session.client.access();
  Request request{.address = session.client.address(), .access = known ? *known : http::ClientAccess{}};
  request.access.tokenFile.clear();
  request.access.token = readToken(session);
  if (request.access.token.empty()) throw UsageError("login: there is no token on standard input");
  const auto client = clientFor(request.address, accessOf(request, Logins({})));
  const http::ClientAnswer answer = client->get("/v1/access/self");
  if (answer.status == 404)
    throw RequestRefused("this node runs a version without tokens: upgrade it, or ask another one");
  const std::string body = checked(answer);
  const auto self = Poco::JSON::Parser().parse(body).extract<Poco::JSON::Object::Ptr>();
  Logins::ofUser(variableOfProcess).keep(keptAs(session), request.access.token);
  session.out << (session.output == Output::Json ? body
                                                 : "logged in at " + session.client.address() + " as " +
                                                       self->getValue<std::string>("by"))
              << "\n";
}

void logout(const Session& session, const std::vector<std::string>&) {
  const bool wasThere = Logins::ofUser(variableOfProcess).forget(keptAs(session));
  session.out << (wasThere ? "logged out at " : "there was no login at ") << session.client.address() << "\n";
}

}  // namespace clusterkit::cli
