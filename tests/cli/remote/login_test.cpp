// `clusterkit login` keeps a token that the node knows, for this node and this user alone.
#include <gmock/gmock.h>
#include <stdlib.h>

#include <sstream>

#include "cli/common/node_access.hpp"
#include "cli/invocation.hpp"
#include "http/common/client_headers.hpp"
#include "http/support/answering_server.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::cli {
namespace {

using testing::HasSubstr;

http::Response self(const http::Request& request) {
  if (request.path != "/v1/access/self") return http::test::refusal(404, "not_found");
  if (http::test::shownBy(request) != "Bearer ck.ann.secret") return http::test::refusal(401, "unauthorized");
  return http::jsonResponse(R"({"by":"token ann","rules":["nodes=read"]})");
}

class Login : public testing::Test {
 protected:
  Login() { ::setenv("XDG_CONFIG_HOME", home_.path().c_str(), 1); }
  ~Login() override { ::unsetenv("XDG_CONFIG_HOME"); }

  std::string run(const std::string& command, const std::string& typed = "") const {
    return runAt(node_.address(), command, typed);
  }
  static std::string runAt(const std::string& address, const std::string& command,
                           const std::string& typed = "") {
    std::istringstream in(typed);
    std::ostringstream out;
    http::HttpClient client(address);
    try {
      const Invocation call = invocationOf({command});
      Printer printer(out);
      call.command.run({client, Output::Table, in, printer}, call.arguments);
    } catch (const std::runtime_error& error) {
      return error.what();
    }
    return out.str();
  }
  // What a later command would show to the node.
  std::string tokenFile(const std::string& address) const {
    const auto access = accessOf({.address = address}, Logins::ofUser(variableOfProcess));
    return access ? access->tokenFile : "";
  }

  const test::TempDir home_;
  const http::test::AnsweringServer node_{self};
};

TEST_F(Login, IsForTheCommandsThatFollow) {
  EXPECT_EQ(run("login", "ck.ann.secret\n"), "logged in at " + node_.address() + " as token ann\n");
  const std::string file = tokenFile(node_.address());
  EXPECT_EQ(test::readFile(file), "ck.ann.secret\n");
  EXPECT_EQ(tokenFile("http://" + node_.address() + "/"), file);
  EXPECT_EQ(tokenFile("https://" + node_.address()), "");
  EXPECT_EQ(tokenFile("127.0.0.1:1"), "");
  EXPECT_EQ(std::filesystem::status(file).permissions(), std::filesystem::perms(0600));
  EXPECT_EQ(run("logout"), "logged out at " + node_.address() + "\n");
  EXPECT_EQ(tokenFile(node_.address()), "");
  EXPECT_THAT(run("logout"), HasSubstr("there was no login"));
}

TEST_F(Login, ServesTheMembersThatProveToBeOfItsCluster) {
  const auto inCluster = [](const std::string& id) {
    return [id](const http::Request&) { return http::jsonResponse("{}").with(http::kClusterHeader, id); };
  };
  const http::test::AnsweringServer member(inCluster("00000000000000a1")),
      other(inCluster("00000000000000b2"));
  const std::string listed = member.address() + "," + other.address() + ",127.0.0.1:1";
  const http::test::AnsweringServer local([&listed](const http::Request& request) {
    return self(request).with(http::kClusterHeader, "00000000000000a1").with(http::kMembersHeader, listed);
  });
  runAt(local.address(), "login", "ck.ann.secret\n");
  EXPECT_EQ(test::readFile(tokenFile(member.address())), "ck.ann.secret\n");
  EXPECT_EQ(tokenFile(other.address()), "");
  EXPECT_EQ(tokenFile("127.0.0.1:1"), "");
  EXPECT_EQ(http::test::shownBy(other.asked().at(0)), "");
  runAt(member.address(), "logout");
  EXPECT_TRUE(std::filesystem::is_empty(home_.path() / "clusterkit"));
}

TEST_F(Login, KeepsNoTokenThatTheNodeRefuses) {
  run("login", "ck.ann.secret\n");
  EXPECT_THAT(run("login", "ck.bob.secret\n"), HasSubstr("unauthorized (unauthorized)"));
  EXPECT_EQ(run("login", "\n"), "login: there is no token on standard input");
  EXPECT_EQ(test::readFile(tokenFile(node_.address())), "ck.ann.secret\n");
}

TEST_F(Login, RefusesATokenThatOthersMayRead) {
  run("login", "ck.ann.secret\n");
  const std::string file = tokenFile(node_.address());
  std::filesystem::permissions(file, std::filesystem::perms(0640));
  try {
    tokenFile(node_.address());
    FAIL() << "the token was used";
  } catch (const UsageError& error) {
    EXPECT_THAT(error.what(), HasSubstr("run: chmod 600 '" + file + "'"));
  }
}

TEST(NodeAccess, KnowsWhereATokenCouldBeRead) {
  const http::ClientAccess plain{.token = "t"}, tls{.tokenFile = "f", .scheme = http::Scheme::Tls}, nobody;
  for (const char* address : {"node1:8080", "http://node1:8080/", "10.0.0.1:8080", "127.example:80"})
    EXPECT_TRUE(showsTokenInTheClear(address, &plain)) << address;
  for (const char* address :
       {"https://node1:8080", "127.0.0.1:8080", "http://localhost:8080", "[::1]:80", ":80"})
    EXPECT_FALSE(showsTokenInTheClear(address, &plain)) << address;
  EXPECT_FALSE(showsTokenInTheClear("node1:8080", &tls));
  EXPECT_TRUE(showsTokenInTheClear("http://node1:8080", &tls));
  EXPECT_FALSE(showsTokenInTheClear("node1:8080", &nobody));
}

TEST_F(Login, SaysThatANodeIsTooOld) {
  const http::test::AnsweringServer old(
      [](const http::Request&) { return http::test::refusal(404, "not_found"); });
  std::istringstream in("ck.ann.secret");
  std::ostringstream out;
  http::HttpClient client(old.address());
  const Invocation login = invocationOf({"login"});
  Printer printer(out);
  EXPECT_THROW(login.command.run({client, Output::Table, in, printer}, login.arguments), RequestRefused);
}

}  // namespace
}  // namespace clusterkit::cli
