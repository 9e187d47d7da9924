#include "join/membership_check.hpp"

#include <algorithm>
#include <utility>

#include "controller/members/automatic_removal.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// Longer than an election with the default timeouts, so that an ordinary change of leader asks nobody.
constexpr Duration kSilence = 3s;

bool contains(const Membership& membership, MemberId member) {
  return std::any_of(membership.members.begin(), membership.members.end(),
                     [member](const Member& m) { return m.peer.member == member; });
}

bool knows(const Membership& membership, const Peer& peer) {
  return std::any_of(membership.members.begin(), membership.members.end(),
                     [&peer](const Member& m) { return m.peer == peer; });
}

}  // namespace

MembershipCheck::MembershipCheck(EventLoop& loop, Workers& workers, Coordinator& coordinator,
                                 TransportPort& transport, const PeerClient& questions, Log& log,
                                 std::string question, std::vector<std::string> seeds, Removed removed)
    : loop_(loop),
      workers_(workers),
      coordinator_(coordinator),
      transport_(transport),
      questions_(questions),
      log_(log),
      question_(std::move(question)),
      seeds_(std::move(seeds)),
      removed_(std::move(removed)),
      asking_(loop, [this] {
        if (!reachesLeader()) ask();
      }) {
  coordinator_.addObserver(*this);
  askLater();
}

MembershipCheck::~MembershipCheck() { abort_->abort(); }

void MembershipCheck::stop() {
  stopped_ = true;
  abort_->abort();
  asking_.cancel();
}

void MembershipCheck::configure(std::string question, std::vector<std::string> seeds) {
  question_ = std::move(question);
  seeds_ = std::move(seeds);
}

void MembershipCheck::onRole(Role role, Term, MemberId) {
  if (stopped_) return;
  forgetTheTold();
  if (role == Role::Removed) {
    log_.warn("removed_from_cluster", {{"told_by", "consensus"}});
    isRemoved_ = true;
    // The consensus does not know why, and this node's state may end before the removal.
    const ClusterState& state = coordinator_.current();
    if (state.tombstones.find(BigEndianKey(coordinator_.self())) == nullptr) return ask();
    end(wasRemovedAutomatically(state, coordinator_.self()));
  } else {
    askLater();  // also of one that is heard and does not hear this node
  }
}

bool MembershipCheck::reachesLeader() const {
  const MemberId leader = coordinator_.membership()->leader;
  return leader && (leader == coordinator_.self() || transport_.isUp(leader));
}

void MembershipCheck::askLater() {
  if (!asking_.pending() && !stopped_) asking_.startAfter(kSilence);
}

void MembershipCheck::end(bool automatic) {
  stop();
  removed_(automatic ? knownAddresses() : std::vector<std::string>());
}

std::vector<std::string> MembershipCheck::knownAddresses() const {
  std::vector<std::string> addresses = seeds_;
  for (const auto& entry : coordinator_.current().nodes) {
    const std::string& address = entry.value->spec.httpAddress;
    const auto known = std::find(addresses.begin(), addresses.end(), address);
    if (entry.value->spec.member == coordinator_.self()) {
      if (known != addresses.end()) addresses.erase(known);  // a seed of its own
    } else if (known == addresses.end()) {
      addresses.push_back(address);
    }
  }
  return addresses;
}

void MembershipCheck::ask() {
  const std::vector<std::string> addresses = knownAddresses();
  auto report = lifetime_.guard([this](const std::string& reason, std::vector<Peer> members) {
    if (!stopped_) answered(reason, std::move(members));
  });
  const bool taken = !addresses.empty() && workers_.tryRun([report, &loop = loop_, &questions = questions_,
                                                            abort = abort_, addresses, question = question_] {
    std::string reason;
    std::vector<Peer> members;
    for (const std::string& address : addresses) {
      if (abort->aborted()) return;
      auto answer = questions.askToJoin(address, question, abort);
      const auto* refusal = std::get_if<JoinRefusal>(&answer);
      if (refusal != nullptr && refusal->kind == JoinRefusal::Kind::Removed) reason = refusal->reason;
      if (auto* accepted = std::get_if<JoinAcceptance>(&answer)) members = std::move(accepted->members);
      if (refusal == nullptr || !reason.empty())
        break;  // one that leads, or reaches the leader, has answered
    }
    loop.post([done = report, reason, members = std::move(members)]() mutable {
      done(reason, std::move(members));
    });
  });
  if (!taken) isRemoved_ ? end(false) : askLater();
}

void MembershipCheck::answered(const std::string& removedBecause, std::vector<Peer> members) {
  if (removedBecause.empty()) {
    if (isRemoved_) return end(wasRemovedAutomatically(coordinator_.current(), coordinator_.self()));
    if (reachesLeader()) return;
    listenTo(std::move(members));
    return askLater();
  }
  log_.warn("removed_from_cluster", {{"told_by", "the leader"}, {"reason", removedBecause}});
  end(removedBecause.find(kRemovedAutomatically) != std::string::npos);
}

void MembershipCheck::listenTo(std::vector<Peer> members) {
  const auto membership = coordinator_.membership();
  std::erase_if(members, [&](const Peer& peer) {
    return peer.member == coordinator_.self() || knows(*membership, peer);
  });
  for (const Peer& peer : members) {
    log_.info("member_told", {{"member", peer.member}, {"endpoint", peer.endpoint}});
    told_.push_back(peer.member);
  }
  transport_.listenTo(std::move(members));
}

void MembershipCheck::forgetTheTold() {
  const auto membership = coordinator_.membership();
  if (told_.empty() || !membership->leader || !contains(*membership, membership->leader)) return;
  // Who is in the configuration with another key or address is heard by what was told until that follows.
  for (const MemberId member : std::exchange(told_, {}))
    if (!contains(*membership, member)) transport_.removeCandidate(member);
}

}  // namespace clusterkit
