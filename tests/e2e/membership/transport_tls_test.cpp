// Tests nodes that use mutual TLS with the files of `clusterkit new certificates`, and a cluster that changes
// its transport.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <fstream>

#include "base/text.hpp"
#include "e2e/support/node_log.hpp"
#include "e2e/support/test_cluster.hpp"
#include "net/named_key.hpp"
#include "support/answering_server.hpp"
#include "support/full_listener.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;

class Transports : public testing::Test {
 protected:
  Transports() { certify("certificates"); }

  static std::string run(std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), cliPath());
    const Finished command = runToEnd(arguments);
    EXPECT_EQ(command.exitCode, 0) << command.output;
    return command.output;
  }
  std::string file(const std::string& name) const { return (cluster_.folder() / name).string(); }
  void certify(const std::string& directory) const {
    run({"new", "certificates", file(directory), "node-1", "node-2", "node-3", "node-4", "--client",
         "alice"});
  }
  void useTls(TestNode& node, const std::string& holder) const {
    node.set("plugins.transport", "tls");
    node.set("transport.certificate", file("certificates/" + holder + ".pem"));
    node.set("transport.key", file("certificates/" + holder + ".key"));
    node.set("transport.authorities", file("certificates/authority.pem"));
  }
  void use(const std::string& transport, TestNode& node) const {
    if (transport == "tls") return useTls(node, node.id());
    node.set("plugins.transport", transport);
    for (const char* key : {"transport.certificate", "transport.key", "transport.authorities"})
      node.unset(key);
  }
  void startThree(const std::string& transport, const Settings& settings = {}) {
    for (int i = 0; i < 3; ++i) use(transport, cluster_.add(settings));
    for (std::size_t i = 1; i <= 3; ++i) cluster_.node(i).start();
    ASSERT_TRUE(eventually([&] { return cluster_.allActive(3) && cluster_.allVote(3); }));
  }

  HttpAnswer ask(const TestNode& node, HttpRequest request) const {
    if (!token_.empty()) request.headers["Authorization"] = "Bearer " + token_;
    return node.send(request);
  }
  bool writes(const TestNode& node, const std::string& key) const {
    return eventually(
        [&] { return ask(node, {.method = "PUT", .target = "/v1/kv/" + key, .body = key}).status == 200; });
  }
  bool has(const TestNode& node, const std::string& key) const {
    return eventually([&] { return ask(node, {.target = "/v1/kv/" + key}).body == key; });
  }
  // The cluster's id and the member's.
  std::string identityOf(const TestNode& node) const {
    const std::string status = ask(node, {.target = "/v1/status"}).body;
    return status.substr(status.find("\"cluster\":{"), 36) + status.substr(status.find("\"member\":"), 28);
  }

  void changeAllTo(const std::string& transport) {
    const std::vector<TestNode*> nodes = cluster_.running();
    const std::string key = "before-change-" + std::to_string(++changes_);
    ASSERT_TRUE(writes(*nodes.front(), key));
    std::vector<std::string> identities;
    for (TestNode* node : nodes) {
      ASSERT_TRUE(has(*node, key));
      identities.push_back(identityOf(*node));
    }
    for (TestNode* node : nodes) node->stop();
    for (TestNode* node : nodes) use(transport, *node);
    for (TestNode* node : nodes) node->start();
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      ASSERT_TRUE(writes(*nodes[i], "after-change")) << transport;
      EXPECT_TRUE(has(*nodes[i], key) && has(*nodes[i], "before-change-1"));
      EXPECT_EQ(identityOf(*nodes[i]), identities[i]);
    }
  }

  TestCluster cluster_;
  std::string token_;
  int changes_ = 0;
};

TEST_F(Transports, NodesWithTlsTakeTheFilesOfTheirApiAndOutliveTheirLeader) {
  run({"new", "secret", file("secret")});
  for (const std::string id : {"node-1", "node-2", "node-3"}) {
    TestNode& node = cluster_.add({{"cluster.secret_file", file("secret")},
                                   {"http.tls_certificate", file("certificates/" + id + ".pem")},
                                   {"http.tls_key", file("certificates/" + id + ".key")},
                                   {"http.tls_authorities", file("certificates/authority.pem")},
                                   {"http.also_plain", "true"}});
    node.set("plugins.transport", "tls");
    node.start();
  }
  ASSERT_TRUE(eventually([&] { return cluster_.allActive(3) && cluster_.allVote(3); }));
  TestNode& leader = cluster_.leader();
  EXPECT_TRUE(logs(leader, HasSubstr("keys=\"certificate of " + leader.id() + "\"")));
  EXPECT_THAT(run({"--address", leader.address(), "reload"}), testing::Not(HasSubstr("transport.")));
  ASSERT_TRUE(writes(leader, "before"));
  leader.kill9();
  ASSERT_TRUE(writes(*cluster_.running().front(), "after"));
  leader.start();
  EXPECT_TRUE(has(leader, "before") && has(leader, "after"));
}

TEST_F(Transports, ARunningClusterMovesToAnotherAuthority) {
  startThree("tls");
  certify("next");
  const auto replace = [&](const std::string& name, const std::string& text) {
    std::ofstream(file("certificates/" + name)) << text;
  };
  const auto allHaveRead = [&](std::size_t times) {
    for (const TestNode* node : cluster_.running()) {
      const std::string log = node->log();
      std::size_t found = 0;
      for (std::size_t at = 0; (at = log.find("transport_files_read", at + 1)) != std::string::npos;) ++found;
      if (found < times) return false;
    }
    return true;
  };
  const std::string next = readFile(file("next/authority.pem"));
  replace("authority.pem", readFile(file("certificates/authority.pem")) + next);
  ASSERT_TRUE(eventually([&] { return allHaveRead(1); }));
  for (const TestNode* node : cluster_.running())
    for (const char* ending : {".pem", ".key"})
      replace(node->id() + ending, readFile(file("next/" + node->id() + ending)));
  ASSERT_TRUE(eventually([&] { return allHaveRead(2); }));
  replace("authority.pem", next);
  ASSERT_TRUE(eventually([&] { return allHaveRead(3); }));
  // Open connections have shown the old certificates, and are replaced.
  EXPECT_TRUE(eventually([&] {
    const std::string all = cluster_.node(1).log() + cluster_.node(2).log() + cluster_.node(3).log();
    return all.find("which is not among the CAs") != std::string::npos;
  }));
  for (const TestNode* node : cluster_.running()) EXPECT_TRUE(writes(*node, node->id()));

  TestNode& fresh = cluster_.add();
  useTls(fresh, "node-4");
  EXPECT_THAT(fresh.checkConfig().output, HasSubstr("node-4.pem: its certificate was signed by"));
}

TEST_F(Transports, AMembersDirectoryWithAnotherCertificateIsRefusedByName) {
  startThree("tls");
  TestNode &node = cluster_.node(3), &other = cluster_.node(1);
  node.stop();
  useTls(node, "alice");
  EXPECT_THAT(node.checkConfig().output, HasSubstr("a node needs serverAuth and clientAuth"));
  useTls(node, "node-4");
  node.start();
  EXPECT_TRUE(logs(node, HasSubstr("transport_name_changed")));
  const std::string reason = "its certificate is of 'node-4', and the member is known as 'node-3'";
  EXPECT_TRUE(logs(other, HasSubstr("cannot talk with this node: " + reason)));
  const auto peer = node.json("/v1/status")->getObject("peer");
  const std::string join =
      R"({"node":{"id":"node-3","ip":")" + node.address() + R"(","version":"9.0.0+level.9","member":")" +
      node.json("/v1/status")->getObject("node")->getValue<std::string>("member") + R"(","boot":")" +
      peer->getValue<std::string>("boot") + R"("},"transport_address":")" + node.transportAddress() +
      R"(","transport_key":")" + peer->getValue<std::string>("transport_key") + R"("})";
  EXPECT_TRUE(eventually([&] {
    return other.send({.method = "POST", .target = "/join", .body = join}).body.find(reason) !=
           std::string::npos;
  }));
  const std::string nameless = join.substr(0, join.find(R"(,"transport_key")")) + "}";
  EXPECT_THAT(other.send({.method = "POST", .target = "/join", .body = nameless}).body,
              HasSubstr("the node names no certificate"));
  ASSERT_TRUE(writes(other, "meanwhile"));
  EXPECT_NE(node.get("/v1/kv/meanwhile?consistency=local").body, "meanwhile");

  node.stop();
  useTls(node, "node-3");
  node.start();
  EXPECT_TRUE(has(node, "meanwhile"));
}

TEST_F(Transports, AMemberIsFollowedOnlyWithItsCertificateAndItsNewestDirectory) {
  startThree("tls");
  TestNode& node = cluster_.node(1);
  const auto status = cluster_.node(3).json("/v1/status");
  const auto member = status->getObject("node")->getValue<std::string>("member");
  const auto boot = status->getObject("peer")->getValue<std::string>("boot");
  const FullListener first, second;
  const std::string wrongPlace = "127.0.0.1:" + std::to_string(first.port());
  const std::string rightPlace = "127.0.0.1:" + std::to_string(second.port());
  // Without a cluster, so that nobody is told that its certificate does not fit.
  const auto claim = [&](const std::string& place, const std::string& name, const std::string& ofBoot) {
    return httpOk(R"({"role":"follower","cluster":{},"node":{"id":"node-3","member":")" + member +
                  R"("},"peer":{"transport_address":")" + place + R"(","boot":")" + ofBoot +
                  R"(","transport_key":")" + hexOfBytes(net::namedKey(name)) + R"("}})");
  };
  const std::array claims{claim(wrongPlace, "node-4", boot), claim(wrongPlace, "node-3", "01"),
                          claim(wrongPlace, "node-3", "01"), claim(rightPlace, "node-3", boot)};
  std::size_t asked = 0;
  const AnsweringServer seed(
      [&](const std::string&) { return claims[std::min(asked++, claims.size() - 1)]; });
  for (TestNode* each : cluster_.running()) each->stop();
  node.set("cluster.seeds", seed.address());
  node.start();
  ASSERT_TRUE(logs(node, HasSubstr(rightPlace)));
  const std::string log = node.log();
  EXPECT_THAT(log, testing::Not(HasSubstr(wrongPlace)));
  EXPECT_THAT(log, HasSubstr("is an older copy"));
  EXPECT_EQ(log.find("is an older copy"), log.rfind("is an older copy")) << "it is said once";
}

TEST_F(Transports, AClusterOfOneMayTakeAnotherName) {
  TestNode& node = cluster_.add();
  useTls(node, "node-1");
  node.start();
  ASSERT_TRUE(writes(node, "before"));
  node.stop();
  useTls(node, "node-4");
  node.start();
  TestNode& second = cluster_.add();
  use("tls", second);
  second.start();
  EXPECT_TRUE(has(second, "before"));
}

TEST_F(Transports, AJoinWithAnotherTransportOrConsensusIsRefusedByName) {
  TestNode& founder = cluster_.addStarted();
  TestNode& candidate = cluster_.add();
  use("tls", candidate);
  candidate.start();
  EXPECT_TRUE(
      logs(candidate, HasSubstr("join refused: plugins.transport: the node has 'tls', node-1 has 'zmq'")));
  EXPECT_EQ(founder.status("node-2"), "");
  const HttpAnswer response =
      founder.send({.method = "POST",
                    .target = "/join",
                    .body = R"({"node":{"id":"node-2","ip":")" + candidate.address() +
                            R"(","member":"07"},"transport_address":")" + candidate.transportAddress() +
                            R"(","transport":"zmq","consensus":"paxos"})"});
  EXPECT_EQ(response.status, 409);
  EXPECT_THAT(response.body, HasSubstr("plugins.consensus: the node has 'paxos', node-1 has 'raft'"));
}

TEST_F(Transports, AMemberThatRestartsWithAnotherOneIsNamedUntilItFitsAgain) {
  startThree("zmq");
  TestNode &node = cluster_.node(3), &other = cluster_.node(1);
  const auto checkNamesIt = [&] {
    return runToEnd({cliPath(), "--address", other.address(), "check"})
               .output.find("plugins.transport: node-3 has 'tls', this node has 'zmq'") != std::string::npos;
  };
  for (TestNode* each : cluster_.running()) each->stop();
  use("tls", node);
  node.start();
  ASSERT_TRUE(logs(node, HasSubstr("former_transport_not_started")));
  other.start();
  cluster_.node(2).start();
  EXPECT_TRUE(logs(node, HasSubstr("plugins.transport: node-1 has 'zmq', this node has 'tls'")));
  EXPECT_TRUE(
      eventually([&] { return other.get("/ready").body.find("plugins.transport") != std::string::npos; }));
  EXPECT_TRUE(checkNamesIt());
  node.stop();
  use("zmq", node);
  node.start();
  EXPECT_TRUE(eventually(
      [&] { return other.get("/ready").body.find("plugins.transport") == std::string::npos; }, 30s));
}

TEST_F(Transports, AClusterChangesToTlsAndBackAlsoWhileAMemberIsDown) {
  startThree("zmq");
  TestNode& away = cluster_.node(3);
  away.kill9();
  ASSERT_NO_FATAL_FAILURE(changeAllTo("tls"));
  use("tls", away);
  away.start();
  ASSERT_TRUE(writes(away, "back"));
  changeAllTo("zmq");
}

TEST_F(Transports, AClosedClusterChangesToTlsAndBackAndStaysClosed) {
  run({"new", "secret", file("secret")});
  startThree("zmq", {{"cluster.secret_file", file("secret")}});
  const TestNode& first = cluster_.node(1);
  const std::string made = run(
      {"--address", first.address(), "token", "new", "root", "admin=write", "nodes=read", "values=write"});
  token_ = made.substr(made.find("ck.root."));
  token_.resize(token_.find('\n'));
  ASSERT_EQ(runToEnd({cliPath(), "--address", first.address(), "access", "close"}, 20s,
                     {{"CLUSTERKIT_TOKEN", token_}})
                .exitCode,
            0)
      << made;
  for (const char* transport : {"tls", "zmq"}) {
    ASSERT_NO_FATAL_FAILURE(changeAllTo(transport));
    for (const TestNode* node : cluster_.running()) EXPECT_EQ(node->put("stranger", "no").status, 401);
  }
}

}  // namespace
}  // namespace clusterkit::test
