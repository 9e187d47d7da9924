// Who owns a key, now and after each change: owners KEY [ADDRESS...]. Ends with Ctrl-C.
#include <clusterkit/client.hpp>
#include <iostream>

int main(int count, char** arguments) {
  if (count < 2) {
    std::cerr << "usage: owners KEY [ADDRESS...]\n";
    return 2;
  }
  const std::string key = arguments[1];
  std::vector<std::string> addresses(arguments + 2, arguments + count);
  if (addresses.empty()) addresses = {"127.0.0.1:8080", "127.0.0.1:8081", "127.0.0.1:8082"};
  try {
    // This program only displays the owners. One that acts as a primary must not set this option.
    const clusterkit::Client client(addresses, {.allowStalePrimary = true});
    clusterkit::Partition partition = client.getPartition(key);
    for (;;) {
      std::cout << key << " is in " << partition.id << ", epoch " << partition.epoch.value << ":";
      for (const clusterkit::ClusterNode& owner : client.getNodes(partition))
        std::cout << " " << owner.id << " (" << owner.ip << ")";
      std::cout << std::endl;
      std::optional<clusterkit::Partition> changed;
      while (!changed) changed = client.waitForOwners(partition, std::chrono::hours(1));
      partition = *changed;
    }
  } catch (const clusterkit::ClientError& error) {
    std::cerr << "owners: " << error.what() << "\n";
    return 1;
  }
}
