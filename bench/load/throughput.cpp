// The same work on three nodes each of ClusterKit, ZooKeeper, etcd and Consul, in alternating rounds. All clusters
// run all the time. See bench/README.md.
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <list>
#include <optional>

#include "e2e/support/test_cluster.hpp"
#include "load/clientv3.hpp"
#include "load/closed_loop.hpp"
#include "load/comparison.hpp"
#include "load/consul_servers.hpp"
#include "load/discovery.hpp"
#include "load/least_cluster.hpp"
#include "load/settings.hpp"
#include "load/zookeeper_servers.hpp"
#include "support/etcd_servers.hpp"
#include "support/test_authority.hpp"

namespace clusterkit::bench {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kKeys = 1000;
constexpr std::size_t kValueBytes = 256;

Load loadOf(Work work, std::size_t clients, std::chrono::milliseconds measured) {
  return {work, clients, kKeys, kValueBytes, 300ms, measured};
}

// Returns the variable's value, or nothing if it is unset or not wanted. Says so if a wanted peer is left out.
std::string locationOf(const char* peer, const char* variable, bool wanted) {
  const char* value = wanted ? std::getenv(variable) : "";
  if (wanted && (value == nullptr || *value == '\0'))
    std::printf("%s is left out: %s is not set\n", peer, variable);
  return value != nullptr ? value : "";
}

std::vector<std::uint16_t> portsOf(test::TestCluster& cluster) {  // the leader's first
  std::vector<std::uint16_t> out{cluster.leader().port()};
  for (auto* node : cluster.running())
    if (node->port() != out.front()) out.push_back(node->port());
  return out;
}

void awaitThree(test::TestCluster& cluster) {
  const auto formed = [&cluster] {
    return cluster.node(1).ready() && cluster.allActive(3) && cluster.balanced(3) && cluster.allVote(3);
  };
  if (!test::eventually(formed)) throw std::runtime_error("the ClusterKit nodes have formed no cluster");
}

Driver etcdDriver(EtcdClient client) {
  if (client == EtcdClient::clientv3) return clientv3();
  return {
      "nghttp2, messages by hand, a connection for each client",
      [](const std::vector<std::uint16_t>& ports, const Load& load) { return drive(ports, grpcWire, load); }};
}

class Throughput {
 public:
  explicit Throughput(const ThroughputSettings& settings)
      : settings_(settings), etcd_(startEtcd(settings)), cluster_(nodeSettings()) {
    startOurs();
    if (settings.withTls) addTls();
    for (const std::string& build : settings.previous) startPrevious(build);
    if (etcd_) addEtcd();
    startZooKeeper();
    startConsul();
    if (settings.withLeast) startLeast();
  }

  void run() {
    if (settings_.onEtcd)
      std::printf("our nodes keep their log in this etcd; their processor time includes its\n");
    measureAll(Work::put, "put");
    if (settings_.works.contains(Work::put)) compareMemory(contenders_);
    measureAll(Work::linearizableRead, "linearizable read");
    measureAll(Work::localRead, "local read");
    if (!asksForServices()) return;
    const auto ourLeader = [this] { return consulPortOf_.at(cluster_.leader().id()); };
    std::vector<Catalog> catalogs{{"ours", ourLeader, contenders_.front().pids}};
    if (consul_) catalogs.push_back({"Consul", [this] { return consul_->ports().front(); }, consul_->pids()});
    measureDiscovery(catalogs, settings_);
  }

 private:
  bool asksForServices() const {
    return settings_.works.contains(Work::list) || settings_.works.contains(Work::watch);
  }

  test::Settings consulSettings(std::uint16_t port) const {
    if (!asksForServices()) return {};
    return {{"consul.listen", "127.0.0.1:" + std::to_string(port)}};
  }

  void startOurs() {
    for (int i = 0; i < 3; ++i) {
      const std::uint16_t port = test::freePort();
      consulPortOf_[cluster_.addStarted(consulSettings(port)).id()] = port;
    }
    awaitThree(cluster_);
    contenders_.push_back(contenderOf("ours", cluster_));
  }

  // The same nodes once more, with clients that encrypt.
  void addTls() {
    Contender secured = contenders_.front();
    secured.name = "ours by TLS";
    secured.drive = [plain = secured.drive, file = authority_.file()](Load load) {
      load.tls = tls::Context::forClient({.authorities = file});
      return plain(load);
    };
    contenders_.push_back(std::move(secured));
  }

  void startPrevious(const std::string& build) {
    test::TestCluster& cluster = previous_.emplace_back(nodeSettings());
    for (int i = 0; i < 3; ++i) {
      test::TestNode& node = cluster.add(consulSettings(test::freePort()));
      node.setDaemon(build + "/bin/clusterkitd");
      node.start();
    }
    awaitThree(cluster);
    const std::string name =
        "previous" + (previous_.size() > 1 ? " " + std::to_string(previous_.size()) : "");
    std::printf("%s: %s\n", name.c_str(), build.c_str());
    contenders_.push_back(contenderOf(name, cluster));
  }

  void addEtcd() {
    const Driver client = etcdDriver(settings_.etcdClient);
    std::printf("client of etcd: %s\n", client.name.c_str());
    contenders_.push_back({"etcd", etcdPids(), [this, client](const Load& load) {
                             return client.drive(chosen(etcdPorts()), load);
                           }});
  }

  void startZooKeeper() {
    const std::set<Work> works{Work::put, Work::localRead};
    const bool takesPart = settings_.works.contains(Work::put) || settings_.works.contains(Work::localRead);
    const std::string classPath =
        locationOf("ZooKeeper", "ZOOKEEPER_CLASSPATH", settings_.withZooKeeper && takesPart);
    if (classPath.empty()) return;
    std::printf("%s\n", zooKeeper_.emplace(classPath).version().c_str());
    const auto round = [this](const Load& load) {
      return drive(chosen(zooKeeper_->ports()), zooKeeperWire, load);
    };
    contenders_.push_back({"ZooKeeper", zooKeeper_->pids(), round, works, true});
  }

  void startConsul() {
    const std::string program = locationOf("Consul", "CONSUL_PROGRAM", settings_.withConsul);
    if (program.empty()) return;
    std::printf("%s\n", consul_.emplace(program).version().c_str());
    const auto round = [this](const Load& load) { return drive(chosen(consul_->ports()), consulWire, load); };
    contenders_.push_back({"Consul", consul_->pids(), round});
  }

  void startLeast() {
    least_.emplace(leastFolder_.path());
    contenders_.push_back({"least", least_->pids(),
                           [this](const Load& load) { return drive({least_->port()}, httpWire, load); }});
  }

  Contender contenderOf(const std::string& name, test::TestCluster& cluster) {
    std::vector<pid_t> pids = settings_.onEtcd ? etcdPids() : std::vector<pid_t>();
    for (auto* node : cluster.running()) pids.push_back(node->process().pid());
    return {name, pids,
            [this, &cluster](const Load& load) { return drive(chosen(portsOf(cluster)), httpWire, load); }};
  }

  // With its defaults. Our nodes on it write whole batches, which without compaction would soon reach its quota.
  static std::optional<test::EtcdServers> startEtcd(const ThroughputSettings& settings) {
    if (!settings.withEtcd) return std::nullopt;
    test::EtcdServers::Wish wish{.members = std::vector<test::EtcdServers::Place>(3)};
    if (settings.onEtcd) wish.flags = {"--auto-compaction-retention=1m"};
    return std::optional<test::EtcdServers>(std::in_place, wish);
  }

  std::vector<std::uint16_t> etcdPorts() const {  // the leader's first
    std::vector<std::uint16_t> out;
    for (std::size_t member = 1; member <= etcd_->size(); ++member)
      out.insert(etcd_->leads(member) ? out.begin() : out.end(), etcd_->port(member));
    return out;
  }

  std::vector<pid_t> etcdPids() {
    std::vector<pid_t> out;
    for (std::size_t member = 1; member <= etcd_->size(); ++member)
      out.push_back(etcd_->process(member).pid());
    return out;
  }

  // With TLS the same ports serve both kinds of clients.
  std::map<std::string, std::string> nodeSettings() const {
    std::map<std::string, std::string> out = settings_.node;
    if (settings_.onEtcd) out = etcd_->nodeSettings(out);
    if (!settings_.withTls) return out;
    const test::Certificate own = authority_.issue("node");
    out.insert({{"http.tls_certificate", own.certificate},
                {"http.tls_key", own.key},
                {"http.tls_authorities", authority_.file()},
                {"http.also_plain", "true"}});
    return out;
  }

  void measureAll(Work work, const char* name) {
    if (!settings_.works.contains(work)) return;
    if (work != Work::put && !std::exchange(filled_, true))  // Reads find every key that they may draw.
      for (const Contender& contender : contenders_) contender.drive(loadOf(Work::put, 64, 3s));
    for (const Contender& contender : contenders_)
      if (contender.needsWarmUp && contender.works.contains(work)) warmUp(contender, loadOf(work, 64, {}));
    for (const auto clients : settings_.clients) {
      std::printf("%s, %zu clients\n", name, clients);
      compare(contenders_, loadOf(work, clients, settings_.measured), settings_.rounds, cluster_.folder());
    }
  }

  std::vector<std::uint16_t> chosen(std::vector<std::uint16_t> leaderFirst) const {
    if (!settings_.toAll) leaderFirst.resize(1);
    return leaderFirst;
  }

  ThroughputSettings settings_;
  test::TestAuthority authority_;
  bool filled_ = false;
  std::optional<test::EtcdServers> etcd_;
  test::TestCluster cluster_;
  std::map<std::string, std::uint16_t> consulPortOf_;  // by the id of our node
  std::list<test::TestCluster> previous_;
  std::optional<ZooKeeperServers> zooKeeper_;
  std::optional<ConsulServers> consul_;
  test::TempDir leastFolder_;
  std::optional<LeastCluster> least_;
  std::vector<Contender> contenders_;  // ours first
};

}  // namespace
}  // namespace clusterkit::bench

int main(int argc, char** argv) {
  try {
    std::setvbuf(stdout, nullptr, _IOLBF, 0);
    clusterkit::bench::Throughput(clusterkit::bench::parseSettings({argv + 1, argv + argc})).run();
    return 0;
  } catch (const std::exception& error) {
    std::cerr << "throughput: " << error.what() << "\n";
    return 1;
  }
}
