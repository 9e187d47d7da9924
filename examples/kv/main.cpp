// kv node-N MODE [first-port] [beside=ADDRESS] runs one server of a replicated store. See README.md.
#include <Poco/Net/HTTPServer.h>
#include <Poco/String.h>
#include <pthread.h>

#include <csignal>
#include <cstdlib>
#include <iostream>
#include <regex>

#include "server.hpp"

namespace {

const std::string kHost = "127.0.0.1:";

struct Arguments {
  std::string nodeId, mode, beside;
  int number, firstPort;
};

std::optional<Arguments> read(const std::string& line) {
  static const std::regex form(R"((node-([1-9]\d?)) (sync|async|server)( [1-9]\d{0,4})?( beside=(\S+))?)");
  std::smatch found;
  if (!std::regex_match(line, found, form)) return std::nullopt;
  const int firstPort = found[4].matched ? std::stoi(found[4]) : 8080;
  if (firstPort > 60'000 || (found[3] == "async" && found[6].matched)) return std::nullopt;
  return Arguments{found[1], found[3], found[6], std::stoi(found[2]), firstPort};
}

// Node 1 has the first port and bootstraps the cluster; the others join through it. Each server listens on
// its node's port + 1000.
clusterkit::NodeOptions optionsOf(const Arguments& arguments, const std::string& address) {
  const int port = arguments.firstPort + arguments.number - 1;
  clusterkit::NodeOptions options{.nodeId = arguments.nodeId, .httpListen = kHost + std::to_string(port)};
  options.pluginPath = {CLUSTERKIT_PLUGINS};
  options.settings = {{"node.data_dir", "data/" + arguments.nodeId},
                      {"cluster.partition_count", "64"},
                      {"rebalance.handoff", arguments.mode == "async" ? "immediate" : "safe"},
                      {"service.kv.address", address},
                      {"transport.listen", kHost + std::to_string(port + 2000)},
                      {"log.level", "warn"}};
  if (arguments.number > 1) options.settings["cluster.seeds"] = kHost + std::to_string(arguments.firstPort);
  if (const char* grace = std::getenv("KV_GRACE")) options.settings["rebalance.grace"] = grace;
  if (const char* health = std::getenv("KV_HEALTH")) options.settings["health.interval"] = health;
  return options;
}

void run(const Arguments& arguments, const sigset_t& ends) {
  const std::string address = kHost + std::to_string(arguments.firstPort + arguments.number + 999);
  // From here on, requests wait until the server runs. A refused write would be missing after this start.
  Poco::Net::ServerSocket socket{Poco::Net::SocketAddress(address)};
  const clusterkit::NodeOptions node = optionsOf(arguments, address);
  const auto store = arguments.mode == "async" ? makeFastStore(node) : makeSafeStore(node, arguments.beside);
  auto* options = new Poco::Net::HTTPServerParams;  // the HTTP server deletes it
  options->setMaxQueued(1000);
  options->setThreadIdleTime(Poco::Timespan(0, 200'000));  // an idle thread can hold up the end so long
  Poco::ThreadPool threads(16, 200);
  Poco::Net::HTTPServer http(new Routes(*store, arguments.nodeId, arguments.mode), threads, socket, options);
  http.start();
  std::cout << arguments.nodeId << " is ready: http://" << address << "/kv/stats" << std::endl;
  int signal = 0;
  sigwait(&ends, &signal);
  // Clients reconnect for each request from now on. When they are refused, they find another server.
  options->setKeepAlive(false);
  Poco::Thread::sleep(200);
  socket.impl()->shutdownReceive();
  http.stop();
  http.stopAll(false);  // each connection ends after its present request
  threads.joinAll();
}

}  // namespace

int main(int argc, char** argv) {
  try {
    const auto arguments = read(Poco::cat(std::string(" "), argv + 1, argv + argc));
    if (!arguments) {
      std::cerr << "usage: kv node-N sync|async|server [first-port] [beside=127.0.0.1:8080]\n"
                   "allowed: node-1 to node-99, ports 1 to 60000; async not beside a running node\n";
      return 2;
    }
    // Blocked before there are other threads, so that all of them leave these signals to sigwait.
    sigset_t ends;
    sigemptyset(&ends);
    sigaddset(&ends, SIGINT);
    sigaddset(&ends, SIGTERM);
    pthread_sigmask(SIG_BLOCK, &ends, nullptr);
    std::signal(SIGPIPE, SIG_IGN);  // a client that is gone is an error of its connection only
    run(*arguments, ends);
    return 0;
  } catch (const Poco::Exception& error) {
    std::cerr << "kv: " << error.displayText() << "\n";
  } catch (const std::exception& error) {
    std::cerr << "kv: " << error.what() << "\n";
  }
  return 1;
}
