// Keeps the leadership, gives it up, and reports changes to the host.
#include "log/lead/leadership.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit::etcd {

Leadership::Leadership(const Parts& parts)
    : context_(parts.context),
      replica_(parts.replica),
      chain_(parts.chain),
      reader_(parts.reader),
      presence_(parts.presence),
      peers_(parts.peers) {}

void Leadership::advance(bool appending) {
  if (term_)
    keep(*term_, appending);
  else
    seek();
  reportRole();
  settleHandOver();
}

void Leadership::keep(const Leader& term, bool appending) {
  const View& view = reader_.view();
  if (!reader_.isGood() || view.leader != term || chain_.horizon().epoch > term.epoch || !presence_.holds() ||
      presence_.lease() != term.lease)
    return leave(0);
  if (handOver_ && (!appending || context_.due(handOver_->since + context_.longPause())))
    return leave(handOver_->nextLeader);

  // A full engine would refuse the campaign of a successor.
  const bool mayResign = !context_.health.whyFull(context_.now());
  const std::uint64_t unheard = mayResign && std::exchange(judgedSurvey_, view.survey) != view.survey
                                    ? successorIfUnheard(term.epoch)
                                    : 0;
  const std::uint64_t fitter = mayResign ? successorIfDiskIsBad() : 0;
  if (unheard == 0 && fitter == 0) return;
  const char* disk = replica_.storeIsFull() ? "this node's disk is full" : "this node's disk hangs";
  context_.host.log(CK_LOG_WARN, "etcd_leader_resigns",
                    {{"reason", unheard != 0 ? "most nodes cannot reach this one" : disk}});
  shunned_ = unheard != 0;
  leave(unheard != 0 ? unheard : fitter);
}

// Followers record in the engine that their leader does not reply. So a dead follower, whose lease has not
// expired yet, is not taken for one that cannot reach the leader.
std::uint64_t Leadership::successorIfUnheard(std::uint64_t epoch) const {
  std::size_t holders = 0, unheard = 0;
  std::uint64_t nextLeader = 0;
  for (const auto& [member, holder] : reader_.view().holders) {
    if (replica_.members().find(member) == nullptr) continue;
    ++holders;
    if (holder.misses != epoch) continue;
    ++unheard;
    nextLeader = member;
  }
  return 2 * unheard > holders ? nextLeader : 0;
}

// A leader that cannot apply renews no lease of a session or a worker. While its disk hangs its log still
// grows, so a follower's last report may never reach the end of that log. A follower that has applied more is
// good enough. The wait outlasts one slow sync, because equally slow disks stall at different moments.
std::uint64_t Leadership::successorIfDiskIsBad() {
  if (replica_.storeIsFull()) return bestFollower(replica_.end().index);
  const std::optional<MonotonicTime> since = replica_.stalledSince();
  if (!since || !context_.due(*since + 2 * context_.longPause())) return 0;
  return bestFollower(replica_.applied().index + 1);
}

std::uint64_t Leadership::bestFollower(std::uint64_t leastApplied) const {
  std::uint64_t best = 0;
  for (const auto& [member, holder] : reader_.view().holders) {
    if (!peers_.hears(member, context_.now()) || peers_.heard(member)->applied < leastApplied) continue;
    if (replica_.members().find(member) == nullptr) continue;
    best = member;
    leastApplied = peers_.heard(member)->applied + 1;
  }
  return best;
}

void Leadership::leave(std::uint64_t nextLeader) {
  term_.reset();
  nextLeader_ = nextLeader;
  context_.again();
}

void Leadership::stepDown(std::uint64_t to, ck_token token) {
  if (!term_) {
    context_.host.complete(token, told_.leader != 0 ? CK_NOT_LEADER : CK_UNAVAILABLE, told_.leader);
    return;
  }
  const std::uint64_t nextLeader = to != 0 ? to : bestFollower(0);
  const bool isAble = nextLeader != context_.self.id && reader_.view().holders.contains(nextLeader) &&
                      replica_.members().find(nextLeader) != nullptr;
  if (handOver_)
    context_.host.fail(token, CK_CONFLICT, "leadership is being handed over");
  else if (const auto full = context_.health.whyFull(context_.now()))
    context_.host.fail(token, CK_CONFLICT, full->text);
  else if (!isAble)
    context_.host.fail(token, CK_CONFLICT, "no such other member holds a lease in etcd");
  else
    handOver_ = HandOver{token, to, nextLeader, context_.now()};
}

void Leadership::settleHandOver() {
  if (!handOver_ || term_) return;
  const HandOver handOver = *handOver_;
  if (told_.leader == 0 && !context_.due(handOver.since + context_.lease())) return;
  handOver_.reset();
  const bool reached = told_.leader != 0 && (handOver.asked == 0 || handOver.asked == told_.leader);
  context_.host.complete(handOver.token, reached ? CK_OK : CK_TIMEOUT);
}

// A key `leader` with this member's id belongs to an earlier run, or is being given up.
std::uint64_t Leadership::knownLeader(std::uint64_t epoch) {
  if (term_) return context_.self.id;
  const std::optional<Leader>& leader = reader_.view().leader;
  if (!reader_.isGood() || !leader || leader->epoch != epoch || leader->member == context_.self.id) return 0;
  if (replica_.isRemoved() || presence_.problem()) return 0;
  return context_.due(context_.health.contactAt().value_or(MonotonicTime()) + presence_.ttl())
             ? 0
             : leader->member;
}

void Leadership::reportRole() {
  const std::uint64_t epoch = std::max({told_.epoch, chain_.horizon().epoch, reader_.view().head.epoch});
  const std::uint32_t role = replica_.isRemoved()  ? CK_ROLE_REMOVED
                             : term_               ? CK_ROLE_LEADER
                             : replica_.isMember() ? CK_ROLE_FOLLOWER
                                                   : CK_ROLE_LEARNER;
  const Told news{role, epoch, knownLeader(epoch)};
  if (news == told_) return;
  if (news.epoch != told_.epoch || news.leader != told_.leader) electedAt_ = context_.now();
  told_ = news;
  context_.again();
  context_.up->role(context_.cx(), news.role, news.epoch, news.leader);
}

}  // namespace clusterkit::etcd
