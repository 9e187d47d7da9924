// Connects the SinkPacer to the probes and the log.
#pragma once

#include "base/lifetime.hpp"
#include "controller/probes/probe_payload.hpp"
#include "controller/probes/sink_pacer.hpp"

namespace clusterkit {

// SinkWatch exists for one term of a leader, and runs on the node loop. Its arguments must outlive it. A
// proposal that fails is logged and made again.
class SinkWatch {
 public:
  // The sinks' progress should be reported at least this often. The cursor is saved at most this often.
  static constexpr Duration kInterval = std::chrono::seconds(1);

  SinkWatch(Log& log, Coordinator& coordinator, ProbePayload& probes)
      : log_(log), coordinator_(coordinator), probes_(probes) {}

  // Records the progress of the sinks that a node has reported in its response to a probe.
  void onAnswer(MemberId node, const ProbeAnswer& response) {
    pacer_.onReport(node, response.sinks, coordinator_.now());
  }
  // Probes all nodes, at most once per kInterval, if the failure detector's probes do not bring the reports.
  // `probesRarely` means that it probes less often than that, or never.
  void poll(bool probesRarely);
  // Probes all nodes for a decision that must not rest on older reports. Calls in quick succession share the
  // probes.
  void refresh();
  // Updates the pace, and saves the position of the slowest sink if that is due.
  void update();
  // Probes the nodes that are copying if moves wait for them, so that a fast sink does not cost a whole
  // interval of the failure detector. Call it after update(). Returns when to call both again, if moves wait.
  std::optional<MonotonicTime> pollCopiers();
  const SinkPace& pace() const { return pacer_.pace(); }
  const SinkPacer& pacer() const { return pacer_; }

 private:
  Log& log_;
  Coordinator& coordinator_;
  ProbePayload& probes_;
  SinkPacer pacer_;
  MonotonicTime pollAt_{}, refreshAt_{}, saveAt_{};
  MonotonicTime pollCopiersAt_{};
  std::optional<MonotonicTime> waitingSince_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
