// What nodes say to each other beside consensus (proto/peer_message.proto). Lost messages are normal: whoever
// needs an answer asks again.
#pragma once

#include "cluster/fields/one_of.hpp"
#include "cluster/replication/forward_intake.hpp"
#include "cluster/replication/node_conditions.hpp"
#include "cluster/values/operation_result.hpp"

namespace clusterkit {

// Of a message that must be taken at most once, and by the leader of this term only (forward_intake.hpp).
struct Attempt {
  std::uint64_t boot = 0;    // of the sender
  std::uint64_t number = 0;  // rises with every message of this kind within the boot, from 1
  Term term;                 // in which the receiver leads, as the sender knows it

  Forwarding from(MemberId member) const { return {member, boot, number, term}; }
};

// A command on its way to the leader. Who sent it stands in the command itself (origin).
struct ForwardCommand {
  std::string command;
  Attempt attempt;
};

// The leader did not take the command, or cannot say. An accepted one is answered by the log itself.
struct CommandRefused {
  std::uint64_t sequence = 0;  // of the command's origin
  std::uint32_t status = 0;    // ck_status; UNKNOWN: possibly applied
  MemberId leader;             // hint, 0 = none
  std::string text;
  std::uint64_t attempt = 0;  // that is refused; says nothing about another one
  std::uint64_t boot = 0;     // of the run whose attempt it is: numbers begin anew with each
};

// What only the leader can carry out (controller/leader_requests.hpp), and its answer.
struct LeaderRequest {
  Attempt attempt;
  std::string request;
};
struct LeaderAnswer {
  std::uint64_t attempt = 0;  // its number
  std::uint32_t status = 0;   // ck_status
  MemberId leader;
  std::string text;
  std::string answer;
  std::uint64_t boot = 0;  // of the run that asked
};

// Failure detection: the leader asks every node, and other nodes on the leader's behalf.
struct Probe {
  std::uint64_t sequence = 0;
  WallTime time{};                          // the cluster's; 0: not from the leader, or not known yet
  std::optional<NodeConditions> news = {};  // none: nothing is to be said
};
struct ProbeAnswer {
  std::uint64_t sequence = 0;
  std::uint64_t boot = 0;  // of the run that answers
  WallTime time{};         // by its clock
  bool diskFull = false;
  Duration diskDelay{};  // see ServingStatus
  bool stalled = false;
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

// What became of commands that the leader has taken, for a node that cannot read it in its own log.
struct OutcomeQuestion {
  std::uint64_t boot = 0;  // of the run that asks
  std::vector<std::uint64_t> sequences;
};
struct OutcomeAnswer {
  std::uint64_t boot = 0;
  std::uint64_t sequence = 0;
  LogIndex index;
  std::uint32_t code = 0;  // OutcomeCode
  std::uint64_t version = 0;
  std::string message;
  std::optional<std::uint32_t> condition = {};
  std::vector<OperationResult> results = {};  // none when they are large
};

// New kinds come at the end: older versions drop them.
using PeerMessage = std::variant<ForwardCommand, CommandRefused, LeaderRequest, LeaderAnswer, Probe,
                                 ProbeAnswer, IndirectProbe, IndirectAnswer, OutcomeQuestion, OutcomeAnswer>;
struct PeerHead {
  ClusterId cluster;  // messages of another cluster are dropped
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
auto tableOf(Type<NodeConditions>)
    -> Table<Fixed64s<1, &NodeConditions::fullDisks>, Message<2, &NodeConditions::heldBack>,
             Message<3, &NodeConditions::wrongClocks>, Message<4, &NodeConditions::slowDisks>,
             Fixed64s<5, &NodeConditions::stalledNodes>, Message<6, &NodeConditions::commitWait>>;
auto tableOf(Type<Probe>)
    -> Table<Varint<1, &Probe::sequence>, Varint<2, &Probe::time>, Message<3, &Probe::news>>;
auto tableOf(Type<ProbeAnswer>)
    -> Table<Varint<1, &ProbeAnswer::sequence>, Fixed64<2, &ProbeAnswer::boot>, Varint<3, &ProbeAnswer::time>,
             Varint<4, &ProbeAnswer::diskFull>, Varint<5, &ProbeAnswer::diskDelay>,
             Varint<6, &ProbeAnswer::stalled>>;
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
auto tableOf(Type<PeerHead>) -> Table<Fixed64<1, &PeerHead::cluster>>;

}  // namespace fields

using PeerRecord = fields::OneOfRecords<PeerHead, 2, PeerMessage>;

}  // namespace clusterkit
