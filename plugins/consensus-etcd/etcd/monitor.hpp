// Asks etcd about itself every few seconds: who of the endpoints serves, how many members vote, how full it is. [loop]
#pragma once

#include <clusterkit/plugin.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>

#include "etcd/client.hpp"
#include "log/engine.hpp"

namespace clusterkit::etcd::v3 {

class Monitor {
 public:
  // `before` is called at the start of each round.
  Monitor(Host host, const Settings& settings, Client& client, std::function<void()> before);

  void start() { timer_.startAt(host_.now()); }
  void stop() { timer_.cancel(); }

  void setFull(bool full) { state_.full = full; }      // what a write has just shown
  const EngineState& state() const { return state_; }  // without a problem

 private:
  void beginRound();
  void tookMembers(const Result& result);
  void tookStatus(const Result& result);
  void endRound();

  Host host_;
  const Settings& settings_;
  Client& client_;
  std::function<void()> before_;
  EngineState state_;
  std::size_t open_ = 0;              // requests of this round
  std::uint64_t statusDeniedTo_ = 0;  // a time; 0: etcd tells its status
  Timer timer_;
};

}  // namespace clusterkit::etcd::v3
