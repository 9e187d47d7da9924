// Stands between clients and a node: forwards every request, and drops the response to a write. It then
// hangs up, or holds the write to send it again later, as a proxy does after a timeout.
#pragma once

#include <Poco/Exception.h>
#include <Poco/Net/ServerSocket.h>
#include <Poco/Net/StreamSocket.h>
#include <Poco/String.h>

#include <atomic>
#include <chrono>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

namespace clusterkit::test {

class LostResponses {
 public:
  enum class Then { HangUp, Hold };
  using Time = std::chrono::steady_clock::time_point;

  explicit LostResponses(const std::string& node, Then then = Then::HangUp)
      : node_(node), then_(then), thread_([this](const std::stop_token& stop) { run(stop); }) {}

  std::string address() const { return listener_.address().toString(); }
  // Returns the bytes of the last write whose response was dropped.
  std::string lastWrite() {
    const std::lock_guard lock(mutex_);
    return lastWrite_;
  }
  // Returns how many writes are held. A client's own retries do not count.
  std::size_t heldWrites() {
    const std::lock_guard lock(mutex_);
    return heldKeys_.size();
  }
  // From this time on, the held writes are sent again, and no response is dropped.
  void retryAt(Time time) { retryAt_ = time; }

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

  // Returns true if the connection is to be closed.
  bool relay(Pair& pair) try {
    if (Time::clock::now() >= retryAt_.load()) {
      if (!pair.write.empty()) pair.node.sendBytes(pair.write.data(), static_cast<int>(pair.write.size()));
      pair.write.clear();
      forward(pair.client, pair.node);
      forward(pair.node, pair.client);
      return false;
    }
    if (const std::string sent = forward(pair.client, pair.node); !sent.starts_with("GET "))
      pair.write += sent;
    if (pair.write.empty()) forward(pair.node, pair.client);
    if (pair.write.empty() || pair.node.available() <= 0) return false;
    const std::lock_guard lock(mutex_);
    lastWrite_ = pair.write;
    if (then_ == Then::HangUp) return true;
    pair.node = Poco::Net::StreamSocket(node_);
    const std::size_t key = Poco::toLower(pair.write).find("idempotency-key");
    heldKeys_.insert(pair.write.substr(key, pair.write.find('\r', key) - key));
    return false;
  } catch (const Poco::IOException&) {
    return true;  // The client has given up this connection.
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
  const Then then_;
  std::atomic<Time> retryAt_ = Time::max();
  Poco::Net::ServerSocket listener_{Poco::Net::SocketAddress("127.0.0.1", 0)};
  std::mutex mutex_;
  std::string lastWrite_;
  std::set<std::string> heldKeys_;
  std::jthread thread_;
};

}  // namespace clusterkit::test
