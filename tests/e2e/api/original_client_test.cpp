// Clients of the original ClusterKit ask GET /cluster, hash keys by themselves and then talk to the
// application's servers. This one takes the same steps as those in its examples `sync` and `async`.
#include <Poco/Dynamic/Var.h>
#include <Poco/JSON/Array.h>
#include <Poco/JSON/Parser.h>
#include <Poco/MD5Engine.h>
#include <Poco/URI.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

using Poco::JSON::Array;
using Poco::JSON::Object;

// It reads JSON into typed fields, and a field of another type is an error to it.
std::string text(const Object::Ptr& object, const std::string& name) {
  const Poco::Dynamic::Var value = object->get(name);
  EXPECT_TRUE(value.isString()) << name;
  return value.toString();
}

class OriginalClient {
 public:
  explicit OriginalClient(const TestNode& node) {
    const Object::Ptr response = node.json("/cluster");
    const Object::Ptr hash = response->getObject("hash_config");
    EXPECT_EQ(text(hash, "algorithm"), "md5") << "the only one that it knows";
    EXPECT_TRUE(hash->get("modulo").isInteger());
    modulo_ = hash->getValue<std::uint32_t>("modulo");
    format_ = text(hash, "format");
    const Object::Ptr cluster = response->getObject("cluster");
    for (const auto& entry : *cluster->getArray("nodes")) {
      const auto& known = entry.extract<Object::Ptr>();
      nodes_[text(known, "id")] = known;
    }
    for (const auto& [name, entry] : *cluster->getObject("partition_map")->getObject("partitions")) {
      const auto& partition = entry.extract<Object::Ptr>();
      std::vector<std::string> owners{text(partition, "primary_node")};
      for (const auto& replica : *partition->getArray("replica_nodes")) owners.push_back(replica.toString());
      owners_[text(partition, "id")] = owners;
    }
  }

  std::string partitionOf(const std::string& key) const {
    Poco::MD5Engine md5;
    md5.update(key);
    const auto& digest = md5.digest();
    std::uint32_t number = 0;
    for (std::size_t i = 0; i < 4; ++i) number = number << 8 | digest[i];
    std::string name = format_;
    return name.replace(name.find("%d"), 2, std::to_string(number % modulo_));
  }
  const std::vector<std::string>& ownersOf(const std::string& partition) const {
    return owners_.at(partition);
  }

  // That of `sync` knows only `ip`: of ":8080" it makes "localhost:9080", anything else it takes as it is.
  std::string addressBySync(const std::string& node) const {
    const std::string ip = text(nodes_.at(node), "ip");
    return ip.starts_with(':') ? "localhost:" + std::to_string(std::stoi(ip.substr(1)) + 1000) : ip;
  }
  // That of `async` prefers the service kv.
  std::string addressByAsync(const std::string& node) const {
    const Object::Ptr services = nodes_.at(node)->getObject("services");
    if (!services || !services->has("kv")) return addressBySync(node);
    const std::string kv = text(services, "kv");
    return kv.starts_with(':') ? "localhost" + kv : kv;
  }

 private:
  std::uint32_t modulo_ = 0;
  std::string format_;
  std::map<std::string, Object::Ptr> nodes_;
  std::map<std::string, std::vector<std::string>> owners_;
};

// Partition and owners, the primary first, as the node itself says.
std::vector<std::string> lookUp(const Object::Ptr& found) {
  std::vector<std::string> out{found->getValue<std::string>("partition"),
                               found->getObject("primary")->getValue<std::string>("id")};
  for (const auto& replica : *found->getArray("replicas"))
    out.push_back(replica.extract<Object::Ptr>()->getValue<std::string>("id"));
  return out;
}

TEST(OriginalClient, FindsTheOwnersOfAThousandKeysAsTheNodeDoes) {
  TestCluster cluster;
  cluster.startThree();
  const OriginalClient client(cluster.node(2));
  int compared = 0;
  for (int batch = 0; batch < 20; ++batch) {
    std::string query;
    for (int i = 1; i <= 50; ++i) {
      std::string encoded;
      // As its examples name them; every second one beyond ASCII.
      const std::string key = (i % 2 == 0 ? "größe " : "user:") + std::to_string(batch * 50 + i);
      Poco::URI::encode(key, "+&=%", encoded);
      query += (query.empty() ? "?key=" : "&key=") + encoded;
    }
    const Array::Ptr responses = cluster.node(3).json("/v1/lookup" + query)->getArray("keys");
    for (const auto& entry : *responses) {
      const auto& found = entry.extract<Object::Ptr>();
      const std::string partition = client.partitionOf(found->getValue<std::string>("key"));
      std::vector<std::string> own{partition};
      for (const std::string& owner : client.ownersOf(partition)) own.push_back(owner);
      EXPECT_EQ(own, lookUp(found));
      ++compared;
    }
  }
  EXPECT_EQ(compared, 1000);
}

TEST(OriginalClient, FindsTheApplicationsServersByPortOrByService) {
  TestCluster cluster(Settings{{"http.ip_format", "port"}});
  cluster.add({{"service.kv.address", ":7001"}});
  cluster.add();
  for (const std::size_t i : {1u, 2u}) cluster.node(i).start();
  ASSERT_TRUE(eventually([&] { return cluster.allActive(2) && cluster.node(2).ready(); }));
  const OriginalClient client(cluster.node(2));
  for (const std::size_t i : {1u, 2u}) {
    const TestNode& node = cluster.node(i);
    EXPECT_EQ(client.addressBySync(node.id()), "localhost:" + std::to_string(node.port() + 1000));
    EXPECT_EQ(node.json("/v1/nodes/" + node.id())->getValue<std::string>("ip"), node.address())
        << "where other nodes reach it";
  }
  EXPECT_EQ(client.addressByAsync("node-1"), "127.0.0.1:7001");
  EXPECT_EQ(client.addressByAsync("node-2"), client.addressBySync("node-2")) << "it has no such service";
}

}  // namespace
}  // namespace clusterkit::test
