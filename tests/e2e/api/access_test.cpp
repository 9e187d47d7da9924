// An operator closes a cluster to all who have no token, and loses his own.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;
using testing::Not;

class Access : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(eventually([&] { return node_.put("key", "value").status == 200; }));
  }
  // In a shell; $CK is the command, and it runs in the test's folder.
  Finished shell(const std::string& line) const {
    return runToEnd({"/bin/bash", "-c", "cd " + cluster_.folder().string() + " && " + line}, 20s,
                    {{"CK", cliPath()}, {"CLUSTERKIT_ADDRESS", node_.address()}});
  }
  // Returns the token in this file, without its line break.
  static std::string parseToken(const fs::path& file) {
    const std::string text = readFile(file);
    return text.substr(0, text.find('\n'));
  }
  HttpAnswer ask(const std::string& method, const std::string& target, const std::string& token,
                 const std::string& body = "") const {
    std::map<std::string, std::string> headers;
    if (!token.empty()) headers["Authorization"] = "Bearer " + token;
    return node_.send({method, target, body, headers});
  }

  TestCluster cluster_;
  TestNode& node_ = cluster_.addStarted({{"log.level", "debug"}});
};

TEST_F(Access, IsClosedWithATokenWhoseSecretStandsNowhereElse) {
  const Finished made =
      shell("$CK token new root admin=write values=read events=read snapshots=read --expires 90d >token");
  EXPECT_THAT(made.output,
              HasSubstr("root may admin=write values=read events=read snapshots=read, until 20"));
  const std::string root = parseToken(cluster_.folder() / "token");
  const std::string secret = root.substr(root.rfind('.') + 1);
  ASSERT_EQ(secret.size(), 43U) << root;

  EXPECT_THAT(shell("$CK access close").output, HasSubstr("closed  1"));
  EXPECT_EQ(ask("GET", "/v1/kv/key", "").status, 401);
  EXPECT_THAT(shell("$CK kv get key").output, HasSubstr("authentication is required"));
  EXPECT_EQ(ask("GET", "/v1/kv/key", root + "x").status, 401);
  EXPECT_EQ(ask("GET", "/v1/kv/key", root).body, "value");
  EXPECT_THAT(ask("PUT", "/v1/kv/key", root, "new").body,
              HasSubstr("token 'root' lacks the permission values:key=write"));

  for (const char* target :
       {"/v1/tokens", "/v1/tokens/root", "/v1/access/self", "/v1/events?since=0", "/v1/snapshot"})
    EXPECT_THAT(ask("GET", target, root).body, Not(HasSubstr(secret))) << target;
  EXPECT_EQ(node_.stop(), 0);
  EXPECT_THAT(node_.log(), Not(HasSubstr(secret)));
  for (const auto& entry : fs::recursive_directory_iterator(node_.dataDir())) {
    if (!entry.is_regular_file()) continue;
    EXPECT_FALSE(readFile(entry.path()).find(secret) != std::string::npos) << entry.path();
  }
}

TEST_F(Access, IsRegainedOnTheMachineOfANode) {
  ASSERT_EQ(shell("$CK token new root admin=write >token && $CK access close").exitCode, 0);
  const fs::path file = node_.dataDir() / "operator.token";
  const std::string first = parseToken(file);
  struct stat facts {};
  ASSERT_EQ(::stat(file.c_str(), &facts), 0);
  EXPECT_EQ(facts.st_mode & 0777, 0600U);

  node_.kill9();
  node_.start();
  ASSERT_TRUE(eventually([&] { return node_.ready(); }));
  EXPECT_EQ(ask("GET", "/nodes", "").status, 401) << "still closed";
  EXPECT_THAT(ask("GET", "/nodes", first).body, HasSubstr("read operator.token again"));
  const HttpAnswer made =
      ask("PUT", "/v1/tokens/root?replace=true", parseToken(file), R"({"rules":["admin=write"]})");
  EXPECT_EQ(made.status, 200) << made.body;
  EXPECT_THAT(made.body, HasSubstr(R"("created_by":"operator of node-1")"));
  EXPECT_EQ(ask("GET", "/v1/access", parseToken(cluster_.folder() / "token")).status, 401) << "replaced";
}

}  // namespace
}  // namespace clusterkit::test
