// The component "script": see README.md.
#include <memory>

#include "lua/lua_runner.hpp"
#include "partition_call.hpp"
#include "per_event_runner.hpp"
#include "settings.hpp"
#include "stream_runner.hpp"

namespace clusterkit::script {
namespace {

std::unique_ptr<BatchingSink> makeRunner(Host host, Settings settings) {
  switch (settings.mode) {
    case Mode::stream: return std::make_unique<StreamRunner>(host, std::move(settings));
    case Mode::lua: return std::make_unique<LuaRunner>(host, std::move(settings));
    case Mode::perEvent: break;
  }
  return std::make_unique<PerEventRunner>(host, std::move(settings));
}

// For want of descriptors, processes or memory nothing can be said about the event.
template <class Deliver>
Verdict retryOnShortage(const Deliver& deliver) try {
  return deliver();
} catch (const std::system_error& e) {
  return retry(e.what());
} catch (const std::bad_alloc&) {
  return retry("out of memory");
}

class ScriptSink final : public BatchingSink {
 public:
  static constexpr const ck_option* options = kOptions;

  explicit ScriptSink(const Setup& setup)
      : host_(setup.host), settings_(readSettings(setup.config)), runner_(makeRunner(host_, settings_)) {}
  std::uint32_t maxBatch() const noexcept override { return runner_->maxBatch(); }
  Verdict deliver(const Event& event) override {
    return dampAfterFailure(event, retryOnShortage([&] { return runner_->deliver(event); }));
  }
  Verdict deliverBatch(SinkBatch& batch) override {
    return dampAfterFailure(batch.events.front(),
                            retryOnShortage([&] { return runner_->deliverBatch(batch); }));
  }
  void cancel() override { runner_->cancel(); }

 private:
  Verdict dampAfterFailure(const Event& event, Verdict verdict) {
    if (verdict.status != CK_OK && isPartitionCall(event) && settings_.damper->noteFailure(host_.now()))
      host_.log(CK_LOG_INFO, "script_output_damped", {{"script", settings_.name}});
    return verdict;
  }

  Host host_;
  const Settings settings_;
  std::unique_ptr<BatchingSink> runner_;
};

}  // namespace
}  // namespace clusterkit::script

using clusterkit::script::ScriptSink;
CK_CONCURRENT_SINK(ScriptSink, "script", CLUSTERKIT_VERSION,
                   "Runs a script or a Lua function for each event");
