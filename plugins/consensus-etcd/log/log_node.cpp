#include "log/log_node.hpp"

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

namespace clusterkit::etcd {
namespace {

constexpr std::uint64_t kWarningPercent = 80;

std::uint64_t numberOf(MonotonicTime time) {
  return static_cast<std::uint64_t>(time.time_since_epoch().count());
}

Problem nearlyFull(const EngineState& state) {
  return {
      CK_PROBLEM_NEARLY_FULL,
      "etcd uses " + std::to_string(state.usedBytes >> 20) + " MiB of its quota of " +
          std::to_string(state.quotaBytes >> 20) +
          " MiB, and refuses all writes at the quota: run 'etcdctl compact' and 'etcdctl defrag', and start "
          "etcd with --auto-compaction-retention or a higher --quota-backend-bytes; if its quota is higher, "
          "set "
          "[consensus] quota"};
}

}  // namespace

LogNode::LogNode(Host host, const LogSettings& settings, Engine& engine, const ck_cluster_boot& boot)
    : context(host, settings, engine, boot, [this] { step(); }),
      replica(context, boot),
      chain(context, replica),
      reader(context, replica, chain),
      barriers(context, replica, reader),
      download(context, replica, chain, reader),
      founding(context, replica, reader),
      presence(context, reader),
      peers(context, replica, reader),
      leadership({context, replica, chain, reader, presence, peers}),
      appender(context, replica, chain, reader, leadership),
      archive(context, replica, reader, leadership, peers) {}

// The order matters. The host learns of a lost leadership before it gets an entry of a later epoch, and
// before a barrier completes. The next batch is sent before the last one is applied, so the engine works in
// parallel.
void LogNode::step() {
  if (context.local.rehearsal) return;
  if (!replica.isLoaded()) return replica.advance();
  chain.advance();
  reader.verifyChain();
  founding.advance();
  presence.advance(reader.isGood() && replica.isMember(), peers.unreachableEpoch());
  leadership.advance(appender.isAppending());
  appender.advance();
  if (!replica.isRemoved()) reader.advance(presence.holds() && peers.unreachableEpoch() == 0);
  replica.advance();
  appender.respond();
  // With the default lease, reads outlast an election inside etcd, which takes up to 2 s.
  if (!barriers.isEmpty())
    if (const auto why = whyNoReads(context.now(), context.lease() * 5 / 6)) barriers.refuseAll(why->text);
  barriers.advance();
  download.advance();
  archive.advance();
  const Leadership::ReportedRole& reported = leadership.reported();
  peers.advance({leadership.leads() ? 0 : reported.leader, reported.epoch, leadership.probesHolders(),
                 download.needs()});
}

std::optional<Problem> LogNode::whyNoReads(MonotonicTime now, Duration timeout) const {
  if (replica.isRemoved()) return Problem{CK_PROBLEM_NONE, "this node was removed from the cluster"};
  if (auto why = founding.isUnderWay() ? founding.problem() : reader.problem()) return why;
  return context.health.whyAway(now, timeout);
}

std::optional<Problem> LogNode::problem(MonotonicTime now) const {
  if (auto why = whyNoReads(now, context.longPause())) return why;
  if (auto why = context.health.whyDenied(now)) return why;
  if (auto why = presence.problem()) return why;
  if (auto why = context.health.whyFull(now)) return why;
  if (peers.leaderIsFull())
    return Problem{CK_PROBLEM_FULL,
                   "etcd has reached its quota: run 'etcdctl compact', 'etcdctl defrag' and 'etcdctl alarm "
                   "disarm', and start etcd with --auto-compaction-retention"};
  return download.problem();
}

void LogNode::fill(EngineReport& out) const {
  const MonotonicTime now = context.clock();
  const EngineState state = context.engine.state();
  out.failover = presence.ttl() + std::chrono::seconds(1);
  out.copies = state.copies;
  out.usedBytes = state.usedBytes;
  out.quotaBytes = state.quotaBytes;
  const View& view = reader.view();
  if (leadership.leads() && !context.health.isFailing() && now - view.surveyedAt <= presence.ttl()) {
    std::vector<std::uint64_t> holders;
    for (const Member& member : replica.members().all)
      if (view.holders.contains(member.id)) holders.push_back(member.id);
    out.holders = std::move(holders);
  }
  std::optional<Problem> found = problem(now);
  out.warning = !found;
  if (!found && state.quotaBytes != 0 && state.usedBytes >= state.quotaBytes / 100 * kWarningPercent)
    found = nearlyFull(state);
  if (!found && !state.problem.empty()) found = Problem{CK_PROBLEM_OTHER, state.problem};
  if (!found || found->code == CK_PROBLEM_NONE) {
    out.warning = false;
    return;
  }
  out.problem = found->code;
  out.text = std::move(found->text);
}

void LogNode::fill(ck_consensus_status& out) const {
  const Leadership::ReportedRole& reported = leadership.reported();
  const Members& members = replica.members();
  out.role = reported.role;
  out.epoch = reported.epoch;
  out.leader = reported.leader;
  out.commit_index = replica.end().index;
  out.applied_index = replica.applied().index;
  out.last_index = appender.lastIndex();
  out.last_term = replica.end().epoch;
  out.durable_index = replica.durable();
  out.first_index = replica.first();
  out.snapshot_index = replica.snapshot().index;
  out.config_index = members.index;
  out.elected_at = reported.leader != 0 ? numberOf(leadership.electedAt()) : 0;
  out.contact_at = numberOf(reader.isGood() ? context.health.contactAt().value_or(MonotonicTime())
                                            : reader.view().surveyedAt);
  out.member_count = members.all.size();
  out.voter_count = out.progress_count = 0;
  const MonotonicTime now = leadership.leads() ? context.clock() : MonotonicTime();
  for (const Member& member : members.all) {
    out.voter_count += member.learner ? 0 : 1;
    if (!leadership.leads() || member.id == context.self.id) continue;
    // Followers that do not fit are counted too, so that the caller can retry with a larger array.
    const std::uint64_t at = out.progress_count++;
    if (out.progress_out == nullptr || at >= out.progress_capacity) continue;
    const Peers::Heard* heard = peers.heard(member.id);
    out.progress_out[at] = {sizeof(ck_progress),
                            member.learner ? CK_MEMBER_LEARNER : CK_MEMBER_VOTER,
                            member.id,
                            heard != nullptr ? heard->applied : 0,
                            heard != nullptr ? numberOf(heard->at) : 0,
                            peers.hears(member.id, now) ? 1u : 0u,
                            0};
  }
}

}  // namespace clusterkit::etcd
