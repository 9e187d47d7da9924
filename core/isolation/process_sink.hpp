// The port of a sink with isolation = process. A thread of its own talks to the process and starts it again, so that
// nothing that the process does reaches the node loop but as an answer.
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

#include "events/sink_port.hpp"
#include "events/sink_rules.hpp"
#include "host/instance/host_services.hpp"
#include "isolation/isolated_plugin.hpp"
#include "isolation/process_reports.hpp"
#include "isolation/sink_process.hpp"
#include "isolation/sink_use.hpp"
#include "os/pipe.hpp"

namespace clusterkit {

class ProcessSink final : public SinkPort {
 public:
  // Starts the process and has it create the instance. Throws PluginError or ConfigError when the plugin refuses, and for
  // SinkUse::Check also when the process dies or hangs. For SinkUse::Run it waits for no more than 5 s. Once `nodeStops`,
  // neither this nor probe() waits any longer.
  ProcessSink(std::shared_ptr<const IsolatedPlugin> plugin, SinkRules rules, SinkUse use, HostParts parts,
              const std::atomic<bool>& nodeStops);
  ~ProcessSink() override;  // blocks until the process has ended

  void probe() override;
  void start() override;
  void deliver(OutgoingEvent event, Answered answered) override;
  void stop(MonotonicTime deadline, Task done) override;
  bool ready() const override;
  std::optional<SinkProcessStatus> process() const override;
  void onChange(std::function<void()> changed) override;

 private:
  struct Order {
    OutgoingEvent event;
    Answered answered;
  };
  struct Sent {
    MonotonicTime deadline;
    Answered answered;
  };
  // Why a process is of no more use.
  struct End {
    std::string reason;
    std::optional<isolation::Reply> refusal = {};  // the plugin has said so itself
  };

  template <class Change>
  void change(const Change& edit);
  void awaitNews(std::unique_lock<std::mutex>& lock, const bool& wanted);
  [[noreturn]] void throwFirstEnd(const char* function) const;
  void finish();
  void answer(Answered answered, SinkAnswer result);

  // The thread's own (process_sink_thread.cpp):
  void run();
  std::optional<End> live();
  void serve(isolation::SinkProcess& process);
  MonotonicTime hangsAt() const;
  void checkHang(isolation::SinkProcess& process);
  void sendOrders(isolation::SinkProcess& process);
  void leave(isolation::SinkProcess& process, MonotonicTime deadline);
  isolation::Reply ask(isolation::SinkProcess& process, const isolation::Message& request, const char* doing);
  std::optional<isolation::Reply> hear(isolation::SinkProcess& process, MonotonicTime until);
  void take(const isolation::Answer& told);
  void bury(const End& end, Duration pause);
  void answerOpen(const SinkAnswer& result);
  void tellStopped();
  std::optional<MonotonicTime> stopTime() const;

  const std::shared_ptr<const IsolatedPlugin> plugin_;
  const Duration grace_ = plugin_->grace();
  const std::atomic<bool>& nodeStops_;
  const SinkRules rules_;
  const SinkUse use_;
  EventLoop& loop_;
  Log& log_;
  Counter& restarts_;
  WakeFlag wake_;

  mutable std::mutex mutex_;
  std::condition_variable news_;
  bool awaited_ = true;  // the maker of this sink throws what goes wrong
  bool created_ = false, probeWanted_ = false, probed_ = false, startWanted_ = false, ready_ = false;
  std::optional<End> firstEnd_;
  std::deque<Order> orders_;
  std::optional<MonotonicTime> stopAt_;
  Task stopped_;
  std::function<void()> changed_;
  SinkProcessStatus status_;

  // Only the thread uses these.
  isolation::ProcessReports reports_;
  std::map<std::uint64_t, Sent> sent_;
  std::uint64_t lastDelivery_ = 0;
  bool hasDelivered_ = false;  // this process

  std::thread thread_;
};

template <class Change>
void ProcessSink::change(const Change& edit) {
  {
    const std::lock_guard lock(mutex_);
    edit();
  }
  news_.notify_all();
  wake_.raise();
}

}  // namespace clusterkit
