#include "simulation/groups/worker_process.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit::sim {

using namespace std::chrono_literals;

// Half of the processes use their whole lease, because a stop time would hide a slightly too long lease.
WorkerProcess::WorkerProcess(const WorkerParts& parts, std::uint64_t number, std::string id,
                             std::uint32_t weight)
    : parts_(parts),
      dice_(parts.dice),
      number_(number),
      id_(std::move(id)),
      weight_(weight),
      ttl_(dice_.oneIn(4) ? 1500ms : 1s),
      state_(dice_.oneIn(2) ? Duration() : dice_.between(Duration(1ms), ttl_ / 3)) {
  parts_.holders.leased(number_, {});
  fixedCount_ = parts_.plan.multiplied != 0 && dice_.oneIn(2);
  count_ = parts_.multiplied && !dice_.oneIn(4) ? parts_.plan.multiplied : parts_.plan.partitions;
  parts_.holders.hashesWith(number_, count_);
  chooseNode();
  wakeAt(now());
}

void WorkerProcess::crash() {
  ended_ = true;
  for (const auto& [partition, work] : std::exchange(work_, {})) parts_.holders.ended(number_, partition);
}

void WorkerProcess::leave() {
  leaving_ = true;
  state_.leave();
  wakeAt(now());
}

// Its work goes on for a moment before the process has looked at the clock.
void WorkerProcess::pauseFor(Duration span) {
  pausedUntil_ = std::max(pausedUntil_, now() + span);
  parts_.cluster.scheduler().at(pausedUntil_, [this] {
    if (now() >= pausedUntil_) checkpoint();
  });
}

void WorkerProcess::cutFor(Duration span) { cutUntil_ = now() + span; }

void WorkerProcess::stall() {
  if (now() >= stalledUntil_) stalledUntil_ = lastArrival_ + ttl_ + dice_.between(Duration(), Duration(2ms));
}

void WorkerProcess::giveBack() {
  if (work_.empty()) return;
  state_.fail(work_.begin()->first, work_.begin()->second.epoch.value, "a simulated failure");
  wakeAt(now());
}

// It asks often, for as long as a leader that hears nobody may lead.
void WorkerProcess::reachOnly(MemberId member, Duration span) {
  node_ = member;
  keepsNodeUntil_ = now() + span;
  const Duration leads = std::min(span, 2 * parts_.cluster.plan().raft.electionTimeout);
  for (int eighths = 1; eighths <= 8; ++eighths)
    parts_.cluster.scheduler().after(leads * eighths / 8, [this] {
      asksAt_ = now();
      turn();
    });
}

bool WorkerProcess::worksOn(const std::string& partition, LogIndex epoch) const {
  const auto found = work_.find(partition);
  return found != work_.end() && found->second.epoch == epoch &&
         found->second.endsAt == MonotonicTime::max() && now() < state_.leaseEnd();
}

void WorkerProcess::wakeAt(MonotonicTime when) {
  if (when >= wakesAt_) return;
  wakesAt_ = when;
  parts_.cluster.scheduler().at(when, [this, when] {
    if (wakesAt_ != when) return;
    wakesAt_ = MonotonicTime::max();
    turn();
  });
}

void WorkerProcess::turn() {
  if (ended_) return;
  if (now() < pausedUntil_) return wakeAt(pausedUntil_);
  work();
  if (leaving_ && state_.isIdle()) {
    ended_ = true;
    parts_.holders.left(number_);
    return send([this] { parts_.route.propose(node_, EndWorker{kGroup, id_, text(number_)}); });
  }
  if (now() >= asksAt_ || state_.hasNews()) ask();
  MonotonicTime next = std::min(asksAt_, state_.stopsAt());
  for (const auto& [partition, work] : work_) next = std::min({next, work.endsAt, state_.leaseEnd()});
  wakeAt(next);
}

// Work that has not stopped when the lease ends is killed.
void WorkerProcess::work() {
  if (now() >= state_.stopsAt()) asksAt_ = now();
  for (const auto& [partition, work] : work_)
    if (suffers(LastingFault::FailingWorker) ||
        (parts_.lasting == LastingFault::FailingPartition && partition == parts_.plan.nameOf(0)))
      state_.fail(partition, work.epoch.value, "a lasting failure");
  for (const WorkerState::Step& step : state_.advance(now())) take(step);
  const std::size_t ended = std::erase_if(work_, [this](const auto& one) {
    if (now() < std::min(one.second.endsAt, state_.leaseEnd())) return false;
    parts_.cluster.trace().note(Step::WorkEnded, number_, digitOf(one.first), one.second.epoch.value);
    parts_.holders.ended(number_, one.first);
    if (!suffers(LastingFault::HungCallbacks) || state_.stopsAt() != MonotonicTime::max())
      state_.stopped(one.first);
    return true;
  });
  if (ended == 0) return;
  for (const WorkerState::Step& step : state_.advance(now())) take(step);
}

void WorkerProcess::take(const WorkerState::Step& step) {
  if (step.kind == WorkerState::Step::Kind::Stop) {
    const Duration longest = dice_.oneIn(8) ? ttl_ : parts_.plan.stopMax;
    work_.at(step.partition).endsAt = now() + dice_.between(Duration(), longest);
    if (dice_.oneIn(4)) checkpoint();
    return;
  }
  parts_.cluster.trace().note(Step::WorkBegun, number_, digitOf(step.partition), step.epoch);
  work_[step.partition] = {LogIndex(step.epoch)};
  parts_.holders.began(number_, step.partition, LogIndex(step.epoch));
}

// In the calm end every process adopts the new count, as after a deployment.
void WorkerProcess::adoptCount() {
  if (parts_.calm) fixedCount_ = false;
  if (!parts_.multiplied || fixedCount_ || count_ == parts_.plan.multiplied) return;
  count_ = parts_.plan.multiplied;
  parts_.holders.hashesWith(number_, count_);
}

void WorkerProcess::ask() {
  adoptCount();
  if (awaited_ != 0 && now() >= asksAt_) chooseNode();
  const WorkerState::Request request = state_.request(now());
  awaited_ = request.number;
  asksAt_ = now() + request.wait + ttl_ / 6;
  ReportWorker report{kGroup, id_, text(number_)};
  if (!parts_.plan.hasTasks && !(fixedCount_ && joined_)) report.partitions = count_;
  report.ttl = ttl_;
  report.weight = weight_;
  report.leaving = request.leaving;
  for (const WorkerState::Grant& grant : request.released)
    report.released.push_back({grant.partition, LogIndex(grant.epoch)});
  for (const WorkerState::Failure& one : request.failed)
    report.failed.push_back({one.partition, LogIndex(one.epoch), one.reason});
  parts_.cluster.trace().note(Step::WorkerAsked, number_, request.number, node_.value);
  const auto respond = [this, request](const WorkerRoute::Reply& reply) {
    if (reply.kind == WorkerRoute::Reply::Kind::Grants)
      parts_.holders.promised(number_, LogIndex(reply.response.version), request.sent + reply.response.lease);
    send([this, request, reply] { hear(request, reply); });
  };
  send(
      [this, member = node_, report, version = LogIndex(request.version), wait = request.wait, respond] {
        lastArrival_ = now();
        parts_.route.renew(member, report, version, wait, respond);
      },
      stalledUntil_);
  if (dice_.oneIn(8)) checkpoint();
}

void WorkerProcess::hear(const WorkerState::Request& request, const WorkerRoute::Reply& reply) {
  using ReplyKind = WorkerRoute::Reply::Kind;
  if (ended_ || (suffers(LastingFault::DeafWorker) && !reply.response.grants.empty())) return;
  if (now() < pausedUntil_)
    return parts_.cluster.scheduler().at(pausedUntil_, [this, request, reply] { hear(request, reply); });
  parts_.cluster.trace().note(
      Step::WorkerHeard, number_, request.number,
      reply.kind == ReplyKind::Grants ? reply.response.version : static_cast<std::uint64_t>(reply.kind));
  work();
  if (reply.kind == ReplyKind::Grants) state_.heard(request, reply.response, now());
  if (reply.kind == ReplyKind::Grants) joined_ = true;
  if (reply.kind == ReplyKind::Ended) state_.ended(request);
  parts_.holders.leased(number_, state_.leaseEnd());
  if (request.number == awaited_) {
    awaited_ = 0;
    if (reply.kind == ReplyKind::Unavailable || dice_.oneIn(10)) chooseNode();
    const Duration pause = reply.kind == ReplyKind::Grants    ? 5ms
                           : reply.kind == ReplyKind::Refused ? 400ms
                                                              : 100ms;
    asksAt_ = now() + dice_.between(pause / 5, pause);
  }
  turn();
}

void WorkerProcess::checkpoint() {
  if (work_.empty() || parts_.calm) return;
  const auto some = std::next(work_.begin(), static_cast<std::ptrdiff_t>(dice_.below(work_.size())));
  send([this, member = node_, partition = some->first, epoch = some->second.epoch] {
    parts_.route.propose(
        member, SetValue{"checkpoint/" + partition, text(epoch.value), {}, Fence{kGroup, partition, epoch}},
        [this, partition, epoch](const Outcome& outcome) {
          parts_.holders.wrote(partition, epoch, outcome);
        });
  });
}

// In the calm end it finds a member at once: a node that was removed responds late, or never.
void WorkerProcess::chooseNode() {
  if (now() < keepsNodeUntil_) return;
  SimNode* const leader = parts_.calm ? parts_.cluster.leader() : nullptr;
  node_ = dice_.pick(leader != nullptr ? parts_.cluster.consensusMembers(*leader) : parts_.cluster.members());
}

void WorkerProcess::send(const std::function<void()>& arrive, MonotonicTime notBefore) {
  const GroupPlan& plan = parts_.plan;
  const bool rough = !parts_.calm;
  if (rough && (now() < cutUntil_ || dice_.chance(plan.lossPercent))) return;
  const int copies = rough && dice_.chance(plan.doubledPercent) ? 2 : 1;
  for (int copy = 0; copy < copies; ++copy) {
    const bool late = rough && (copy > 0 || dice_.chance(plan.latePercent));
    const Duration longest = !late ? Duration(1ms) : dice_.oneIn(2) ? plan.lateMax : plan.lateMax / 8;
    parts_.cluster.scheduler().at(std::max(notBefore, now() + dice_.between(Duration(50us), longest)),
                                  arrive);
  }
}

}  // namespace clusterkit::sim
