// The messages that nodes exchange outside the consensus (proto/peer_message.proto). Any of them may be lost,
// so a sender that needs a response asks again.
#pragma once

#include "cluster/fields/one_of.hpp"
#include "cluster/quota/event_retention.hpp"
#include "cluster/replication/forward_intake.hpp"
#include "cluster/replication/node_conditions.hpp"
#include "cluster/swap/swap_messages.hpp"
#include "cluster/values/operation_result.hpp"

namespace clusterkit {

// An Attempt identifies a message that must be accepted at most once, and only by the leader of `term`
// (forward_intake.hpp).
struct Attempt {
  std::uint64_t boot = 0;    // This is the sender's boot.
  std::uint64_t number = 0;  // It counts the messages of this kind within the boot, from 1.
  Term term;                 // The sender believes that the receiver leads in this term.

  Forwarding from(MemberId member) const { return {member, boot, number, term}; }
};

// ForwardCommand carries a command to the leader. The command's origin names the sender.
struct ForwardCommand {
  std::string command;
  Attempt attempt;
};

// CommandRefused says that the leader did not accept the command, or cannot tell. An accepted command gets no
// response other than its log entry.
struct CommandRefused {
  std::uint64_t sequence = 0;  // This is the sequence number in the command's origin.
  std::uint32_t status = 0;    // This is a ck_status. UNKNOWN means possibly applied.
  MemberId leader;             // This is a hint at the leader, or 0.
  std::string text;
  std::uint64_t attempt = 0;  // Only this attempt is refused.
  std::uint64_t boot = 0;     // This is the boot of the attempt. Each boot restarts the numbers.
};

// A request that only the leader can carry out (controller/leader_requests.hpp), and its response.
struct LeaderRequest {
  Attempt attempt;
  std::string request;
};
struct LeaderAnswer {
  std::uint64_t attempt = 0;  // This is the number of the request's attempt.
  std::uint32_t status = 0;   // This is a ck_status.
  MemberId leader;
  std::string text;
  std::string answer;
  std::uint64_t boot = 0;  // This is the requester's boot.
};

// These messages detect failures. The leader probes every node, and asks other nodes to probe on its behalf.
struct Probe {
  std::uint64_t sequence = 0;
  // `time` is the cluster's time. It is 0 if the sender is not the leader, or does not know the time yet.
  WallTime time{};
  std::optional<NodeConditions> news = {};  // It is unset if there is nothing to report.
};
struct ProbeAnswer {
  std::uint64_t sequence = 0;
  std::uint64_t boot = 0;  // This is the responder's boot.
  WallTime time{};         // This is the time by the responder's clock.
  bool diskFull = false;
  Duration diskDelay{};  // See ServingStatus::diskDelay.
  bool stalled = false;
  std::vector<SinkProgress> sinks = {};
  bool lags = false;  // See LeaseClock::isLagging().
};
struct IndirectProbe {
  std::uint64_t sequence = 0;
  MemberId target;
};
struct IndirectAnswer {
  std::uint64_t sequence = 0;
  MemberId target;
  bool reachable = false;
};

// OutcomeQuestion requests the outcomes of commands that the leader has accepted. A node sends it when it
// cannot read them from its own log.
struct OutcomeQuestion {
  std::uint64_t boot = 0;  // This is the requester's boot.
  std::vector<std::uint64_t> sequences;
};
struct OutcomeAnswer {
  std::uint64_t boot = 0;
  std::uint64_t sequence = 0;
  LogIndex index;
  std::uint32_t code = 0;  // This is an OutcomeCode.
  std::uint64_t version = 0;
  std::string message;
  std::optional<std::uint32_t> condition = {};
  std::vector<OperationResult> results = {};  // Large results are left out.
};

// These messages compare the leader's links with those of other nodes (link_check.hpp).
struct LinkCheckRequest {
  Term term;
  bool relay = false;  // The receiver passes the request on to the other witnesses.
};
struct LinkEcho {
  std::uint64_t round = 0;
  bool isReply = false;
  std::string padding;
};
struct LeadershipOffer {
  Term term;
};

// ForwardedReport carries a service's report to the node that runs its TTL check
// (services/agent/report_relay.hpp).
struct ForwardedReport {
  std::uint64_t boot = 0;    // This is the sender's boot.
  std::uint64_t number = 0;  // It counts the reports within the boot.
  std::string check;
  std::uint32_t status = 0;  // This is a CheckStatus.
  std::string output;
  std::uint64_t run = 0;  // It identifies the process that reports, or is 0.
};
struct ForwardedReportAnswer {
  std::uint64_t boot = 0, number = 0;  // Both are copied from the report.
  std::uint32_t status = 0;            // This is a ck_status.
  std::string text;
};

// These messages list and send the dead letters of another node (node/letters/letter_relay.hpp).
struct LetterRequest {
  std::uint64_t boot = 0;    // This is the sender's boot.
  std::uint64_t number = 0;  // It counts the requests within the boot.
  std::string sink;
  EventSeq seq;             // The list begins at this event, or this event is sent.
  std::uint64_t limit = 0;  // At most this many letters are listed.
  bool send = false;
  std::string by = {};  // It names the requester for the log.
};
struct ListedLetter {
  EventSeq seq;
  std::string json;
};
struct LetterAnswer {
  std::uint64_t boot = 0, number = 0;  // Both are copied from the request.
  std::uint32_t status = 0;            // This is a ck_status.
  std::string text = {};
  std::uint64_t total = 0, overwritten = 0;
  std::vector<ListedLetter> letters = {};  // They are in the order of their events.
  EventSeq next = {};                      // This is the first event that was left out, or 0.
  bool leaderScope = false;
};

// New kinds go at the end. Older versions drop them.
using PeerMessage =
    std::variant<ForwardCommand, CommandRefused, LeaderRequest, LeaderAnswer, Probe, ProbeAnswer,
                 IndirectProbe, IndirectAnswer, OutcomeQuestion, OutcomeAnswer, LinkCheckRequest, LinkEcho,
                 LeadershipOffer, LogStatus, LogSnapshotRequest, LogSnapshotPiece, TransportOffer,
                 TransportPeers, ForwardedReport, ForwardedReportAnswer, LetterRequest, LetterAnswer>;
struct PeerHead {
  ClusterId cluster;  // Messages from another cluster are dropped.
};

namespace fields {

auto tableOf(Type<Attempt>)
    -> Table<Varint<1, &Attempt::boot>, Varint<2, &Attempt::number>, Varint<3, &Attempt::term>>;
auto tableOf(Type<ForwardCommand>)
    -> Table<Data<1, &ForwardCommand::command>, Message<2, &ForwardCommand::attempt>>;
auto tableOf(Type<CommandRefused>)
    -> Table<Varint<1, &CommandRefused::sequence>, Varint<2, &CommandRefused::status>,
             Fixed64<3, &CommandRefused::leader>, Data<4, &CommandRefused::text>,
             Varint<5, &CommandRefused::attempt>, Varint<6, &CommandRefused::boot>>;
auto tableOf(Type<LeaderRequest>)
    -> Table<Message<1, &LeaderRequest::attempt>, Data<2, &LeaderRequest::request>>;
auto tableOf(Type<LeaderAnswer>) -> Table<Varint<1, &LeaderAnswer::attempt>, Varint<2, &LeaderAnswer::status>,
                                          Fixed64<3, &LeaderAnswer::leader>, Data<4, &LeaderAnswer::text>,
                                          Data<5, &LeaderAnswer::answer>, Varint<6, &LeaderAnswer::boot>>;
auto tableOf(Type<HeldNode>) -> Table<Fixed64<1, &HeldNode::node>, Varint<2, &HeldNode::until>>;
auto tableOf(Type<WrongClock>) -> Table<Fixed64<1, &WrongClock::node>, Varint<2, &WrongClock::ahead>>;
auto tableOf(Type<SlowDisk>) -> Table<Fixed64<1, &SlowDisk::node>, Varint<2, &SlowDisk::delay>>;
auto tableOf(Type<CommitWait>) -> Table<Varint<1, &CommitWait::commitIndex>, Varint<2, &CommitWait::stalled>,
                                        Fixed64s<3, &CommitWait::awaited>>;
auto tableOf(Type<MassFailure>) -> Table<Fixed64s<1, &MassFailure::nodes>, Varint<2, &MassFailure::until>>;
auto tableOf(Type<AwaitedSink>)
    -> Table<Fixed64<1, &AwaitedSink::node>, Data<2, &AwaitedSink::sink>, Varint<3, &AwaitedSink::backlog>,
             Varint<4, &AwaitedSink::unfiltered>>;
auto tableOf(Type<SinkProgress>)
    -> Table<Data<1, &SinkProgress::name>, Varint<2, &SinkProgress::delivered>,
             Varint<3, &SinkProgress::idle>, Varint<4, &SinkProgress::acknowledged>,
             Varint<5, &SinkProgress::timeout>, Varint<6, &SinkProgress::copiesNothing>,
             Varint<7, &SinkProgress::unfiltered>, Varint<8, &SinkProgress::hasFailedCopies>,
             Varint<9, &SinkProgress::pendingCalls>, Varint<10, &SinkProgress::inactive>,
             Varint<11, &SinkProgress::awaited>, Varint<12, &SinkProgress::reportAge>>;
auto tableOf(Type<NodeConditions>)
    -> Table<Fixed64s<1, &NodeConditions::fullDisks>, Message<2, &NodeConditions::heldBack>,
             Message<3, &NodeConditions::wrongClocks>, Message<4, &NodeConditions::slowDisks>,
             Fixed64s<5, &NodeConditions::stalledNodes>, Message<6, &NodeConditions::commitWait>,
             Message<12, &NodeConditions::massFailure>, Message<13, &NodeConditions::awaitedSink>,
             Varint<14, &NodeConditions::primaryLease>>;
auto tableOf(Type<Probe>)
    -> Table<Varint<1, &Probe::sequence>, Varint<2, &Probe::time>, Message<3, &Probe::news>>;
auto tableOf(Type<ProbeAnswer>) -> Table<Varint<1, &ProbeAnswer::sequence>, Fixed64<2, &ProbeAnswer::boot>,
                                         Varint<3, &ProbeAnswer::time>, Varint<4, &ProbeAnswer::diskFull>,
                                         Varint<5, &ProbeAnswer::diskDelay>, Varint<6, &ProbeAnswer::stalled>,
                                         Message<12, &ProbeAnswer::sinks>, Varint<13, &ProbeAnswer::lags>>;
auto tableOf(Type<IndirectProbe>)
    -> Table<Varint<1, &IndirectProbe::sequence>, Fixed64<2, &IndirectProbe::target>>;
auto tableOf(Type<IndirectAnswer>)
    -> Table<Varint<1, &IndirectAnswer::sequence>, Fixed64<2, &IndirectAnswer::target>,
             Varint<3, &IndirectAnswer::reachable>>;
auto tableOf(Type<OutcomeQuestion>)
    -> Table<Varint<1, &OutcomeQuestion::boot>, Varints<2, &OutcomeQuestion::sequences>>;
auto tableOf(Type<OutcomeAnswer>)
    -> Table<Varint<1, &OutcomeAnswer::boot>, Varint<2, &OutcomeAnswer::sequence>,
             Varint<3, &OutcomeAnswer::index>, Varint<4, &OutcomeAnswer::code>,
             Varint<5, &OutcomeAnswer::version>, Data<6, &OutcomeAnswer::message>,
             OptionalVarint<7, &OutcomeAnswer::condition>, Message<8, &OutcomeAnswer::results>>;
auto tableOf(Type<LinkCheckRequest>)
    -> Table<Varint<1, &LinkCheckRequest::term>, Varint<2, &LinkCheckRequest::relay>>;
auto tableOf(Type<LinkEcho>)
    -> Table<Varint<1, &LinkEcho::round>, Varint<2, &LinkEcho::isReply>, Data<3, &LinkEcho::padding>>;
auto tableOf(Type<LeadershipOffer>) -> Table<Varint<1, &LeadershipOffer::term>>;
auto tableOf(Type<ForwardedReport>)
    -> Table<Varint<1, &ForwardedReport::boot>, Varint<2, &ForwardedReport::number>,
             Data<3, &ForwardedReport::check>, Varint<4, &ForwardedReport::status>,
             Data<5, &ForwardedReport::output>, Fixed64<6, &ForwardedReport::run>>;
auto tableOf(Type<ForwardedReportAnswer>)
    -> Table<Varint<1, &ForwardedReportAnswer::boot>, Varint<2, &ForwardedReportAnswer::number>,
             Varint<3, &ForwardedReportAnswer::status>, Data<4, &ForwardedReportAnswer::text>>;
auto tableOf(Type<LetterRequest>)
    -> Table<Varint<1, &LetterRequest::boot>, Varint<2, &LetterRequest::number>,
             Data<3, &LetterRequest::sink>, Varint<4, &LetterRequest::seq>, Varint<5, &LetterRequest::limit>,
             Varint<6, &LetterRequest::send>, Data<7, &LetterRequest::by>>;
auto tableOf(Type<ListedLetter>) -> Table<Varint<1, &ListedLetter::seq>, Data<2, &ListedLetter::json>>;
auto tableOf(Type<LetterAnswer>)
    -> Table<Varint<1, &LetterAnswer::boot>, Varint<2, &LetterAnswer::number>,
             Varint<3, &LetterAnswer::status>, Data<4, &LetterAnswer::text>, Varint<5, &LetterAnswer::total>,
             Varint<6, &LetterAnswer::overwritten>, Message<7, &LetterAnswer::letters>,
             Varint<8, &LetterAnswer::next>, Varint<9, &LetterAnswer::leaderScope>>;
auto tableOf(Type<PeerHead>) -> Table<Fixed64<1, &PeerHead::cluster>>;

}  // namespace fields

using PeerRecord = fields::OneOfRecords<PeerHead, 2, PeerMessage>;

}  // namespace clusterkit
