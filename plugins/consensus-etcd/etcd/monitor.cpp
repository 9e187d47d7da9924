#include "etcd/monitor.hpp"

#include <algorithm>
#include <utility>

#include "etcd/messages.hpp"

namespace clusterkit::etcd::v3 {
namespace {

constexpr std::uint64_t kHealthyPause = 5'000'000'000, kUnhealthyPause = 1'000'000'000;
constexpr std::uint64_t kDeniedPause = 60 * kHealthyPause;
constexpr std::uint64_t kDefaultQuota = std::uint64_t{2} << 30;

}  // namespace

Monitor::Monitor(Host host, const Settings& settings, Client& client, std::function<void()> before)
    : host_(host), settings_(settings), client_(client), before_(std::move(before)), timer_(host, [this] {
        beginRound();
      }) {}

// Every user may list the members, so that request is the probe. Some versions allow Status only for root.
void Monitor::beginRound() {
  before_();
  const auto ask = [this](const char* method, std::size_t endpoint, void (Monitor::*took)(const Result&)) {
    ++open_;
    client_.send({.method = method, .bytes = {}, .only = endpoint}, [this, took](const Result& result) {
      (this->*took)(result);
      if (--open_ == 0) endRound();
    });
  };
  for (std::size_t endpoint = 0; endpoint < settings_.endpoints.size(); ++endpoint)
    ask(kMemberList, endpoint, &Monitor::tookMembers);
  if (host_.now() >= statusDeniedTo_)
    ask(kStatus, client_.endpoints().current(), &Monitor::tookStatus);
  else
    state_.full = false;  // Only the next write can show whether etcd is full.
}

void Monitor::tookMembers(const Result& result) {
  const std::uint32_t voters = result.fault == Fault::None ? parseVoterCount(result.bytes).value_or(0) : 0;
  if (voters > 0) state_.copies = voters / 2 + 1;
}

void Monitor::tookStatus(const Result& result) {
  if (result.fault == Fault::NoPermission) {
    if (statusDeniedTo_ == 0)
      host_.log(CK_LOG_WARN, "etcd_size_unknown",
                {{"endpoint", toString(settings_.endpoints[result.endpoint])}});
    statusDeniedTo_ = host_.now() + kDeniedPause;
    state_.usedBytes = state_.quotaBytes = 0;
  }
  const auto status = result.fault == Fault::None ? parseStatusResponse(result.bytes) : std::nullopt;
  if (!status) return;
  statusDeniedTo_ = 0;
  state_.full = status->full;
  state_.usedBytes = static_cast<std::uint64_t>(std::max<std::int64_t>(status->size, 0));
  // etcd reports 0 for its default quota and before version 3.6, and a negative number if it has no quota.
  const std::uint64_t serverQuota = status->quota == 0  ? kDefaultQuota
                                    : status->quota < 0 ? 0
                                                        : static_cast<std::uint64_t>(status->quota);
  state_.quotaBytes = settings_.quota != 0 ? settings_.quota : serverQuota;
}

void Monitor::endRound() {
  const bool isUnhealthy = state_.full || state_.copies == 0 || !client_.endpoints().problem().empty();
  timer_.startAt(host_.now() + (isUnhealthy ? kUnhealthyPause : kHealthyPause));
}

}  // namespace clusterkit::etcd::v3
