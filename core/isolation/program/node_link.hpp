// The worker's end of the channel. It is the plugin's log and metrics, too: these go to the node.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "isolation/messages.hpp"
#include "runtime/log.hpp"
#include "runtime/metrics.hpp"

namespace clusterkit::isolation {

class NodeLink final : public Log, public MetricsSink {
 public:
  NodeLink();
  ~NodeLink() override;

  std::optional<Message> receive();   // blocks; nothing: the node has gone. For one thread.
  void send(const Message& message);  // blocks until the node takes it [any]
  void setLogLevel(std::uint32_t level) { logLevel_ = level; }

  bool enabled(LogLevel level) const override { return static_cast<std::uint32_t>(level) >= logLevel_; }
  void write(LogLevel level, std::string_view event, Fields fields) override;
  Counter& counter(std::string_view name, std::string_view help, const MetricLabels& labels) override;
  Gauge& gauge(std::string_view name, std::string_view help, const MetricLabels& labels) override;
  Timing& timing(std::string_view name, std::string_view help, const MetricLabels& labels) override;

 private:
  class Instrument;
  Instrument& find(std::int32_t kind, std::string_view name, std::string_view help,
                   const MetricLabels& labels);

  FrameReader frames_;
  std::mutex sending_, finding_;
  std::atomic<std::uint32_t> logLevel_{0};
  std::map<std::string, std::unique_ptr<Instrument>> instruments_;
};

}  // namespace clusterkit::isolation
