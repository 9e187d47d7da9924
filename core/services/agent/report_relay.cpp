#include "services/agent/report_relay.hpp"

#include <algorithm>
#include <chrono>

#include "cluster/model/services.hpp"
#include "services/checks/check_result.hpp"

namespace clusterkit {
namespace {

// This leaves a client time to try again within a usual TTL.
constexpr Duration kRelayTimeout = std::chrono::seconds(3);
constexpr std::size_t kMaxPendingReports = 4096;

}  // namespace

ReportRelay::ReportRelay(EventLoop& loop, Coordinator& coordinator, const facade::Cluster& api,
                         facade::ServiceApi& local, NodeId self, std::uint64_t boot)
    : loop_(loop),
      coordinator_(coordinator),
      api_(api),
      local_(local),
      self_(std::move(self)),
      boot_(boot),
      mailbox_(loop) {
  PeerLink& peers = coordinator_.peers();
  peers.on<ForwardedReport>([this](MemberId from, const ForwardedReport& report) { receive(from, report); });
  peers.on<ForwardedReportAnswer>(
      [this](MemberId, const ForwardedReportAnswer& response) { finish(response); });
}

void ReportRelay::forward(const NodeId& node, facade::CheckReport report,
                          facade::Callback<CheckStatus> done) {
  const NodeRecord* owner = coordinator_.current().findNode(node);
  const std::uint64_t number = ++lastNumber_;
  const ForwardedReport message{
      boot_,     number, report.check, static_cast<std::uint32_t>(report.status), checkOutput(report.output),
      report.run};
  if (owner == nullptr || pending_.size() >= kMaxPendingReports ||
      coordinator_.peers().send(owner->spec.member, Lane::Log, message, loop_.now() + kRelayTimeout) !=
          Status::Ok)
    return done(facade::Failure{facade::FailureKind::Unavailable,
                                "the report cannot be sent to node " + node + ", which runs the check"});
  const auto expire = [this, number] { finish({boot_, number, CK_UNKNOWN, "no response"}); };
  Pending& pending = pending_.try_emplace(number, loop_, expire).first->second;
  pending.node = node;
  pending.report = {std::move(report.check), report.status, {}};
  pending.done = std::move(done);
  pending.expiry.startAfter(kRelayTimeout);
}

void ReportRelay::receive(MemberId from, const ForwardedReport& report) {
  if (findCheck(coordinator_.current(), self_, report.check) != nullptr) return record(from, report);
  // The sender may have applied the registration before this node.
  api_.proposer.readBarrier(loop_.now() + kRelayTimeout, [this, back = mailbox_.sender(), from,
                                                          report](const facade::Answer<LogIndex>& passed) {
    back.post([this, from, report, passed] {
      passed ? record(from, report) : respond(from, report, passed.failure());
    });
  });
}

void ReportRelay::record(MemberId from, const ForwardedReport& report) {
  const auto status = static_cast<CheckStatus>(std::min(report.status, 255U));
  if (toString(status).empty())
    return respond(from, report, facade::Failure{facade::FailureKind::Invalid, "the status is unknown"});
  local_.reportCheck(
      {{report.check, status, report.output}, report.run}, loop_.now() + kRelayTimeout,
      [this, back = mailbox_.sender(), from, report](const facade::Answer<CheckStatus>& result) {
        back.post([this, from, report, result] { respond(from, report, result); });
      });
}

// If the response is lost, the sender reports its timeout.
void ReportRelay::respond(MemberId to, const ForwardedReport& report,
                          const facade::Answer<CheckStatus>& result) {
  ForwardedReportAnswer response{report.boot, report.number, CK_OK, {}};
  if (!result) {
    const bool notFound = result.failure().kind == facade::FailureKind::NotFound;
    response.status = static_cast<std::uint32_t>(notFound ? Status::NotFound : Status::Unknown);
    response.text = result.failure().message;
  }
  (void)coordinator_.peers().send(to, Lane::Log, response, loop_.now() + kRelayTimeout);
}

void ReportRelay::finish(const ForwardedReportAnswer& response) {
  if (response.boot != boot_ || !pending_.contains(response.number)) return;
  const auto entry = pending_.extract(response.number);
  const Pending& pending = entry.mapped();
  if (response.status == static_cast<std::uint32_t>(Status::NotFound))
    return pending.done(facade::Failure{facade::FailureKind::NotFound, response.text});
  if (response.status != CK_OK)
    return pending.done(
        facade::Failure{facade::FailureKind::Unknown,
                        "the report was forwarded to node " + pending.node + ": " + response.text});
  const CheckStatus status = pending.report.status;
  const ServiceCheck* check = findCheck(coordinator_.current(), pending.node, pending.report.check);
  if (check != nullptr && check->status == status) return pending.done(status);
  api_.proposer.readBarrier(loop_.now() + kRelayTimeout,
                            [status, done = pending.done](const facade::Answer<LogIndex>& passed) {
                              if (passed) return done(status);
                              done(facade::Failure{facade::FailureKind::Unknown, passed.failure().message});
                            });
}

}  // namespace clusterkit
