// The port of a sink with isolation = process.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "events/recent_failures.hpp"
#include "events/sink_port.hpp"
#include "events/sink_rules.hpp"
#include "host/instance/host_services.hpp"
#include "isolation/isolated_plugin.hpp"
#include "isolation/process_reports.hpp"
#include "isolation/sink_process.hpp"
#include "isolation/sink_use.hpp"
#include "os/pipe.hpp"

namespace clusterkit {

// ProcessSink has a thread that talks to the sink's process and restarts it. The process therefore reaches
// the node loop only through the results of deliveries and the `changed` callback. The functions follow the
// thread rules of SinkPort. `nodeStops`, and the loop, log and metrics of `parts`, must outlive the object.
class ProcessSink final : public SinkPort {
 public:
  // Starts the process, and has it create the plugin instance. Throws PluginError or ConfigError if the
  // options are invalid. With SinkUse::Check it also throws for any other failure. With SinkUse::Run it
  // waits for at most 5 s. Once `nodeStops` is true, neither a check nor probe() waits any longer.
  // The plugin reads the `provided` values as described at CheckedOptions::provide().
  ProcessSink(std::shared_ptr<const IsolatedPlugin> plugin, std::map<std::string, std::string> provided,
              SinkRules rules, SinkUse use, HostParts parts, const std::atomic<bool>& nodeStops);
  ~ProcessSink() override;  // Blocks until the process has ended.

  void probe() override;
  void start() override;
  void deliver(OutgoingEvent event, Answered answered) override;
  std::size_t maxBatch() const override { return maxBatch_; }
  void deliverBatch(std::vector<OutgoingEvent> events, Answered answered) override;
  void stop(MonotonicTime deadline, Task done) override;
  bool ready() const override;
  std::optional<SinkProcessStatus> process() const override;
  void onChange(std::function<void()> changed) override;

 private:
  struct Order {
    std::vector<OutgoingEvent> events;
    Answered answered;
    bool isBatch;
  };
  struct Sent {
    MonotonicTime deadline;
    Answered answered;
  };
  // End says why a process had to be given up.
  struct End {
    std::string reason;
    std::optional<isolation::Reply> refusal = {};  // This is set if the plugin itself refused a request.
    bool timedOut = false;  // A delivery did not finish, which the receiver may have caused.

    bool isPermanent() const;
  };

  template <class Change>
  void change(const Change& edit);
  void awaitProcess(std::unique_lock<std::mutex>& lock, const bool& wanted);
  [[noreturn]] void throwFirstEnd(const char* function) const;
  void finish();
  void enqueue(Order order);
  void answer(Answered answered, SinkAnswer result);

  // Only the sink's thread calls these (see process_sink_thread.cpp).
  void run();
  std::optional<End> live();
  void serve(isolation::SinkProcess& process);
  MonotonicTime hangsAt() const;
  void checkHang(isolation::SinkProcess& process);
  void sendOrders(isolation::SinkProcess& process);
  void leave(isolation::SinkProcess& process, MonotonicTime deadline);
  isolation::Reply ask(isolation::SinkProcess& process, const isolation::Message& request, const char* doing);
  std::optional<isolation::Reply> receiveReply(isolation::SinkProcess& process, MonotonicTime until);
  void take(const isolation::Answer& result);
  void bury(const End& end, Duration pause);
  void respondToOpen(const SinkAnswer& result);
  void reportStopped();
  std::optional<MonotonicTime> stopTime() const;

  const std::shared_ptr<const IsolatedPlugin> plugin_;
  const Duration grace_ = plugin_->grace();
  const std::map<std::string, std::string> provided_;
  const std::atomic<bool>& nodeStops_;
  const SinkRules rules_;
  const SinkUse use_;
  EventLoop& loop_;
  Log& log_;
  Counter& restarts_;
  WakeFlag wake_;
  std::atomic<std::size_t> maxBatch_{1};

  // The mutex guards the members from awaited_ to status_.
  mutable std::mutex mutex_;
  std::condition_variable progressed_;
  bool awaited_ = true;  // The creator of the sink still waits, and gets a failure as an exception.
  bool created_ = false, probeWanted_ = false, probed_ = false, startWanted_ = false, ready_ = false;
  // This records the end of the first process, and never changes once it is set.
  std::optional<End> firstEnd_;
  std::deque<Order> orders_;
  std::optional<MonotonicTime> stopAt_;
  Task stopped_;
  std::function<void()> changed_;
  RecentFailures crashes_;
  SinkProcessStatus status_;

  // Only the thread uses these.
  isolation::ProcessReports reports_;
  std::map<std::uint64_t, Sent> sent_;
  std::uint64_t lastDelivery_ = 0;
  bool hasDelivered_ = false;  // The current process has delivered an event successfully.

  std::thread thread_;
};

template <class Change>
void ProcessSink::change(const Change& edit) {
  {
    const std::lock_guard lock(mutex_);
    edit();
  }
  progressed_.notify_all();
  wake_.raise();
}

}  // namespace clusterkit
