// store PORT [PORT-OF-ANOTHER]: a key-value server with an embedded node. See README.md.
#include <csignal>
#include <iostream>

#include "http.hpp"
#include "table.hpp"

// Handles GET, PUT, DELETE, and POST to append, of /KEY. Redirects to the key's primary if that is another
// server.
std::string serve(clusterkit::ShardedStore& store, HTTPServerRequest& request, const std::string& body,
                  HTTPServerResponse& response) {
  const std::string key = request.getURI().substr(1);
  try {
    if (request.getMethod() == "PUT") {
      store.set(key, body);
      return "stored\n";
    }
    if (request.getMethod() == "POST") {
      store.update(key, [&](const std::optional<std::string>& value) { return value.value_or("") + body; });
      return "appended\n";
    }
    if (request.getMethod() == "DELETE") {
      store.remove(key);
      return "deleted\n";
    }
    if (const auto value = store.get(key)) return *value + "\n";
    response.setStatusAndReason(HTTPResponse::HTTP_NOT_FOUND);
    return "no such key\n";
  } catch (const clusterkit::NotPrimary& elsewhere) {
    if (!elsewhere.primary()) throw;
    response.setStatusAndReason(HTTPResponse::HTTP_TEMPORARY_REDIRECT);
    response.set("Location", "http://" + elsewhere.primary()->services.at("kv") + request.getURI());
    return "";
  } catch (const clusterkit::StoreError& error) {
    // Clients retry after 503, but an append that may have been applied must not be repeated.
    if (request.getMethod() != "POST" || error.applied() == clusterkit::Applied::No) throw;
    response.setStatusAndReason(HTTPResponse::HTTP_CONFLICT);
    return std::string(error.what()) + "\n";
  }
}

std::string address(int port) { return "127.0.0.1:" + std::to_string(port); }

// Call this before any thread starts, so that only runUntilSignal() receives these signals.
sigset_t blockStopSignals() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  return signals;
}

void runUntilSignal(clusterkit::ShardedStore& store, const sigset_t& signals) {
  const timespec noWait{};
  while (!store.waitInSync(std::chrono::milliseconds(200)))
    if (sigtimedwait(&signals, nullptr, &noWait) > 0) return;
  std::cout << "in sync" << std::endl;  // A rolling restart may now continue with the next server.
  int received = 0;
  sigwait(&signals, &received);
}

int main(int argc, char** argv) try {
  if (argc < 2) {
    std::cerr << "usage: store PORT [PORT-OF-ANOTHER]\n";
    return 2;
  }
  const sigset_t signals = blockStopSignals();
  const int port = std::atoi(argv[1]);
  const std::string forClients = address(port - 1000), forStores = address(port - 2000);
  clusterkit::NodeOptions options{.nodeId = "node-" + std::to_string(port), .httpListen = address(port)};
  options.pluginPath = {CLUSTERKIT_PLUGINS};
  options.settings = {{"rebalance.handoff", "safe"},
                      {"service.kv.address", forClients},
                      {"service.store.address", forStores},
                      {"log.level", "error"}};
  if (argc > 2) options.settings["cluster.seeds"] = address(std::atoi(argv[2]));
  clusterkit::Node node(options);
  node.start();

  Table table;
  clusterkit::StoreFunctions functions;
  functions.keep = [&](auto partition, auto& key, auto& value) { table.keep(partition, key, value); };
  functions.read = [&](auto partition, auto& key) { return table.read(partition, key); };
  functions.drop = [&](auto partition) { table.drop(partition); };
  functions.copy = [&](auto partition, const clusterkit::ClusterNode& from) {
    return table.load(partition, fetch(from.services.at("store"), "/" + std::to_string(partition)));
  };
  clusterkit::ShardedStore store(node, functions, {.service = "store"});
  const Server stores(forStores, [&](HTTPServerRequest& request, const std::string& body, auto&) {
    if (request.getMethod() == "POST") return store.answer(body);
    return table.save(std::stoul(request.getURI().substr(1)));
  });
  store.start(clusterkit::StoreHistory::Incomplete);

  const Server clients(forClients, [&](HTTPServerRequest& request, const std::string& body, auto& response) {
    return serve(store, request, body, response);
  });
  std::cout << "ready: http://" << forClients << std::endl;
  runUntilSignal(store, signals);

  // Both servers still run, because other stores may have to copy from this one.
  if (!store.stop()) std::cerr << "some partitions still depend on this server\n";
  node.stop();
} catch (const std::exception& error) {
  std::cerr << error.what() << "\n";
  return 1;
}
