#include "daemon/systemd_status.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "facade/cluster_health.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kPollInterval = 1s;

class SystemdStatus {
 public:
  SystemdStatus(EventLoop& loop, SystemdNotifier& manager, std::function<std::string()> status)
      : loop_(loop), manager_(manager), status_(std::move(status)) {}

  // An unchanged status is repeated four times per watchdog interval.
  void notifyIfDue() {
    std::string status = status_();
    const MonotonicTime now = loop_.now();
    const auto watchdog = manager_.watchdog();
    if (status == sentStatus_ && !(watchdog && now - sentAt_ >= *watchdog / 4)) return;
    manager_.alive(status);
    sentStatus_ = std::move(status);
    sentAt_ = now;
  }

  static void goOn(std::unique_ptr<SystemdStatus> report) {
    report->notifyIfDue();
    EventLoop& loop = report->loop_;
    const Duration pause =
        std::min(kPollInterval, report->manager_.watchdog().value_or(kPollInterval * 8) / 8);
    loop.patientTimerAt(loop.now() + pause, pause / 4,
                        [report = std::move(report)]() mutable { goOn(std::move(report)); });
  }

 private:
  EventLoop& loop_;
  SystemdNotifier& manager_;
  const std::function<std::string()> status_;
  std::string sentStatus_;
  MonotonicTime sentAt_;
};

}  // namespace

std::string readinessOf(const facade::Cluster& api) {
  const auto state = api.reader.state();
  const facade::NodeView node = api.local.node();
  const auto problem =
      facade::whyNotReady(*state, facade::livePrimariesOf(*state), *api.reader.membership(), node);
  std::string text = problem ? "not ready: " + *problem : "ready";
  for (const std::string& warning : node.warnings) text += "; " + warning;
  return text;
}

void reportFrom(EventLoop& loop, SystemdNotifier& manager, std::function<std::string()> status) {
  if (!manager.listens()) return;
  loop.post([report = std::make_unique<SystemdStatus>(loop, manager, std::move(status))]() mutable {
    SystemdStatus::goOn(std::move(report));
  });
}

}  // namespace clusterkit
