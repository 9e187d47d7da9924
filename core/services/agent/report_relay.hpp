// Carries reports for TTL checks between nodes, so that a service can report to any node.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "cluster/replication/coordinator.hpp"
#include "facade/cluster.hpp"
#include "facade/service_api.hpp"
#include "runtime/loop_mailbox.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

// ReportRelay uses the transport, so a report that changes no status costs no log entry. It sends each report
// once, because a repeated one could overtake a newer one. Use it on the node loop only.
class ReportRelay {
 public:
  // Reports from other nodes go to `local`. All references must outlive the relay.
  ReportRelay(EventLoop& loop, Coordinator& coordinator, const facade::Cluster& api,
              facade::ServiceApi& local, NodeId self, std::uint64_t boot);
  ReportRelay(const ReportRelay&) = delete;
  ReportRelay& operator=(const ReportRelay&) = delete;

  // Calls `done` once this node's state has the reported status. Fails with Unavailable if the report was not
  // sent, with NotFound if `node` has no such check, and otherwise with Unknown.
  void forward(const NodeId& node, facade::CheckReport report, facade::Callback<CheckStatus> done);

 private:
  struct Pending {
    Pending(EventLoop& loop, Task onTimeout) : expiry(loop, std::move(onTimeout)) {}

    NodeId node;
    SetCheckStatuses::Change report;
    facade::Callback<CheckStatus> done;
    LoopTimer expiry;
  };

  void receive(MemberId from, const ForwardedReport& report);
  void record(MemberId from, const ForwardedReport& report);
  void respond(MemberId to, const ForwardedReport& report, const facade::Answer<CheckStatus>& result);
  void finish(const ForwardedReportAnswer& response);

  EventLoop& loop_;
  Coordinator& coordinator_;
  const facade::Cluster& api_;
  facade::ServiceApi& local_;
  const NodeId self_;
  const std::uint64_t boot_;
  std::uint64_t lastNumber_ = 0;
  std::map<std::uint64_t, Pending> pending_;
  LoopMailbox mailbox_;
};

}  // namespace clusterkit
