// The store of script_kv.py on an embedded node. That file describes the routes and the files. The program
// takes the daemon's --set flags.
#include <Poco/Net/HTTPClientSession.h>
#include <Poco/Net/HTTPRequestHandler.h>
#include <Poco/Net/HTTPRequestHandlerFactory.h>
#include <Poco/Net/HTTPServer.h>
#include <Poco/Net/HTTPServerRequest.h>
#include <Poco/Net/HTTPServerResponse.h>
#include <Poco/Net/ServerSocket.h>
#include <Poco/StreamCopier.h>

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

namespace {

namespace net = Poco::Net;

constexpr int kRequestSeconds = 2, kCopySeconds = 120;

struct Reply {
  int status = 200;
  std::string body = {};
};

// Returns the body of a successful response, or throws std::runtime_error.
std::string call(const clusterkit::ClusterNode& node, const std::string& method, const std::string& path,
                 int seconds) try {
  net::HTTPClientSession session{net::SocketAddress(node.services.at("kv"))};
  session.setTimeout(Poco::Timespan(seconds, 0));
  net::HTTPRequest request(method, path);
  request.setContentLength(0);
  session.sendRequest(request);
  net::HTTPResponse response;
  std::string body;
  Poco::StreamCopier::copyToString(session.receiveResponse(response), body);
  if (response.getStatus() != net::HTTPResponse::HTTP_OK) throw std::runtime_error(body);
  if (std::ssize(body) != response.getContentLength()) throw std::runtime_error("the response is incomplete");
  return body;
} catch (const Poco::Exception& error) {
  throw std::runtime_error(error.displayText());
}

class Store {
 public:
  explicit Store(const clusterkit::NodeOptions& options) : id_(options.nodeId), node_(withHooks(options)) {}

  void start() { node_.start(); }
  void stop() { node_.stop(); }

  Reply respond(const std::string& path) {
    const auto [route, rest] = splitAt('/', path.substr(1));
    if (route == "write") return write(rest);
    if (route == "read") return read(rest);
    if (route == "copy") return copy(rest);
    if (route == "keys") return {.body = list("")};
    const auto [partition, key] = splitAt('/', rest);
    set(partition, key);
    return {};
  }

 private:
  static std::pair<std::string, std::string> splitAt(char separator, const std::string& text) {
    const std::size_t at = text.find(separator);
    return {text.substr(0, at), at == std::string::npos ? "" : text.substr(at + 1)};
  }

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
        call(replica, "PUT", "/store/" + partition.id + "/" + key, kRequestSeconds);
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
    std::istringstream keys(call(source, "GET", "/copy/" + partition + query, kCopySeconds));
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

class Handler final : public net::HTTPRequestHandler {
 public:
  explicit Handler(Store& store) : store_(store) {}

  void handleRequest(net::HTTPServerRequest& request, net::HTTPServerResponse& response) override {
    Reply reply;
    try {
      reply = store_.respond(request.getURI());
    } catch (const std::runtime_error& error) {
      reply = {503, error.what()};
    }
    response.setStatus(static_cast<net::HTTPResponse::HTTPStatus>(reply.status));
    response.sendBuffer(reply.body.data(), reply.body.size());
  }

 private:
  Store& store_;
};

class Handlers final : public net::HTTPRequestHandlerFactory {
 public:
  explicit Handlers(Store& store) : store_(store) {}
  net::HTTPRequestHandler* createRequestHandler(const net::HTTPServerRequest&) override {
    return new Handler(store_);
  }

 private:
  Store& store_;
};

}  // namespace

int main(int argc, char** argv) {
  sigset_t stops;
  sigemptyset(&stops);
  sigaddset(&stops, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &stops, nullptr);
  clusterkit::NodeOptions options;
  for (int i = 2; i < argc; i += 2) {
    const std::string setting = argv[i];
    options.settings[setting.substr(0, setting.find('='))] = setting.substr(setting.find('=') + 1);
  }
  options.nodeId = options.settings.extract("node.id").mapped();
  options.httpListen = options.settings.extract("http.listen").mapped();
  const net::ServerSocket socket{net::SocketAddress(options.settings.at("service.kv.address"))};
  Store store(options);
  store.start();
  net::HTTPServer server(new Handlers(store), socket, new net::HTTPServerParams);
  server.start();
  int signal = 0;
  sigwait(&stops, &signal);
  store.stop();
  std::_Exit(0);  // Transfers may still be in progress.
}
