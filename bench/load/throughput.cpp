// The same work on three nodes of ClusterKit, of etcd and of Consul, in alternating rounds: all clusters are up
// all the time, and each ratio is of two rounds that follow each other. See bench/README.md.
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <optional>

#include "e2e/support/test_cluster.hpp"
#include "load/clientv3.hpp"
#include "load/closed_loop.hpp"
#include "load/consul_servers.hpp"
#include "load/discovery.hpp"
#include "load/figures.hpp"
#include "load/least_cluster.hpp"
#include "load/machine.hpp"
#include "load/settings.hpp"
#include "support/etcd_servers.hpp"
#include "support/test_authority.hpp"

namespace clusterkit::bench {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kKeys = 1000;
constexpr std::size_t kValueBytes = 256;

struct Half {
  Measured measured;
  double cpuMicros;  // of all three nodes, for a request
};

struct Pair {
  Half ours;
  std::optional<Half> tls, etcd, consul, least;
  double syncs;  // of the bare disk, just before
};

Measured driveOurs(const std::vector<std::uint16_t>& ports, const Load& load) {
  return drive(ports, httpWire, load);
}

Measured driveConsul(const std::vector<std::uint16_t>& ports, const Load& load) {
  return drive(ports, consulWire, load);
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
      : settings_(settings),
        etcdDriver_(etcdDriver(settings.etcdClient)),
        etcd_(startEtcd(settings)),
        cluster_(nodeSettings()) {
    startOurs();
    const char* consul = std::getenv("CONSUL_PROGRAM");
    if (settings.withConsul && consul != nullptr && *consul != '\0') consul_.emplace(consul);
    if (settings.withLeast) least_.emplace(leastFolder_.path());
  }

  void run() {
    if (etcd_) std::printf("client of etcd: %s\n", etcdDriver_.name.c_str());
    if (settings_.withConsul)
      std::printf("%s\n",
                  consul_ ? consul_->version().c_str() : "Consul is left out: CONSUL_PROGRAM names none");
    if (settings_.onEtcd)
      std::printf("our nodes keep their log in this etcd; their processor time includes its\n");
    measureAll(Work::put, "put");
    printMemory();
    measureAll(Work::linearizableRead, "linearizable read");
    measureAll(Work::localRead, "local read");
    if (!asksForServices()) return;
    const auto ourLeader = [this] { return consulPortOf_.at(cluster_.leader().id()); };
    std::vector<Catalog> catalogs{{"ours", ourLeader, pidsThatWorkForOurs()}};
    if (consul_) catalogs.push_back({"Consul", [this] { return consul_->ports().front(); }, consul_->pids()});
    measureDiscovery(catalogs, settings_);
  }

 private:
  bool asksForServices() const {
    return settings_.works.contains(Work::list) || settings_.works.contains(Work::watch);
  }

  void startOurs() {
    if (!asksForServices()) return cluster_.startThree();
    for (int i = 0; i < 3; ++i) {
      const std::uint16_t port = test::freePort();
      consulPortOf_[cluster_.addStarted({{"consul.listen", "127.0.0.1:" + std::to_string(port)}}).id()] =
          port;
    }
    const auto whole = [this] {
      return cluster_.node(1).ready() && cluster_.allActive(3) && cluster_.balanced(3) && cluster_.allVote(3);
    };
    if (!test::eventually(whole)) throw std::runtime_error("our nodes have formed no cluster");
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

  std::vector<pid_t> pidsThatWorkForOurs() {
    std::vector<pid_t> out = pids();
    if (settings_.onEtcd)
      for (const pid_t member : etcdPids()) out.push_back(member);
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

  // Reads find every key that they may draw.
  void measureAll(Work work, const char* name) {
    if (!settings_.works.contains(work)) return;
    if (work != Work::put && !filled_) fill();
    for (const auto clients : settings_.clients) measure(work, name, clients);
  }

  void fill() {
    const Load load{.work = Work::put,
                    .clients = 64,
                    .keys = kKeys,
                    .valueBytes = kValueBytes,
                    .warmUp = 1000ms,
                    .measured = 2000ms};
    driveOurs(chosen(ports()), load);
    if (etcd_) etcdDriver_.drive(chosen(etcdPorts()), load);
    if (consul_) driveConsul(chosen(consul_->ports()), load);
    filled_ = true;
  }

  void printMemory() {
    if (!settings_.works.contains(Work::put)) return;
    std::printf("largest resident set of a node after the puts, MiB: ours %.1f", peakMiB(pids()));
    if (etcd_) {
      const double ratio = peakMiB(pids()) / peakMiB(etcdPids());
      std::printf(", etcd %.1f, ratio %.2f", peakMiB(etcdPids()), ratio);
    }
    if (consul_) std::printf(", Consul %.1f", peakMiB(consul_->pids()));
    std::printf("\n");
  }

  void measure(Work work, const char* name, std::size_t clients) {
    const Load load{.work = work,
                    .clients = clients,
                    .keys = kKeys,
                    .valueBytes = kValueBytes,
                    .warmUp = 300ms,
                    .measured = settings_.measured};
    std::vector<Pair> pairs;
    for (std::size_t round = 0; round < settings_.rounds; ++round) {
      Pair pair{};
      pair.syncs = work == Work::put ? syncsPerSecond(cluster_.folder()) : 0;
      // Who goes first takes turns.
      if (etcd_ && round % 2 == 1) pair.etcd = etcdHalf(load);
      if (consul_ && round % 2 == 0) pair.consul = consulHalf(load);
      if (settings_.withTls && round % 2 == 1) pair.tls = tlsHalf(load);
      pair.ours = half(pidsThatWorkForOurs(), chosen(ports()), driveOurs, load);
      if (settings_.withTls && round % 2 == 0) pair.tls = tlsHalf(load);
      if (etcd_ && round % 2 == 0) pair.etcd = etcdHalf(load);
      if (consul_ && round % 2 == 1) pair.consul = consulHalf(load);
      if (least_) pair.least = half(least_->pids(), {least_->port()}, driveOurs, load);
      pairs.push_back(pair);
    }
    print(name, clients, pairs);
  }

  Half tlsHalf(Load load) {
    load.tls = tls::Context::forClient({.authorities = authority_.file()});
    return half(pidsThatWorkForOurs(), chosen(ports()), driveOurs, load);
  }

  Half etcdHalf(const Load& load) { return half(etcdPids(), chosen(etcdPorts()), etcdDriver_.drive, load); }

  Half consulHalf(const Load& load) {
    return half(consul_->pids(), chosen(consul_->ports()), driveConsul, load);
  }

  static Half half(const std::vector<pid_t>& pids, const std::vector<std::uint16_t>& ports, Drive clients,
                   const Load& load) {
    const double before = cpuSeconds(pids);
    const Measured measured = clients(ports, load);
    const double seconds = std::chrono::duration<double>(load.warmUp + load.measured).count();
    return {measured, (cpuSeconds(pids) - before) * 1e6 / (measured.perSecond * seconds)};
  }

  using Figure = std::function<double(const Pair&)>;

  static void line(const std::vector<Pair>& pairs, const std::string& what, const Figure& figure,
                   int decimals) {
    std::vector<double> values;
    for (const Pair& pair : pairs) values.push_back(figure(pair));
    printSpread(what, values, decimals);
  }

  static void printHalf(const std::vector<Pair>& pairs, const std::string& who,
                        const std::function<const Half&(const Pair&)>& of) {
    line(
        pairs, who + ", a second", [&](const Pair& p) { return of(p).measured.perSecond; }, 0);
    line(
        pairs, who + ", median ms", [&](const Pair& p) { return of(p).measured.medianMs; }, 2);
    line(
        pairs, who + ", 99 % ms", [&](const Pair& p) { return of(p).measured.p99Ms; }, 2);
    line(
        pairs, who + ", us of the cores each", [&](const Pair& p) { return of(p).cpuMicros; }, 0);
    if (pairs.front().syncs == 0) return;
    const auto perSync = [&](const Pair& p) { return of(p).measured.perSecond / p.syncs; };
    line(pairs, who + ", commits per bare sync", perSync, 2);
  }

  void print(const char* name, std::size_t clients, const std::vector<Pair>& pairs) const {
    std::printf("%s, %zu clients\n", name, clients);
    const auto ours = [](const Pair& p) -> const Half& { return p.ours; };
    const auto byTls = [](const Pair& p) -> const Half& { return *p.tls; };
    const auto etcd = [](const Pair& p) -> const Half& { return *p.etcd; };
    const auto least = [](const Pair& p) -> const Half& { return *p.least; };
    const auto ratio = [&](const char* what, double Measured::*figure, auto of) {
      const auto divided = [=](const Pair& p) { return p.ours.measured.*figure / (of(p).measured.*figure); };
      line(pairs, what, divided, 2);
    };
    printHalf(pairs, "ours", ours);
    if (settings_.withTls) {
      printHalf(pairs, "ours by TLS", byTls);
      const auto share = [](const Pair& p) { return p.tls->measured.perSecond / p.ours.measured.perSecond; };
      line(pairs, "ours by TLS, of those without", share, 2);
    }
    if (etcd_) {
      printHalf(pairs, "etcd", etcd);
      ratio("ratio of throughput", &Measured::perSecond, etcd);
      ratio("ratio of the 99 %", &Measured::p99Ms, etcd);
    }
    if (consul_) {
      const auto consul = [](const Pair& p) -> const Half& { return *p.consul; };
      printHalf(pairs, "Consul", consul);
      ratio("ratio to Consul's throughput", &Measured::perSecond, consul);
      ratio("ratio to Consul's 99 %", &Measured::p99Ms, consul);
    }
    if (least_) {
      printHalf(pairs, "least", least);
      ratio("ours, of the least program's", &Measured::perSecond, least);
    }
  }

  std::vector<std::uint16_t> chosen(std::vector<std::uint16_t> leaderFirst) const {
    if (!settings_.toAll) leaderFirst.resize(1);
    return leaderFirst;
  }

  std::vector<std::uint16_t> ports() {
    const auto& leader = cluster_.leader();
    std::vector<std::uint16_t> out{leader.port()};
    for (auto* node : cluster_.running())
      if (node->port() != leader.port()) out.push_back(node->port());
    return out;
  }

  std::vector<pid_t> pids() {
    std::vector<pid_t> out;
    for (auto* node : cluster_.running()) out.push_back(node->process().pid());
    return out;
  }

  ThroughputSettings settings_;
  test::TestAuthority authority_;
  Driver etcdDriver_;
  bool filled_ = false;
  std::optional<test::EtcdServers> etcd_;
  test::TestCluster cluster_;
  std::map<std::string, std::uint16_t> consulPortOf_;  // by the id of our node
  std::optional<ConsulServers> consul_;
  test::TempDir leastFolder_;
  std::optional<LeastCluster> least_;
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
