// A node that has opened its plugins and has an identity, but has entered no cluster. Tests add one of the
// parts of ClusterEntry to it. The node loop runs on its own thread from SetUp() until TearDown().
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <future>
#include <mutex>
#include <optional>
#include <thread>

#include "base/cluster_generation.hpp"
#include "config/load_settings.hpp"
#include "join/peer_client.hpp"
#include "node/launch.hpp"
#include "node/local_member.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::test {

// EventNames records the names of log events. Any thread may use it.
class EventNames final : public Log {
 public:
  bool enabled(LogLevel) const override { return true; }
  void write(LogLevel, std::string_view event, Fields) override {
    const std::lock_guard lock(mutex_);
    names_.emplace_back(event);
  }
  bool has(std::string_view event) const {
    const std::lock_guard lock(mutex_);
    return std::ranges::count(names_, event) > 0;
  }

 private:
  mutable std::mutex mutex_;
  std::vector<std::string> names_;
};

class OpenedNode : public testing::Test {
 protected:
  void SetUp() override {
    thread_ = std::thread([this] { base_.loop.run(); });
    base_.loop.post([this] { startup_.open([this] { assemble(); }); });
    base_.awaitStart();
  }

  void TearDown() override {
    std::promise<void> stopped;
    base_.stopping = true;
    base_.loop.post([&] {
      stopParts();
      base_.coordinator.stop();
      member_->stop();
      startup_.stack().stop(std::chrono::seconds(10), [&](const StopReport&) { stopped.set_value(); });
    });
    stopped.get_future().wait();
    base_.loop.stop();
    thread_.join();
    member_->services().stop();
    base_.workers.finish();
    base_.diskWorker.finish();
  }

  // Stops what the test has added. It is called on the node loop.
  virtual void stopParts() {}

  // Runs `task` on the node loop, and returns its result.
  template <class Function>
  auto onLoop(Function task) {
    std::packaged_task<decltype(task())()> packaged(std::move(task));
    auto result = packaged.get_future();
    base_.loop.post([&packaged] { packaged(); });
    return result.get();
  }

  // Starts the consensus as the only member of kCluster. Call it on the node loop.
  void bootstrap() {
    startup_.identity().cluster = kCluster;
    member_->duties().setFoundingId(kCluster);
    base_.coordinator.peers().setCluster(kCluster);
    startup_.startConsensus(BootKind::New, kCluster);
    member_->status().watchConsensus();
  }

  static constexpr ClusterId kCluster = foundingId(0x1122334455667788);

  TempDir directory_;
  Settings settings_ =
      loadSettings({.files = {},
                    .assignments = {"node.id=n1", "node.data_dir=data", "http.listen=127.0.0.1:1",
                                    "plugins.store=memory", "plugins.transport=inproc"},
                    .environment = {},
                    .workingFolder = directory_.path(),
                    .pluginPath = {CLUSTERKIT_PLUGINS}})
          .settings;
  EventNames log_;
  PluginCatalog catalog_ = findPlugins({CLUSTERKIT_PLUGINS}, settings_.plugins);
  PluginLibraries libraries_{settings_.node.dataDir / "plugins",
                             PluginTrust::ofThisProcess(settings_.plugins.allow)};
  ChosenPlugins plugins_ = choosePlugins(settings_, catalog_, libraries_, DataFolder::Prepare);
  PeerClient peers_{{}, {}};
  std::optional<int> exitCode_;  // The loop sets this when the node ends.
  NodeBase base_{log_, [this](int exitCode, const std::string&) { exitCode_ = exitCode; }};
  Startup startup_{base_, settings_, plugins_};
  std::unique_ptr<LocalMember> member_;

 private:
  void assemble() {
    base_.coordinator.attach(startup_.stack(), startup_.identity().member, startup_.identity().boot);
    member_ = std::make_unique<LocalMember>(base_, startup_, settings_);
    base_.started();
  }

  std::thread thread_;
};

}  // namespace clusterkit::test
