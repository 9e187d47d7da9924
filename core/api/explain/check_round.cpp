#include "api/explain/check_round.hpp"

#include <poll.h>

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "diagnosis/cluster_responses.hpp"

namespace clusterkit::http {
namespace {

using RoundClock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds kPeerTimeout{750};  // for all requests to one node
// A partition that a worker could take is checked again, so that a handover is not reported as a problem.
constexpr std::chrono::milliseconds kGroupRetryInterval{150}, kGroupRetryTimeout{900};

class PeerSource final : public diagnosis::Source {
 public:
  PeerSource(PeerReader reader, std::string address)
      : reader_(std::move(reader)), address_(std::move(address)) {}

  // A node that responds to /v1/status is up. If another request fails, its result is merely unknown.
  ClientAnswer get(const std::string& target) override {
    const auto left = std::max(std::chrono::ceil<std::chrono::milliseconds>(deadline_ - RoundClock::now()),
                               std::chrono::milliseconds(1));
    if (target == "/v1/status") return reader_.get(target, {left, left, left});
    try {
      if (ClientAnswer response = reader_.get(target, {left, left, left}); response.status == 200)
        return response;
      return notKnown();
    } catch (const std::runtime_error&) {
      return notKnown();
    }
  }
  std::string address() const override { return address_; }

 private:
  static ClientAnswer notKnown() { return {404, {}, {}}; }

  PeerReader reader_;
  const std::string address_;
  const RoundClock::time_point deadline_ = RoundClock::now() + kPeerTimeout;
};

class BorrowedSource final : public diagnosis::Source {
 public:
  explicit BorrowedSource(Source& source) : source_(source) {}
  ClientAnswer get(const std::string& target) override { return source_.get(target); }
  std::string address() const override { return source_.address(); }

 private:
  Source& source_;
};

bool waitForGroupRetry(MonotonicTime begunAt, const AbortSwitch& abort) {
  if (RoundClock::now() + kGroupRetryInterval > begunAt + kGroupRetryTimeout) return false;
  pollfd aborted{abort.descriptor(), POLLIN, 0};
  return ::poll(&aborted, 1, static_cast<int>(kGroupRetryInterval.count())) == 0;
}

}  // namespace

CheckRound makeCheckRound(diagnosis::Source& own, const NodeId& self, const PeerClient* peers,
                          const std::shared_ptr<const AbortSwitch>& abort) {
  const auto connect = [&](const diagnosis::NodeResponse& node) -> std::unique_ptr<diagnosis::Source> {
    if (node.id == self) return std::make_unique<BorrowedSource>(own);
    if (peers == nullptr) throw std::runtime_error("this node does not query other nodes");
    return std::make_unique<PeerSource>(peers->readerOf(node.address, abort), node.address);
  };
  CheckRound round{RoundClock::now(), {}, {}};
  round.cluster = diagnosis::askCluster(own, connect, diagnosis::Topology::OfFirstNode);
  round.groups = diagnosis::checkGroups(own, [&] { return waitForGroupRetry(round.begunAt, *abort); });
  return round;
}

}  // namespace clusterkit::http
