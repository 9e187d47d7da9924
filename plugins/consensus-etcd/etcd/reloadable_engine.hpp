// An engine on etcd whose settings can change while it runs.
#pragma once

#include <clusterkit/plugin.hpp>
#include <list>
#include <memory>

#include "etcd/settings.hpp"
#include "log/engine.hpp"

namespace clusterkit::etcd::v3 {

// Each change of the settings creates a new engine, which takes all later calls and the watch. The previous
// one is stopped when its calls have ended, so a change aborts no write. It runs on the node loop.
class ReloadableEngine final : public Engine {
 public:
  // Throws as makeEngine() does.
  ReloadableEngine(Host host, Settings settings);

  // Throws Error, and changes nothing, if the settings cannot work. Settings::maxRequest must stay the same.
  void reload(Settings settings);

  void start() override;
  void stop() override;
  void read(std::vector<KeyRange> ranges, Callback done) override;
  void write(Transaction transaction, Callback done) override;
  void grant(std::chrono::seconds ttl, Callback done) override;
  void renew(LeaseId lease, Callback done) override;
  void revoke(LeaseId lease, Callback done) override;
  void watch(KeyRange range, Watcher changed) override;
  void reclaim() override { current().reclaim(); }
  EngineLimits limits() const override { return current().limits(); }
  EngineState state() const override;

 private:
  struct Generation {
    std::unique_ptr<Engine> engine;
    std::size_t openCalls = 0;
  };

  Engine& current() const { return *generations_.back().engine; }
  Callback counted(Callback done);
  void openWatch();
  void stopIdleGenerations();

  Host host_;
  std::list<Generation> generations_;  // The list is never empty, and the last one is current.
  bool running_ = false;
  KeyRange watched_;
  Watcher watcher_;
  std::uint32_t formerCopies_ = 0;  // This is reported until the current engine has asked etcd.
  Timer cleanup_;
};

}  // namespace clusterkit::etcd::v3
