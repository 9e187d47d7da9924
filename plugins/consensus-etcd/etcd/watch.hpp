// The watch, kept alive at the endpoint that serves. [loop]
#pragma once

#include <clusterkit/plugin.hpp>
#include <cstdint>
#include <string>

#include "etcd/client.hpp"
#include "etcd/rpc.hpp"
#include "log/engine.hpp"

namespace clusterkit::etcd::v3 {

class Watch {
 public:
  Watch(Host host, const Settings& settings, Client& client, Rpc& rpc);

  void begin(KeyRange range, Engine::Watcher changed);
  void reopen();  // soon, at the client's endpoint
  void stop();

  // One line while etcd serves reads but refuses the watch.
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
  unsigned failures_ = 0;  // since the watch was last established
  std::string problem_;
  Timer timer_;
};

}  // namespace clusterkit::etcd::v3
