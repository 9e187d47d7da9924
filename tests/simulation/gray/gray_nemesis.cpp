#include "simulation/gray/gray_nemesis.hpp"

#include <algorithm>

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kPingTimeout = 1500ms;  // The transports report a silent peer as down after this time.

// In the trace, gray faults are numbered after the others.
constexpr std::uint64_t traceNumberOf(GrayFault fault) {
  return kFaults + kEngineFaults + static_cast<std::uint64_t>(fault);
}

}  // namespace

GrayNemesis::GrayNemesis(Cluster& cluster, const GrayPlan& plan, Dice& dice)
    : cluster_(cluster), plan_(plan), dice_(dice), links_(cluster, dice) {}

bool GrayNemesis::isHealthy(MemberId member) const {
  return std::ranges::find(victims_, member) == victims_.end();
}

void GrayNemesis::inject() {
  leader_ = cluster_.leader()->member();
  chooseVictims();
  if (victims_.empty()) harmEverybody();
  for (const MemberId victim : victims_) harm(victim);
}

void GrayNemesis::chooseVictims() {
  if (plan_.hitsLeader) victims_.push_back(leader_);
  std::vector<MemberId> followers = cluster_.voters(*cluster_.leader());
  std::erase(followers, leader_);
  for (std::size_t chosen = 0; chosen < plan_.followers; ++chosen) {
    victims_.push_back(dice_.pick(followers));
    std::erase(followers, victims_.back());
  }
}

void GrayNemesis::harmEverybody() {
  if (plan_.fault == GrayFault::LeaderCrash) return;
  cluster_.trace().note(Step::Fault, traceNumberOf(plan_.fault));
  for (const MemberId member : cluster_.members()) {
    if (plan_.fault == GrayFault::AllDisksSlow) {
      cluster_.disk(member).faults = {.syncMin = plan_.delay * 9 / 10, .syncMax = plan_.delay};
      continue;
    }
    for (const MemberId peer : cluster_.members())
      links_.faults(member, peer) = {.delay = plan_.delay, .lossPercent = plan_.lossPercent};
  }
}

void GrayNemesis::harm(MemberId victim) {
  cluster_.trace().note(Step::Fault, traceNumberOf(plan_.fault), victim.value);
  DiskFaults& disk = cluster_.disk(victim).faults;
  switch (plan_.fault) {
    case GrayFault::SlowDisk: disk.syncMin = disk.syncMax = plan_.delay; return;
    case GrayFault::HangingDisk:
      disk.full = plan_.diskIsFull;
      if (disk.full) return;
      // The hang outlasts the last check of the invariants.
      disk.hangsUntil =
          cluster_.scheduler().now() + plan_.duration + plan_.afterCrash.value_or(Duration()) + 1ms;
      return;
    case GrayFault::ConnectionResets: return resetConnection(victim);
    case GrayFault::FlappingNode: return restartRepeatedly(victim);
    case GrayFault::EngineCutOff: cluster_.etcd()->cutOff.insert(victim); return;
    default:
      for (const MemberId peer : cluster_.members())
        if (peer != victim && (peer == leader_ || !plan_.onlyLeaderLink)) harmLink(victim, peer);
  }
}

void GrayNemesis::include(MemberId added) {
  if (victims_.empty()) harmEverybody();
  const bool hitsLinks = plan_.fault == GrayFault::SlowLinks || plan_.fault == GrayFault::LargeMessageLoss ||
                         (plan_.fault == GrayFault::OneWayLinks && !plan_.onlyLeaderLink);
  for (const MemberId victim : victims_)
    if (hitsLinks) harmLink(victim, added);
}

void GrayNemesis::harmLink(MemberId victim, MemberId peer) {
  if (plan_.fault != GrayFault::OneWayLinks) {
    links_.faults(victim, peer) =
        links_.faults(peer, victim) = {.delay = plan_.delay,
                                       .losesLarge = plan_.fault == GrayFault::LargeMessageLoss,
                                       .blocksLane = plan_.blocksLane};
    return;
  }
  (plan_.cutsIncoming ? links_.faults(peer, victim) : links_.faults(victim, peer)).cut = true;
  if (plan_.reportsDown)
    cluster_.scheduler().after(kPingTimeout,
                               [this, victim, peer] { cluster_.network().close(victim, peer); });
}

// The transports reconnect after 50 to 100 ms. Sometimes the link stays down beyond an election timeout.
void GrayNemesis::resetConnection(MemberId victim) {
  if (healed_) return;
  links_.faults(victim, leader_).cut = links_.faults(leader_, victim).cut = true;
  cluster_.network().close(victim, leader_);
  const Duration down = dice_.between(Duration(50ms), dice_.oneIn(4) ? Duration(2s) : Duration(100ms));
  cluster_.scheduler().after(down, [this, victim] {
    links_.faults(victim, leader_).cut = links_.faults(leader_, victim).cut = false;
    cluster_.network().connectSoon(victim);
    cluster_.scheduler().after(dice_.between(Duration(50ms), Duration(1s)),
                               [this, victim] { resetConnection(victim); });
  });
}

// Most runs of the process last long enough for it to rejoin.
void GrayNemesis::restartRepeatedly(MemberId victim) {
  if (healed_) return;
  cluster_.kill(victim);
  cluster_.scheduler().after(dice_.between(Duration(10ms), Duration(500ms)), [this, victim] {
    if (healed_) return;
    cluster_.start(victim);
    cluster_.scheduler().after(dice_.between(Duration(500ms), Duration(1500ms)),
                               [this, victim] { restartRepeatedly(victim); });
  });
}

// The kernel closes the connections of a killed process, which takes as long as a message.
void GrayNemesis::crashLeader() {
  const MemberId leader = cluster_.leader()->member();
  cluster_.trace().note(Step::Fault, traceNumberOf(GrayFault::LeaderCrash), leader.value);
  const Duration way = plan_.fault == GrayFault::AllLinksSlow ? plan_.delay : Duration();
  const Duration notice = plan_.crashIsSilent ? kPingTimeout : way + 100us;
  cluster_.network().noticeMin = notice;
  cluster_.network().noticeMax = notice + 2ms;
  victims_.push_back(leader);
  cluster_.kill(leader);
}

void GrayNemesis::heal() {
  healed_ = true;
  links_.heal();
  if (FakeEtcd* etcd = cluster_.etcd()) etcd->cutOff.clear();
  for (const MemberId member : cluster_.members()) {
    DiskFaults& disk = cluster_.disk(member).faults;
    disk = {.hangsUntil = disk.hangsUntil};
    cluster_.start(member);
    cluster_.network().connectSoon(member);
  }
  cluster_.trace().note(Step::Healed, 1);
}

}  // namespace clusterkit::sim
