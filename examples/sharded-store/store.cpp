// store PORT [PORT-OF-ANOTHER]: a key-value server with an embedded node. See README.md.
#include <unistd.h>

#include <iostream>

#include "http.hpp"
#include "table.hpp"

// Handles GET, PUT and DELETE of /KEY, and redirects to the key's primary if that is another server.
std::string serve(clusterkit::ShardedStore& store, HTTPServerRequest& request, const std::string& body,
                  HTTPServerResponse& response) {
  const std::string key = request.getURI().substr(1);
  try {
    if (request.getMethod() == "PUT") {
      store.set(key, body);
      return "stored\n";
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
  }
}

std::string address(int port) { return "127.0.0.1:" + std::to_string(port); }

int main(int argc, char** argv) try {
  if (argc < 2) {
    std::cerr << "usage: store PORT [PORT-OF-ANOTHER]\n";
    return 2;
  }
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
  pause();
} catch (const std::exception& error) {
  std::cerr << error.what() << "\n";
  return 1;
}
