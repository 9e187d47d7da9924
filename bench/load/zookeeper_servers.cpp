#include "load/zookeeper_servers.hpp"

#include <Poco/Net/NetException.h>
#include <Poco/Net/SocketStream.h>
#include <Poco/Net/StreamSocket.h>
#include <Poco/StreamCopier.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <sstream>
#include <stdexcept>

#include "support/eventually.hpp"

namespace clusterkit::bench {
namespace {

// Returns the response to the command `srvr`, or nothing while the server does not listen.
std::string reportOf(std::uint16_t port) {
  std::string report;
  try {
    Poco::Net::StreamSocket socket(Poco::Net::SocketAddress("127.0.0.1", port));
    socket.setReceiveTimeout(Poco::Timespan(5, 0));
    Poco::Net::SocketStream stream(socket);
    stream << "srvr" << std::flush;
    Poco::StreamCopier::copyToString(stream, report);
  } catch (const Poco::Net::ConnectionRefusedException&) {
    return {};
  }
  return report;
}

}  // namespace

ZooKeeperServers::ZooKeeperServers(const std::string& classPath) {
  for (std::size_t number = 1; number <= ports_.size(); ++number) {
    const std::filesystem::path data = directory_.path() / std::to_string(number);
    std::filesystem::create_directory(data);
    std::ofstream(data / "myid") << number << "\n";
    const std::string config = data.string() + ".cfg";
    std::ofstream(config) << configOf(number);
    // The heap is that of ZooKeeper's own start script.
    processes_.emplace_back(
        test::Process::Command{{"/usr/bin/env", "java", "-Xmx1000m", "-cp", classPath,
                                "org.apache.zookeeper.server.quorum.QuorumPeerMain", config},
                               config + ".log",
                               {}});
  }
  if (test::eventually([this] { return allServe(); }, std::chrono::seconds(90))) return;
  const std::string log = test::readFile(directory_.path() / "1.cfg.log");
  throw std::runtime_error("ZooKeeper has no three servers: " +
                           log.substr(log.size() - std::min<std::size_t>(log.size(), 1500)));
}

// These are the values of its sample file, without the limit of 60 connections for one address, and without
// the web server for administrators.
std::string ZooKeeperServers::configOf(std::size_t number) const {
  std::ostringstream config;
  config << "tickTime=2000\ninitLimit=10\nsyncLimit=5\nmaxClientCnxns=0\nadmin.enableServer=false\n"
         << "dataDir=" << (directory_.path() / std::to_string(number)).string() << "\n"
         << "clientPortAddress=127.0.0.1\nclientPort=" << ports_[number - 1].client << "\n";
  for (std::size_t i = 0; i < ports_.size(); ++i)
    config << "server." << i + 1 << "=127.0.0.1:" << ports_[i].peer << ":" << ports_[i].election << "\n";
  return config.str();
}

bool ZooKeeperServers::allServe() const {
  return std::all_of(ports_.begin(), ports_.end(), [](const Ports& one) {
    return reportOf(one.client).find("Mode: ") != std::string::npos;
  });
}

std::string ZooKeeperServers::version() const {
  const std::string report = reportOf(ports_.front().client);
  return report.substr(0, report.find_first_of("-,\n"));
}

std::vector<std::uint16_t> ZooKeeperServers::ports() const {
  std::vector<std::uint16_t> out;
  for (const Ports& one : ports_) {
    const bool leads = reportOf(one.client).find("Mode: leader") != std::string::npos;
    out.insert(leads ? out.begin() : out.end(), one.client);
  }
  return out;
}

std::vector<pid_t> ZooKeeperServers::pids() const {
  std::vector<pid_t> out;
  for (const test::Process& process : processes_) out.push_back(process.pid());
  return out;
}

}  // namespace clusterkit::bench
