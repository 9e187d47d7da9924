// client NODE-ADDRESS: writes a key to all of its owners directly, and reads it back.
#include <clusterkit/sharded_store_client.hpp>
#include <iostream>

int main(int argc, char** argv) try {
  if (argc != 2) return 2;
  clusterkit::ShardedStoreClient client({argv[1]}, {.service = "store"});
  client.set("color", "green");
  std::cout << client.get("color").value_or("no such key") << "\n";
} catch (const std::exception& error) {
  std::cerr << error.what() << "\n";
  return 1;
}
