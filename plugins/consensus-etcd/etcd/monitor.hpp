// Polls etcd every few seconds: which endpoints work, how many members vote, and how full it is.
#pragma once

#include <clusterkit/plugin.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>

#include "etcd/client.hpp"
#include "log/engine.hpp"

namespace clusterkit::etcd::v3 {

// Runs on the node loop. The settings and the client must outlive it.
class Monitor {
 public:
  // `before` is called at the start of each round.
  Monitor(Host host, const Settings& settings, Client& client, std::function<void()> before);

  void start() { timer_.startAt(host_.now()); }
  void stop() { timer_.cancel(); }

  // Records what a write has just shown, without waiting for the next round.
  void setFull(bool full) { state_.full = full; }
  const EngineState& state() const { return state_; }  // The field `problem` is always empty.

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
  std::size_t open_ = 0;              // The unanswered requests of this round.
  std::uint64_t statusDeniedTo_ = 0;  // No Status request is sent before this time; 0 = it is permitted.
  Timer timer_;
};

}  // namespace clusterkit::etcd::v3
