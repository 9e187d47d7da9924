// Keeps the engine's watch open at the endpoint that currently serves requests.
#pragma once

#include <clusterkit/plugin.hpp>
#include <cstdint>
#include <string>

#include "etcd/client.hpp"
#include "etcd/rpc.hpp"
#include "log/engine.hpp"

namespace clusterkit::etcd::v3 {

// Runs on the node loop. The settings, the client and the Rpc must outlive it.
class Watch {
 public:
  Watch(Host host, const Settings& settings, Client& client, Rpc& rpc);

  // Starts the watch as Engine::watch() describes. After a failure it is reopened, with pauses of up to 1 s.
  void begin(KeyRange range, Engine::Watcher changed);
  // Schedules a new stream at the client's current endpoint. Does nothing before begin() and after stop().
  void reopen();
  void stop();

  // Returns one line while etcd serves reads but refuses the watch, and otherwise an empty text.
  const std::string& problem() const { return problem_; }

 private:
  void prepare();
  void open(std::size_t endpoint);
  void received(std::size_t endpoint, const std::string& bytes);
  void lost(Fault fault, std::size_t endpoint, std::string_view detail);
  void retry();

  Host host_;
  const Settings& settings_;
  Client& client_;
  Rpc& rpc_;
  KeyRange range_;
  Engine::Watcher changed_;
  bool wanted_ = false, preparing_ = false;
  unsigned failures_ = 0;  // Counts the failures since the watch was last established.
  std::string problem_;
  Timer timer_;
};

}  // namespace clusterkit::etcd::v3
