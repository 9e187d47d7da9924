// The store of script_kv.py on an embedded node. That file describes the routes and the files. The program
// takes the daemon's --set flags. If CALLBACK_STORE_ADDRESS is set, a CallbackStore listens there instead.
#include <Poco/Net/HTTPServer.h>
#include <Poco/Net/ServerSocket.h>

#include <clusterkit/node.hpp>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <map>
#include <mutex>
#include <sstream>
#include <thread>
#include <utility>

#include "embedded_callback_store.hpp"
#include "embedded_http.hpp"

namespace {

using namespace embedded_kv;

class Store {
 public:
  explicit Store(const clusterkit::NodeOptions& options) : id_(options.nodeId), node_(withHooks(options)) {}

  void start() { node_.start(); }
  void stop() { node_.stop(); }

  Reply respond(const Request& request) {
    const auto [route, rest] = splitAt('/', request.path.substr(1));
    if (route == "write") return write(rest);
    if (route == "read") return read(rest);
    if (route == "copy") return copy(rest);
    if (route == "keys") return {.body = list("")};
    const auto [partition, key] = splitAt('/', rest);
    set(partition, key);
    return {};
  }

 private:
  void set(const std::string& partition, const std::string& key) {
    const std::lock_guard lock(mutex_);
    partitionOf_[key] = partition;
  }

  // An empty `wanted` selects all partitions.
  std::string list(const std::string& wanted) {
    const std::lock_guard lock(mutex_);
    std::string lines;
    for (const auto& [key, partition] : partitionOf_)
      if (wanted.empty() || partition == wanted) lines += key + "\n";
    return lines;
  }

  Reply write(const std::string& key) {
    const clusterkit::Partition partition = node_.getPartition(key);
    if (!node_.isPrimary(partition)) {
      const auto primary = node_.getPrimary(partition);
      return primary ? Reply{421, primary->services.at("kv")} : Reply{503, "the partition has no primary"};
    }
    set(partition.id, key);
    for (const clusterkit::ClusterNode& replica : node_.getReplicas(partition))
      if (replica.status != "down" && replica.status != "left")
        call(replica.services.at("kv"), {"PUT", "/store/" + partition.id + "/" + key}, kRequestSeconds);
    return {.body = partition.id};
  }

  Reply read(const std::string& keys) {
    std::string lines;
    std::istringstream list(keys);
    for (std::string key; std::getline(list, key, ',');) {
      const clusterkit::Partition partition = node_.getPartition(key);
      const auto primary = node_.getPrimary(partition);
      lines += node_.isPrimary(partition) ? "primary " : node_.isReplica(partition) ? "replica " : "none ";
      const std::lock_guard lock(mutex_);
      lines += partitionOf_.contains(key) ? "found " : "missing ";
      lines += (primary ? primary->services.at("kv") : "-") + "\n";
    }
    return {.body = lines};
  }

  Reply copy(const std::string& target) {
    const auto [partition, more] = splitAt('?', target);
    const std::string keys = list(partition);
    if (int ms = 0; more.empty() && std::ifstream("copy-ms") >> ms) {
      std::this_thread::sleep_for(std::chrono::milliseconds(ms));
      while (std::filesystem::exists("blocked")) std::this_thread::sleep_for(std::chrono::milliseconds(50));
    }
    return std::filesystem::exists("broken") ? Reply{500, "the disk is broken"} : Reply{.body = keys};
  }

  void fetch(const clusterkit::ClusterNode& source, const std::string& partition, const std::string& query) {
    std::istringstream keys(
        call(source.services.at("kv"), {"GET", "/copy/" + partition + query}, kCopySeconds));
    for (std::string key; keys >> key;) set(partition, key);
  }

  void mergeAllSources(const clusterkit::PartitionChangedEvent& event) {
    std::string query;
    for (const clusterkit::ClusterNode& source : event.copyFrom)
      if (source.id != id_) fetch(source, event.partition, std::exchange(query, "?more"));
  }

  void tryFirstSource(const clusterkit::PartitionChangedEvent& event) {
    try {
      if (!event.copyFrom.empty()) fetch(event.copyFrom.front(), event.partition, "");
    } catch (const std::runtime_error& error) {
      std::cerr << event.partition << " was not copied: " << error.what() << '\n';
    }
  }

  clusterkit::NodeOptions withHooks(clusterkit::NodeOptions options) {
    const bool isManual = std::filesystem::exists("manual");
    options.hooks.onPartitionChange = [this, isManual](const clusterkit::PartitionChangedEvent& event) {
      if (event.copyToNode == id_) isManual ? mergeAllSources(event) : tryFirstSource(event);
    };
    if (isManual) return options;
    options.hooks.onNodeRejoin = [this](const clusterkit::NodeRejoinedEvent& event) {
      const std::lock_guard lock(mutex_);
      if (event.node == id_) partitionOf_.clear();
    };
    return options;
  }

  const std::string id_;
  std::mutex mutex_;
  std::map<std::string, std::string> partitionOf_;
  clusterkit::Node node_;
};

template <class AnyStore>
[[noreturn]] void serveUntilStopped(const clusterkit::NodeOptions& options, const std::string& address) {
  sigset_t stops;
  sigemptyset(&stops);
  sigaddset(&stops, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &stops, nullptr);
  const net::ServerSocket socket{net::SocketAddress(address)};
  AnyStore store(options);
  store.start();
  net::HTTPServer server(new Handlers(std::bind_front(&AnyStore::respond, &store)), socket,
                         new net::HTTPServerParams);
  server.start();
  int signal = 0;
  sigwait(&stops, &signal);
  store.stop();
  std::_Exit(0);  // Transfers may still be in progress.
}

}  // namespace

int main(int argc, char** argv) {
  clusterkit::NodeOptions options;
  for (int i = 2; i < argc; i += 2) {
    const auto [key, value] = splitAt('=', argv[i]);
    options.settings[key] = value;
  }
  options.nodeId = options.settings.extract("node.id").mapped();
  options.httpListen = options.settings.extract("http.listen").mapped();
  if (const char* address = std::getenv("CALLBACK_STORE_ADDRESS"))
    serveUntilStopped<CallbackStore>(options, address);
  serveUntilStopped<Store>(options, options.settings.at("service.kv.address"));
}
