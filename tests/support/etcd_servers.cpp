#include "support/etcd_servers.hpp"

#include <algorithm>
#include <cstdlib>
#include <stdexcept>
#include <utility>

#include "support/eventually.hpp"
#include "support/http.hpp"

namespace clusterkit::test {
namespace {

// The script finds etcd's programs, and becomes the one that is named.
constexpr const char* kEtcdScript = CLUSTERKIT_SOURCE_DIR "/scripts/etcd";
constexpr const char* kRootPassword = "root-of-a-test";

void extend(std::vector<std::string>& words, const std::vector<std::string>& more) {
  words.insert(words.end(), more.begin(), more.end());
}

std::string memberName(std::size_t number) { return "member-" + std::to_string(number); }

std::string runEtcdctl(const std::vector<std::string>& arguments) {
  std::vector<std::string> command{kEtcdScript, "etcdctl"};
  extend(command, arguments);
  const Finished finished = runToEnd(command, 60s);
  if (finished.exitCode != 0) throw std::runtime_error("etcdctl has failed: " + finished.output);
  return finished.output;
}

}  // namespace

EtcdServers::EtcdServers(Wish wish) : wish_(std::move(wish)) {
  for (const Place& place : wish_.members)
    members_.push_back({place, place.port != 0 ? place.port : freePort(), freePort(), freePort(), {}});
  for (std::size_t number = 1; number <= size(); ++number) start(number);
  awaitLeader();
}

std::string EtcdServers::address(std::size_t number) const {
  return members_.at(number - 1).place.address + ":" + std::to_string(port(number));
}

std::string EtcdServers::clientUrl(std::size_t number) const {
  return (wish_.certificate.empty() ? "http://" : "https://") + address(number);
}

std::string EtcdServers::peerUrl(std::size_t number) const {
  const Member& member = members_.at(number - 1);
  return "http://" + member.place.address + ":" + std::to_string(member.peerPort);
}

std::string EtcdServers::endpoints() const {
  std::string all = clientUrl(1);
  for (std::size_t number = 2; number <= size(); ++number) all += "," + clientUrl(number);
  return all;
}

std::map<std::string, std::string> EtcdServers::nodeSettings(std::map<std::string, std::string> more) const {
  more.insert({{"plugins.consensus", "etcd"}, {"consensus.endpoints", endpoints()}});
  return more;
}

std::filesystem::path EtcdServers::fileOf(std::size_t number, const std::string& ending) const {
  return directory_.path() / (memberName(number) + ending);
}

std::vector<std::string> EtcdServers::identityFlags(std::size_t number) const {
  std::string all;
  for (std::size_t other = 1; other <= size(); ++other)
    all += (other == 1 ? "" : ",") + memberName(other) + "=" + peerUrl(other);
  return {"--name=" + memberName(number), "--data-dir=" + fileOf(number, ".data").string(),
          "--initial-advertise-peer-urls=" + peerUrl(number), "--initial-cluster=" + all};
}

void EtcdServers::start(std::size_t number) {
  Member& member = members_.at(number - 1);
  std::vector<std::string> command = member.place.launcher;
  extend(command,
         {kEtcdScript, "etcd", "--listen-peer-urls=" + peerUrl(number),
          "--listen-client-urls=" + clientUrl(number), "--advertise-client-urls=" + clientUrl(number),
          "--listen-metrics-urls=http://" + member.place.address + ":" + std::to_string(member.metricsPort)});
  extend(command, identityFlags(number));
  // A member alone waits for nobody, so it may elect itself at once.
  if (size() == 1) extend(command, {"--heartbeat-interval=20", "--election-timeout=200"});
  if (!wish_.certificate.empty())
    extend(command, {"--cert-file=" + wish_.certificate, "--key-file=" + wish_.key, "--client-cert-auth",
                     "--trusted-ca-file=" + wish_.authorities, "--enable-grpc-gateway=false"});
  extend(command, wish_.flags);
  member.process = std::make_unique<Process>(Process::Command{command, fileOf(number, ".log"), {}});
}

void EtcdServers::awaitLeader() {
  bool any = false;
  std::size_t number = 1;
  const auto led = [&] { return metric(number, "etcd_server_has_leader") == 1; };
  for (; number <= size(); ++number) {
    if (!eventually([&] { return !process(number).running() || led(); })) break;
    any = any || process(number).running();
  }
  if (any && number > size()) return;
  const std::string log = readFile(fileOf(std::min(number, size()), ".log"));
  throw std::runtime_error("etcd has no leader: " +
                           log.substr(log.size() - std::min<std::size_t>(log.size(), 1500)));
}

double EtcdServers::metric(std::size_t number, const std::string& name) const {
  const Member& member = members_.at(number - 1);
  // HTTP/1.0: the response is not in chunks, and ends with the connection.
  const std::string all =
      rawExchange({member.place.address, member.metricsPort}, "GET /metrics HTTP/1.0\r\n\r\n", 2s);
  const std::size_t at = all.find("\n" + name + " ");
  return at == std::string::npos ? -1 : std::strtod(all.c_str() + at + name.size() + 2, nullptr);
}

std::string EtcdServers::control(const std::vector<std::string>& arguments) const {
  std::vector<std::string> all{"--endpoints=" + endpoints(), "--dial-timeout=30s", "--command-timeout=30s"};
  if (!wish_.certificate.empty())
    extend(all, {"--cert=" + wish_.certificate, "--key=" + wish_.key, "--cacert=" + wish_.authorities});
  if (login_) all.push_back(std::string("--user=root:") + kRootPassword);
  extend(all, arguments);
  return runEtcdctl(all);
}

void EtcdServers::enableLogin(const std::string& user, const std::string& password,
                              const std::string& prefix) {
  control({"user", "add", std::string("root:") + kRootPassword});
  control({"role", "add", user});
  control({"role", "grant-permission", user, "--prefix", "readwrite", prefix + "/"});
  control({"user", "add", user + ":" + password});
  control({"user", "grant-role", user, user});
  control({"auth", "enable"});
  login_ = true;
}

void EtcdServers::saveBackup() {
  runEtcdctl({"--endpoints=" + clientUrl(1), "snapshot", "save", directory_.path() / "backup"});
}

void EtcdServers::restoreBackup() {
  for (Member& member : members_) member.process.reset();
  for (std::size_t number = 1; number <= size(); ++number) {
    std::filesystem::remove_all(fileOf(number, ".data"));
    std::vector<std::string> command{"snapshot", "restore", directory_.path() / "backup"};
    extend(command, identityFlags(number));
    runEtcdctl(command);
    start(number);
  }
  awaitLeader();
}

}  // namespace clusterkit::test
