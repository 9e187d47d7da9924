// A plugin of the kind sink.simple: one blocking deliver, called on threads of its own.
#pragma once

#include <clusterkit/sink.h>

#include <memory>

#include "base/lifetime.hpp"
#include "events/delivery_threads.hpp"
#include "events/plugin_sink.hpp"
#include "host/instance/plugin_instance.hpp"

namespace clusterkit {

class SimpleSink final : public PluginSink {
 public:
  // Throws PluginError. `onFatal`: see HostServices.
  SimpleSink(const ck_component& component, const ck_config& config, HostParts parts,
             HostServices::FatalHandler onFatal, std::uint32_t concurrency);
  ~SimpleSink() override;

  void take(FlatEvent event, Answered answered) override;
  std::size_t maxBatch() const override { return maxBatch_; }
  void takeBatch(std::vector<FlatEvent> events, Answered answered) override;
  void stop(MonotonicTime deadline, Task done) override;

 private:
  HostParts parts_;
  std::unique_ptr<HostServices> host_;
  std::unique_ptr<PluginInstance> instance_;
  const ck_sink_simple_1* table_ = nullptr;
  const ck_sink_batch_1* batches_ = nullptr;
  std::size_t maxBatch_ = 1;
  std::unique_ptr<DeliveryThreads> threads_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
