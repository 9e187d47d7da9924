// memory_store NODE-ADDRESS OWN-ADDRESS: the store of examples/sharded-store, beside a node that runs as a
// separate process. rebalance.py starts it. It serves other stores but no clients, and runs until it is
// killed.
#include <unistd.h>

#include <iostream>
#include <sharded-store/http.hpp>
#include <sharded-store/table.hpp>

int main(int argc, char** argv) try {
  if (argc != 3) {
    std::cerr << "usage: memory_store NODE-ADDRESS OWN-ADDRESS\n";
    return 2;
  }
  Table table;
  clusterkit::StoreFunctions functions;
  functions.keep = std::bind_front(&Table::keep, &table);
  functions.read = std::bind_front(&Table::read, &table);
  functions.drop = std::bind_front(&Table::drop, &table);
  functions.copy = [&](std::uint32_t partition, const clusterkit::ClusterNode& from) {
    return table.load(partition,
                      fetch(from.services.at("store"), std::string("/").append(std::to_string(partition))));
  };
  clusterkit::StoreOptions options;
  options.service = "store";
  clusterkit::ShardedStore store(argv[1], functions, options);
  const Server server(argv[2], [&](HTTPServerRequest& request, const std::string& body, HTTPServerResponse&) {
    if (request.getMethod() == "POST") return store.answer(body);
    return table.save(static_cast<std::uint32_t>(std::stoul(request.getURI().substr(1))));
  });
  store.start(clusterkit::StoreHistory::Incomplete, std::chrono::minutes(15));
  std::cout << "ready" << std::endl;
  pause();
} catch (const std::exception& error) {
  std::cerr << error.what() << "\n";
  return 1;
}
