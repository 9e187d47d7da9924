#include "load/consul_servers.hpp"

#include <algorithm>
#include <chrono>
#include <fstream>
#include <sstream>
#include <stdexcept>

#include "support/eventually.hpp"
#include "support/http.hpp"

namespace clusterkit::bench {

ConsulServers::ConsulServers(const std::string& program) {
  const std::map<std::string, std::string> offline{{"CHECKPOINT_DISABLE", "1"}};
  const test::Finished finished = test::runToEnd({program, "version"}, std::chrono::seconds(60), offline);
  if (finished.exitCode != 0)
    throw std::runtime_error("CONSUL_PROGRAM: '" + program + "' has failed: " + finished.output);
  version_ = finished.output.substr(0, finished.output.find('\n'));
  for (std::size_t number = 0; number < ports_.size(); ++number) {
    const std::string config = directory_.path() / (std::to_string(number) + ".hcl");
    std::ofstream(config) << configOf(number);
    processes_.emplace_back(
        test::Process::Command{{program, "agent", "-config-file", config}, config + ".log", offline});
  }
  if (test::eventually([this] { return allVote(); }, std::chrono::seconds(90))) return;
  const std::string log = test::readFile(directory_.path() / "0.hcl.log");
  throw std::runtime_error("Consul has no three voters: " +
                           log.substr(log.size() - std::min<std::size_t>(log.size(), 1500)));
}

// Its defaults, but for the 200 connections that it allows one address.
std::string ConsulServers::configOf(std::size_t number) const {
  const Ports& own = ports_[number];
  std::ostringstream config;
  config << "server = true\nbootstrap_expect = 3\nbind_addr = \"127.0.0.1\"\nclient_addr = \"127.0.0.1\"\n"
         << "disable_update_check = true\ndisable_anonymous_signature = true\ndisable_host_node_id = true\n"
         << "node_name = \"consul-" << number << "\"\n"
         << "data_dir = " << directory_.path() / std::to_string(number) << "\n"
         << "retry_join = [\"127.0.0.1:" << ports_.front().gossip << "\"]\nretry_interval = \"1s\"\n"
         << "ports {\nhttp = " << own.http << "\nserver = " << own.server << "\nserf_lan = " << own.gossip
         << "\nserf_wan = -1\ndns = -1\ngrpc = -1\n}\n"
         << "limits {\nhttp_max_conns_per_client = 4096\n}\n";
  return config.str();
}

bool ConsulServers::allVote() const {
  return std::all_of(ports_.begin(), ports_.end(), [](const Ports& one) {
    const std::string peers = test::httpGet(one.http, "/v1/status/peers").body;
    return std::count(peers.begin(), peers.end(), ':') == 3 &&
           test::httpGet(one.http, "/v1/catalog/nodes?consistent").status == 200;
  });
}

std::vector<std::uint16_t> ConsulServers::ports() const {
  const std::string leader = test::httpGet(ports_.front().http, "/v1/status/leader").body;
  std::vector<std::uint16_t> out;
  for (const Ports& one : ports_) {
    const bool leads = leader.find(":" + std::to_string(one.server) + "\"") != std::string::npos;
    out.insert(leads ? out.begin() : out.end(), one.http);
  }
  return out;
}

std::vector<pid_t> ConsulServers::pids() const {
  std::vector<pid_t> out;
  for (const test::Process& process : processes_) out.push_back(process.pid());
  return out;
}

}  // namespace clusterkit::bench
