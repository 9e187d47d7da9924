// The store of docs/develop/shard-service.md on an embedded node, with the same routes. Between the
// instances, an entry is the line "KEY EPOCH TIME VALUE", so neither a key nor a value may contain a space.
#pragma once

#include <algorithm>
#include <chrono>
#include <clusterkit/node.hpp>
#include <map>
#include <mutex>
#include <sstream>

#include "embedded_http.hpp"

namespace embedded_kv {

class CallbackStore {
 public:
  explicit CallbackStore(const clusterkit::NodeOptions& options) : node_(options) {
    node_.shard({.service = "kv",
                 .merge =
                     [this](const std::string& partition, const std::string& source, const std::stop_token&) {
                       const Request request{"GET", "/partitions/" + partition};
                       merge(partition, call(source, request, kFetchSeconds), Origin::Copy);
                     },
                 .drop =
                     [this](const std::string& partition, const std::stop_token&) {
                       const std::lock_guard lock(mutex_);
                       partitions_.erase(partition);
                     }});
  }

  void start() { node_.start(); }
  void stop() { node_.stop(); }

  Reply respond(const Request& request) {
    const auto [kind, name] = splitAt('/', request.path.substr(1));
    if (kind == "partitions") {
      if (request.method == "GET") return {.body = list(name)};
      merge(name, request.body, Origin::Write);
      return {};
    }
    const clusterkit::KeyRoute route = node_.route(name);
    if (!route.isLocal) return {.status = 307, .location = "http://" + route.primary + request.path};
    if (request.method == "GET") return read(route.partition, name);
    write(route, name, request.body);
    node_.confirm(route);
    return {};
  }

 private:
  static constexpr int kFetchSeconds = 5;

  enum class Origin { Copy, Write };

  // The higher entry wins.
  struct Entry {
    std::uint64_t epoch = 0;
    std::int64_t time = 0;
    std::string value;
    friend auto operator<=>(const Entry&, const Entry&) = default;
  };

  static std::string lineOf(const std::string& key, const Entry& entry) {
    return key + " " + std::to_string(entry.epoch) + " " + std::to_string(entry.time) + " " + entry.value +
           "\n";
  }

  void merge(const std::string& partition, const std::string& body, Origin origin) {
    std::istringstream lines(body);
    const std::lock_guard lock(mutex_);
    Entry entry;
    for (std::string key; lines >> key >> entry.epoch >> entry.time >> entry.value;) {
      Entry& stored = partitions_[partition][key];
      if (origin == Origin::Write && stored.epoch > entry.epoch)
        throw std::runtime_error("the key has the later epoch " + std::to_string(stored.epoch));
      stored = std::max(stored, entry);
    }
  }

  std::string list(const std::string& partition) {
    const std::lock_guard lock(mutex_);
    std::string lines;
    for (const auto& [key, entry] : partitions_[partition]) lines += lineOf(key, entry);
    return lines;
  }

  Reply read(const std::string& partition, const std::string& key) {
    const std::lock_guard lock(mutex_);
    const auto& entries = partitions_[partition];
    return entries.contains(key) ? Reply{.body = entries.at(key).value} : Reply{.status = 404};
  }

  void write(const clusterkit::KeyRoute& route, const std::string& key, const std::string& value) {
    const auto now = std::chrono::steady_clock::now().time_since_epoch().count();
    const std::string line = lineOf(key, {route.epoch.value, now, value});
    for (const std::string& replica : route.replicas)
      call(replica, {"POST", "/partitions/" + route.partition, line}, kRequestSeconds);
    merge(route.partition, line, Origin::Write);
  }

  std::mutex mutex_;
  std::map<std::string, std::map<std::string, Entry>> partitions_;
  clusterkit::Node node_;
};

}  // namespace embedded_kv
