// `clusterkit login` and `clusterkit logout`: save and remove the token for a node and its cluster.

#include <chrono>
#include <istream>
#include <ostream>

#include "base/text.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/hidden_input.hpp"
#include "cli/common/node_access.hpp"
#include "cli/output/printable.hpp"
#include "http/client/checked_access.hpp"
#include "http/common/client_headers.hpp"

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

// Asks without the token. Behind a tunnel or a published port, a member's address may lead to another host.
bool belongsToCluster(const std::string& member, const std::string& cluster, http::ClientAccess access) try {
  constexpr std::chrono::seconds kTimeout{1};
  access.token.clear();
  http::HttpClient client(member, {kTimeout, kTimeout, 2 * kTimeout}, nullptr,
                          std::make_shared<const http::ClientAccess>(std::move(access)));
  const http::ClientAnswer response = client.get("/ready");
  const std::string* id = response.headers.find(http::kClusterHeader);
  return id != nullptr && *id == cluster;
} catch (const http::ClientError&) {
  return false;  // The user can log in there later.
}

// Returns the login names of the members that `self` lists, and that this machine reaches at their addresses.
std::vector<std::string> reachableMembers(const http::HttpClient& client, const http::ClientAnswer& self) {
  const std::string* cluster = self.headers.find(http::kClusterHeader);
  const std::string* listed = self.headers.find(http::kMembersHeader);
  if (cluster == nullptr || listed == nullptr) return {};
  http::ClientAccess access = *client.access();
  access.memory = nullptr;
  std::vector<std::string> members;
  for (const std::string& member : splitTrimmed(*listed, ','))
    if (!member.contains('/') && http::isAddress(member) && belongsToCluster(member, *cluster, access))
      members.push_back(loginAddress(member, &access));
  return members;
}

}  // namespace

// Reads the token from the input, without an echo at a terminal. Asks the node whose token it is, and saves
// it for the given addresses and the cluster's members.
void login(const Session& session, const Arguments&) {
  const auto known = session.client.access();
  Request request{.address = session.client.address(), .access = known ? *known : http::ClientAccess{}};
  request.access.tokenFile.clear();
  request.access.token = readToken(session);
  if (request.access.token.empty()) throw UsageError("login: there is no token on standard input");
  const auto client = clientFor(request.address, accessOf(request, Logins({})));
  const http::ClientAnswer self = client->get("/v1/access/self", {{http::kMembersHeader, "true"}});
  const std::string body = checked(self);
  const std::string done = "logged in at " + session.client.address() + " as " + cell(answerIn(body), "by");
  const Logins logins = Logins::ofUser(variableOfProcess);
  const std::vector<std::string> given = keptAs(session);
  for (const std::string& address : given) logins.keep(address, request.access.token);
  logins.share(given.front(), reachableMembers(*client, self));
  session.output == Output::Json ? session.out.json(body) : session.out.line(done);
}

void logout(const Session& session, const Arguments&) {
  bool wasThere = false;
  for (const std::string& address : keptAs(session))
    wasThere |= Logins::ofUser(variableOfProcess).forget(address);
  session.out.line((wasThere ? "logged out at " : "there was no login at ") + session.client.address());
}

}  // namespace clusterkit::cli
