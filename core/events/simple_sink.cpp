#include "events/simple_sink.hpp"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <string>
#include <utility>

#include "events/crashes/crash_record.hpp"
#include "host/instance/current_plugin.hpp"

namespace clusterkit {
namespace {

SinkAnswer callDeliver(const ck_sink_simple_1& table, void* self, const char* plugin, FlatEvent flat) {
  const AbiEvent event(std::move(flat));
  const DeliveringEvent delivering(event.raw().seq);
  ck_error error = makeError(CK_OK, "");
  const OnPluginStack onStack(plugin, "deliver");
  const ck_status status = table.deliver(self, &event.raw(), &error);
  if (status == CK_OK) return {};
  return {toStatus(status), textOf(error), std::chrono::milliseconds(error.retry_after_ms)};
}

SinkAnswer callDeliverBatch(const ck_sink_batch_1& table, void* self, const char* plugin,
                            std::vector<FlatEvent> flat) {
  std::deque<AbiEvent> events;
  std::vector<const ck_event*> raw;
  raw.reserve(flat.size());
  for (FlatEvent& event : flat) raw.push_back(&events.emplace_back(std::move(event)).raw());
  ck_error error = makeError(CK_OK, "");
  std::uint64_t done = 0;
  const OnPluginStack onStack(plugin, "deliver");
  const ck_status status = table.deliver(self, raw.data(), raw.size(), &done, &error);
  if (status == CK_OK) return {};
  return {toStatus(status), textOf(error), std::chrono::milliseconds(error.retry_after_ms), {}, done};
}

}  // namespace

SimpleSink::SimpleSink(const ck_component& component, const ck_config& config, HostParts parts,
                       HostServices::FatalHandler onFatal, std::uint32_t concurrency)
    : parts_(parts),
      host_(std::make_unique<HostServices>(nameOf(component, config), parts, std::move(onFatal))),
      instance_(std::make_unique<PluginInstance>(component, config, *host_, parts.log)),
      table_(static_cast<const ck_sink_simple_1*>(
          instance_->table(CK_SINK_SIMPLE_KIND, offsetof(ck_sink_simple_1, cancel)))),
      threads_(std::make_unique<DeliveryThreads>(parts.loop, concurrency)) {
  const void* offered = instance_->tableIfOffered(CK_SINK_BATCH, 0);
  // A released plugin may return its only table for every ID.
  if (offered == nullptr || offered == table_) return;
  batches_ = static_cast<const ck_sink_batch_1*>(instance_->table(CK_SINK_BATCH, sizeof(ck_sink_batch_1)));
  const OnPluginStack onStack(host_->label(), "max_events");
  maxBatch_ = std::clamp(batches_->max_events(instance_->self()), 1U, CK_SINK_MAX_BATCH);
}

SimpleSink::~SimpleSink() {
  if (threads_->busy() != 0) instance_->abandon();
  threads_.reset();
}

void SimpleSink::take(FlatEvent event, Answered answered) {
  threads_->run(
      [table = table_, self = instance_->self(), plugin = host_->label(),
       event = std::move(event)]() mutable { return callDeliver(*table, self, plugin, std::move(event)); },
      std::move(answered));
}

void SimpleSink::takeBatch(std::vector<FlatEvent> events, Answered answered) {
  if (batches_ == nullptr) return PluginSink::takeBatch(std::move(events), std::move(answered));
  threads_->run([table = batches_, self = instance_->self(), plugin = host_->label(),
                 events = std::move(
                     events)]() mutable { return callDeliverBatch(*table, self, plugin, std::move(events)); },
                std::move(answered));
}

void SimpleSink::stop(MonotonicTime deadline, Task done) {
  if (CK_HAS(table_, cancel)) {
    const OnPluginStack onStack(host_->label(), "cancel");
    table_->cancel(instance_->self());
  }
  awaitIdle(parts_.loop, *threads_, lifetime_.watch(), deadline, std::move(done));
}

}  // namespace clusterkit
