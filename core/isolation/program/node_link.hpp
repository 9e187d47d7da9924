// The worker's end of the channel to the node.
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

// NodeLink also serves as the plugin's log and metrics, which it forwards to the node. Any thread may call
// any function except receive().
class NodeLink final : public Log, public MetricsSink {
 public:
  NodeLink();
  ~NodeLink() override;

  // Blocks until a message arrives, and returns nothing if the node has gone. Throws ProcessEnded for an
  // invalid frame. Only one thread may call it.
  std::optional<Message> receive();
  // Blocks until the message is written. Exits the process if the channel is broken.
  void send(const Message& message);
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
