// The key-value store of the Go library's README on an embedded node, for store_cluster.py. It takes the
// daemon's --set flags. script_kv.py is the same store as a hook, and describes the routes and files.
#include <Poco/Net/HTTPClientSession.h>
#include <Poco/Net/HTTPRequestHandler.h>
#include <Poco/Net/HTTPRequestHandlerFactory.h>
#include <Poco/Net/HTTPServer.h>
#include <Poco/Net/HTTPServerRequest.h>
#include <Poco/Net/HTTPServerResponse.h>
#include <Poco/Net/ServerSocket.h>

#include <clusterkit/node.hpp>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <mutex>
#include <set>
#include <thread>
#include <utility>

namespace {

namespace net = Poco::Net;

class Store {
 public:
  explicit Store(const clusterkit::NodeOptions& options) : id_(options.nodeId), node_(withHooks(options)) {}

  void start() { node_.start(); }
  void stop() { node_.stop(); }
  void set(const std::string& key) {
    const std::lock_guard lock(mutex_);
    keys_.insert(key);
  }
  // An empty `partition` selects all keys.
  std::string list(const std::string& partition) {
    const std::lock_guard lock(mutex_);
    std::string lines;
    for (const std::string& key : keys_)
      if (partition.empty() || node_.getPartition(key).id == partition) lines += key + "\n";
    return lines;
  }

 private:
  clusterkit::NodeOptions withHooks(clusterkit::NodeOptions options) {
    if (std::filesystem::exists("manual")) {
      options.hooks.onPartitionChange = [this](const clusterkit::PartitionChangedEvent& event) {
        if (event.copyToNode == id_ && !event.copyFrom.empty()) mergeAll(event);
      };
      return options;
    }
    options.hooks.onPartitionChange = [this](const clusterkit::PartitionChangedEvent& event) {
      if (event.copyToNode == id_ && !event.copyFrom.empty()) fetch(event.copyFrom.front(), event.partition);
    };
    options.hooks.onNodeRejoin = [this](const clusterkit::NodeRejoinedEvent& event) {
      const std::lock_guard lock(mutex_);
      if (event.node == id_) keys_.clear();
    };
    return options;
  }

  void mergeAll(const clusterkit::PartitionChangedEvent& event) {
    bool copied = false, hasFirst = false;
    for (int attempt = 1; attempt <= 30; ++attempt) {
      for (const clusterkit::ClusterNode& source : event.copyFrom) {
        try {
          fetch(source, event.partition + (copied ? "?more" : ""));
          copied = true;
          if (source.id == event.copyFrom.front().id) hasFirst = true;
        } catch (const Poco::Exception& error) {
          std::cerr << event.partition << " was not copied from " << source.id << ": " << error.what()
                    << '\n';
        }
      }
      if (hasFirst || (copied && attempt >= 3)) return;
      std::this_thread::sleep_for(std::chrono::seconds(1));
    }
    throw std::runtime_error(event.partition + " was not copied");
  }

  // The node logs an exception and continues, so a failed copy is not repeated.
  void fetch(const clusterkit::ClusterNode& source, const std::string& partition) {
    net::HTTPClientSession session{net::SocketAddress(source.services.at("kv"))};
    net::HTTPRequest request("GET", "/" + partition);
    session.sendRequest(request);
    net::HTTPResponse response;
    std::istream& body = session.receiveResponse(response);
    for (std::string key; body >> key;) set(key);
  }

  const std::string id_;
  std::mutex mutex_;
  std::set<std::string> keys_;
  clusterkit::Node node_;
};

class Handler final : public net::HTTPRequestHandler {
 public:
  explicit Handler(Store& store) : store_(store) {}

  void handleRequest(net::HTTPServerRequest& request, net::HTTPServerResponse& response) override {
    const std::string name = request.getURI().substr(1);
    std::string body;
    if (request.getMethod() == "PUT") {
      store_.set(name);
    } else {
      body = store_.list(name.substr(0, name.find('?')));
      if (int ms = 0; !name.empty() && !name.ends_with("?more") && std::ifstream("copy-ms") >> ms) {
        std::this_thread::sleep_for(std::chrono::milliseconds(ms));
        while (std::filesystem::exists("blocked")) std::this_thread::sleep_for(std::chrono::milliseconds(50));
      }
    }
    response.sendBuffer(body.data(), body.size());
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
