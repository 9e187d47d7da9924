// Stands between clients and a node: forwards every request, and hangs up in place of a write's response.
#pragma once

#include <Poco/Net/ServerSocket.h>
#include <Poco/Net/StreamSocket.h>

#include <mutex>
#include <string>
#include <thread>
#include <vector>

namespace clusterkit::test {

class LostAnswers {
 public:
  explicit LostAnswers(const std::string& node)
      : node_(node), thread_([this](const std::stop_token& stop) { run(stop); }) {}

  std::string address() const { return listener_.address().toString(); }
  // Returns the bytes of the last write whose response was dropped.
  std::string lastWrite() {
    const std::lock_guard lock(mutex_);
    return lastWrite_;
  }

 private:
  struct Pair {
    Poco::Net::StreamSocket client, node;
    std::string write = {};
  };

  static std::string forward(Poco::Net::StreamSocket& from, Poco::Net::StreamSocket& to) {
    if (from.available() <= 0) return {};
    char buffer[4096];
    const int size = from.receiveBytes(buffer, sizeof buffer);
    to.sendBytes(buffer, size);
    return {buffer, static_cast<std::size_t>(size)};
  }

  // Returns true once the node has decided on a write.
  bool relay(Pair& pair) {
    if (const std::string sent = forward(pair.client, pair.node); !sent.starts_with("GET "))
      pair.write += sent;
    if (pair.write.empty()) forward(pair.node, pair.client);
    if (pair.write.empty() || pair.node.available() <= 0) return false;
    const std::lock_guard lock(mutex_);
    lastWrite_ = pair.write;
    return true;
  }

  void run(const std::stop_token& stop) {
    std::vector<Pair> pairs;
    while (!stop.stop_requested()) {
      if (listener_.poll(Poco::Timespan(0, 5000), Poco::Net::Socket::SELECT_READ))
        pairs.push_back({listener_.acceptConnection(), Poco::Net::StreamSocket(node_)});
      std::erase_if(pairs, [this](Pair& pair) { return relay(pair); });
    }
  }

  const Poco::Net::SocketAddress node_;
  Poco::Net::ServerSocket listener_{Poco::Net::SocketAddress("127.0.0.1", 0)};
  std::mutex mutex_;
  std::string lastWrite_;
  std::jthread thread_;
};

}  // namespace clusterkit::test
