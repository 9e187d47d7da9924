#include "cluster/replication/link_check.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace clusterkit {
namespace {

constexpr Duration kLinkCheckInterval = std::chrono::seconds(1);
constexpr Duration kComparisonLifetime = std::chrono::seconds(4);
// A load that saturates the links of any leader must not keep the leadership moving.
constexpr Duration kOfferBackoff = std::chrono::minutes(1);
constexpr std::size_t kMinWitnesses = 3, kMaxWitnessesWithoutVoters = 5;

}  // namespace

LinkCheck::LinkCheck(EventLoop& loop, Log& log, Coordinator& coordinator, const TransportPort& transport)
    : loop_(loop), log_(log), coordinator_(coordinator), transport_(transport), timer_(loop, [this] {
        nextRound();
      }) {
  PeerLink& peers = coordinator_.peers();
  peers.on<LinkCheckRequest>([this](MemberId, const LinkCheckRequest& message) { onRequest(message); });
  peers.on<LinkEcho>([this](MemberId from, const LinkEcho& echo) { onEcho(from, echo); });
  peers.on<LeadershipOffer>([this](MemberId from, const LeadershipOffer& offer) { onOffer(from, offer); });
}

// Returns the leader, followed by the voters or, without voters, by a few live nodes.
std::vector<MemberId> LinkCheck::witnesses() const {
  const auto membership = coordinator_.membership();
  if (stopped_ || !membership->leader) return {};
  std::vector<MemberId> chosen{membership->leader};
  for (const MemberId member : membership->mayLead()) {
    if (member == membership->leader) continue;
    if (membership->quorumOutside && chosen.size() == kMaxWitnessesWithoutVoters) break;
    if (!membership->quorumOutside || coordinator_.current().isLiveMember(member)) chosen.push_back(member);
  }
  if (chosen.size() < kMinWitnesses) chosen.clear();
  return chosen;
}

// Other nodes ask only the leader and one more witness, so that a large cluster opens few connections.
void LinkCheck::request() {
  if (loop_.now() < nextRequest_) return;
  std::vector<MemberId> asked = witnesses();
  if (asked.empty()) return;
  nextRequest_ = loop_.now() + kLinkCheckInterval;
  const MemberId self = coordinator_.self();
  const bool isWitness = std::erase(asked, self) > 0;
  if (!isWitness) asked = {asked.front(), asked[1 + self.value % (asked.size() - 1)]};
  for (const MemberId member : asked)
    send(member, Lane::Control, LinkCheckRequest{coordinator_.membership()->term, !isWitness});
  compare();
}

void LinkCheck::reset() {
  timer_.cancel();
  comparison_.reset();
  nextRequest_ = nextComparison_ = {};
}

void LinkCheck::stop() {
  stopped_ = true;
  reset();
}

void LinkCheck::onRequest(const LinkCheckRequest& message) {
  if (message.term != coordinator_.membership()->term) return;
  if (message.relay)
    request();
  else
    compare();
}

void LinkCheck::onEcho(MemberId from, const LinkEcho& echo) {
  if (!echo.isReply) return send(from, Lane::Bulk, LinkEcho{echo.round, true, echo.padding});
  if (comparison_) comparison_->onReply(from, echo.round, loop_.now());
}

// Gives up the leadership only if two nodes agree: `from` has found its own links good and the leader's bad,
// and the leader's own comparison fails too. One node's view may be due to its own link
// (cluster/serving/README.md, "Bad links").
void LinkCheck::onOffer(MemberId from, const LeadershipOffer& offer) {
  if (!coordinator_.leading() || offer.term != coordinator_.membership()->term) return;
  const bool ownLinksAreBad = comparison_ && comparison_->leaderFails();
  if (!ownLinksAreBad) return compare();  // The offer is repeated in each round.
  if (std::exchange(isTransferring_, true)) return;
  offersAgainAt_ = loop_.now() + kOfferBackoff;
  log_.warn("leader_links_bad", {{"successor", coordinator_.current().nodeIdOf(from)}});
  transferTo(from);
}

// Hands the leadership to `successor`. A timeout suggests that the link to that node is stuck, so there is
// one more attempt with 0, for which the consensus chooses a node that has the whole log. Any other failure
// ends the transfer.
void LinkCheck::transferTo(MemberId successor) {
  const auto ended = [this, successor, term = coordinator_.membership()->term](const CallOutcome& outcome) {
    const bool stillLeads = !stopped_ && coordinator_.leading() && coordinator_.membership()->term == term;
    const bool failed = !outcome.ok() && stillLeads;
    if (failed && successor && outcome.status == Status::Timeout) return transferTo(MemberId());
    isTransferring_ = false;
    if (!failed) return;
    // A transfer blocks writes. So the comparison starts over, and another transfer must wait for its result.
    reset();
    log_.warn("leader_links_transfer_failed", {{"status", name(outcome.status)}, {"reason", outcome.text}});
  };
  coordinator_.consensus().stepDown(successor, lifetime_.guard(ended));
}

void LinkCheck::compare() {
  wantedUntil_ = loop_.now() + kComparisonLifetime;
  if (loop_.now() < nextComparison_) return;
  // A witness that has gone down since the comparison began could keep the others from a majority.
  const std::vector<MemberId> chosen = witnesses();
  if (comparison_ && chosen == compared_) return;
  if (std::ranges::count(chosen, coordinator_.self()) == 0) return;
  nextComparison_ = loop_.now() + kLinkCheckInterval / 2;
  compared_ = chosen;
  comparison_.emplace(coordinator_.self(), chosen.front(), chosen);
  nextRound();
}

// Echoes take the bulk lane, so that they and the log entries do not queue behind each other.
void LinkCheck::nextRound() {
  if (comparison_->leaderPasses() || loop_.now() > wantedUntil_) return comparison_.reset();
  timer_.startAfter(LinkComparison::kRoundInterval);
  const PeerMessage echo =
      LinkEcho{++lastRound_, false, std::string(probeBytes(transport_.maxMessage()), '-')};
  for (const MemberId member : comparison_->beginRound(lastRound_, loop_.now()))
    send(member, Lane::Bulk, echo);
  if (!comparison_->offersToLead() || coordinator_.storeIsFull() || loop_.now() < offersAgainAt_) return;
  const auto membership = coordinator_.membership();
  send(membership->leader, Lane::Control, LeadershipOffer{membership->term});
}

// A message that the transport refuses counts as lost, which is what the comparison measures.
void LinkCheck::send(MemberId to, Lane lane, const PeerMessage& message) {
  if (!stopped_) (void)coordinator_.peers().send(to, lane, message, loop_.now() + kLinkCheckInterval);
}

}  // namespace clusterkit
