#include "controller/announcer.hpp"

#include <utility>

#include "cluster/codec/command_codec.hpp"
#include "cluster/codec/upgrade.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kAskFor = 5s;
constexpr Duration kAnnounceRetry = 500ms;

}  // namespace

Announcer::Announcer(EventLoop& loop, Coordinator& coordinator, LeaderGate& gate, Log& log, NodeSpec self)
    : loop_(loop),
      coordinator_(coordinator),
      gate_(gate),
      log_(log),
      self_(std::move(self)),
      retry_(loop, [this] { look(); }) {
  coordinator_.addObserver(*this);
}

void Announcer::describe(NodeSpec self) {
  self_ = std::move(self);
  warnedOfVoterKey_ = warnedOfVoterKey_ && self_.declinesVote;
  watchVoterKey();
}

void Announcer::onState(const ClusterState&, Events) {
  look();
  watchVoterKey();
}

void Announcer::onRole(Role, Term, MemberId) { look(); }

// For as long as it runs: a request to join that an earlier run has sent may come late and be taken. What
// seems to be a later run, of a folder that was restored or copied, is answered once, not for ever.
void Announcer::look() {
  if (asking_ || retry_.pending()) return;
  const NodeRecord* record = coordinator_.current().findNode(self_.member);
  // Before the log has been replayed the record may be missing; a removed node has nothing to announce.
  if (record == nullptr || record->spec.boot == self_.boot || !coordinator_.membership()->leader) return;
  if (record->spec.boot > self_.boot && taken_) return;
  asking_ = true;
  Command command;
  command.origin = {self_.member, 0, 1};  // the leader proposes it as its own
  command.body = RejoinNode{self_, {}};
  loop_.post(lifetime_.guard([this, duty = AnnounceDuty{encodeCommand(command)}]() mutable {
    gate_.ask(std::move(duty), loop_.now() + kAskFor,
              lifetime_.guard([this](const Result<DutyResult>& result) { answered(result); }));
  }));
}

void Announcer::answered(const Result<DutyResult>& result) {
  asking_ = false;
  taken_ = taken_ || bool(result);
  if (!result) log_.debug("announcement_not_taken", {{"reason", result.failure().text}});
  retry_.startAfter(kAnnounceRetry);
}

// A state without this run is an old one that the node passes while it catches up.
const NodeRecord* Announcer::recordOfThisRun() const {
  const NodeRecord* record = coordinator_.current().findNode(self_.member);
  return record != nullptr && record->spec.boot == self_.boot ? record : nullptr;
}

bool Announcer::isVoterKeyUnrecorded() const {
  const NodeRecord* record = recordOfThisRun();
  return record != nullptr && !isMigrating(coordinator_.current()) && record->nonVoter != self_.declinesVote;
}

void Announcer::watchVoterKey() {
  // A reload changes the record a moment before it calls describe(), so a difference has to last.
  if (!recordingVoterKey_ && !voterKeyTimer_.pending() && isVoterKeyUnrecorded())
    voterKeyTimer_.startAfter(kAnnounceRetry);
  if (!self_.declinesVote || warnedOfVoterKey_ || recordOfThisRun() == nullptr) return;
  if (!coordinator_.membership()->quorumOutside) return;
  warnedOfVoterKey_ = true;
  log_.warn("setting_has_no_effect",
            {{"key", "node.voter"}, {"reason", "the consensus has its quorum outside of the nodes"}});
}

void Announcer::recordVoterKey() {
  if (!isVoterKeyUnrecorded()) return;
  recordingVoterKey_ = true;
  coordinator_.propose(
      SetNonVoter{self_.member, self_.boot, self_.declinesVote}, {}, loop_.now() + kAskFor,
      lifetime_.guard([this](const WriteResult& result) {
        recordingVoterKey_ = false;
        if (result.fate != WriteResult::Fate::Applied || !result.outcome.applied())
          log_.debug("announcement_not_taken", {{"reason", result.outcome.message + result.text}});
        watchVoterKey();
      }));
}

}  // namespace clusterkit
