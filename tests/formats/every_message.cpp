#include "formats/every_message.hpp"

namespace clusterkit::formats {
namespace {

constexpr ClusterId cluster{0x1122334455667788};
constexpr MemberId leader{0x8877665544332211};
constexpr std::uint64_t target = 0xa0b0c0d000010002;
const std::string text = "no leader \u00e9";

// Bytes that are no UTF-8.
std::string raw(const std::string& what) { return std::string("\0\xff ", 3) + what; }

Owners members(std::initializer_list<std::uint64_t> numbers) {
  Owners out;
  for (const std::uint64_t number : numbers) out.emplace_back(target + number);
  return out;
}

}  // namespace

std::vector<std::string> everyPeerMessage() {
  const auto full = [](const PeerMessage& message) { return PeerRecord::encode({cluster}, message); };
  const auto bare = [](const PeerMessage& message) { return PeerRecord::encode({}, message); };
  return {full(ForwardCommand{raw("command"), {1700000000001, 301, Term(70001)}}),
          bare(ForwardCommand()),
          full(CommandRefused{302, 5, leader, text, 402, 1700000000002}),
          bare(CommandRefused()),
          full(LeaderRequest{{1700000000003, 303, Term(70003)}, raw("request")}),
          bare(LeaderRequest()),
          full(LeaderAnswer{304, 6, leader, text, raw("answer"), 1700000000004}),
          bare(LeaderAnswer()),
          full(Probe{305}),
          bare(Probe()),
          full(ProbeAnswer{306, 1700000000006}),
          bare(ProbeAnswer()),
          full(IndirectProbe{307, MemberId(target)}),
          bare(IndirectProbe()),
          full(IndirectAnswer{308, MemberId(target), true}),
          bare(IndirectAnswer())};
}

std::vector<std::string> everyNewPeerMessage() {
  const auto full = [](const PeerMessage& message) { return PeerRecord::encode({cluster}, message); };
  const WallTime time(std::chrono::nanoseconds(1700000000000000001));
  const NodeConditions news{{leader}, {{leader, time}}, {{MemberId(target), -std::chrono::hours(1)}}};
  const std::chrono::seconds delay(2);
  const NodeConditions stalls{{},
                              {},
                              {},
                              {{leader, delay}},
                              {leader},
                              CommitWait{LogIndex(70000), true, {leader}},
                              MassFailure{{leader}, time},
                              AwaitedSink{leader, "copy", 5000}};
  const SinkProgress program{.name = "(program store)",
                             .delivered = {},
                             .unfiltered = true,
                             .hasFailedCopies = true,
                             .pendingCalls = 319,
                             .inactive = true,
                             .awaited = true,
                             .reportAge = delay};
  NodeConditions unfiltered;
  unfiltered.awaitedSink = AwaitedSink{leader, "audit", 320, true};
  return {full(Probe{305, time, news}),
          full(ProbeAnswer{306, 1700000000006, time, true}),
          full(Probe{305, time, stalls}),
          full(ProbeAnswer{
              306, 1700000000006, time, false, delay, true, {{"copy", EventSeq(70000), true, 300, delay}}}),
          full(OutcomeQuestion{1700000000007, {1, 300, 70000}}),
          full(OutcomeAnswer{1700000000007, 300, LogIndex(70000), 11, 12, text}),
          full(OutcomeAnswer{1700000000007, 301, LogIndex(70001), 1, 13, {}, 0, {{70001, 2, text}, {}}}),
          full(LinkCheckRequest{Term(70004), true}),
          full(LinkEcho{309, true, text}),
          full(LeadershipOffer{Term(70005)}),
          full(LogStatus{1700000000007, 2, "raft", "etcd", 310, true}),
          full(LogSnapshotRequest{2, 311}),
          full(LogSnapshotPiece{2, 311, LogIndex(70006), 312, 313, 314, "config", text}),
          full(TransportOffer{"tls", {MemberId(315), 316, "host:1", text, true}, 317, true}),
          full(TransportPeers{"tls", 317, {{MemberId(315), 316, "host:1", text, true}}}),
          full(ForwardedReport{1700000000007, 318, "service:a", 2, text}),
          full(ForwardedReportAnswer{1700000000007, 318, 3, text}),
          full(ProbeAnswer{306, 1700000000006, time, false, {}, false, {{"audit", {}, false, 0, {}, true}}}),
          full(ProbeAnswer{306, 1700000000006, time, false, {}, false, {program}}),
          full(Probe{305, time, unfiltered}),
          full(ForwardedReport{1700000000007, 318, "service:a", 2, text, 319}),
          full(LetterRequest{1700000000007, 320, "audit", EventSeq(70007), 321, true, "token ops"}),
          full(LetterAnswer{
              1700000000007, 320, 3, text, 322, 323, {{EventSeq(70007), text}}, EventSeq(70008), true})};
}

std::vector<std::string> everyDuty() {
  const auto bytes = [](const Duty& duty) { return DutyRecord::encode({}, duty); };
  const std::string key = "key \u00fc";
  return {bytes(JoinDuty()),
          bytes(AnnounceDuty{raw("command")}),
          bytes(AnnounceDuty()),
          bytes(RemoveDuty{"node-2", RemoveNode::Consent::LoseLastCopies, key, LogIndex(70000)}),
          bytes(TransferDuty{"node-3"}),
          bytes(TransferDuty()),
          bytes(RebalanceDuty{key, LogIndex(70001)}),
          bytes(RebalanceDuty()),
          bytes(PreviewDuty())};
}

std::vector<std::string> everyNewDuty() {
  const auto bytes = [](const Duty& duty) { return DutyRecord::encode({}, duty); };
  return {bytes(FinishUpgradeDuty{"token deploy"}),
          bytes(RenewSessionDuty{"session"}),
          bytes(AcquireLockDuty{raw("command")}),
          bytes(RenewWorkerDuty{
              {"mail", "pod-3", "7f3a"}, {PartitionLoad::of("partition-2", 0.5)}, "token mail"}),
          bytes(GroupLoadsDuty{"mail"}),
          bytes(StopCheckDuty{"node-2"})};
}

std::vector<std::string> everyDutyResult() {
  DutyResult full;
  full.index = LogIndex(5000000000);
  full.cluster = cluster;
  full.leader = leader;
  full.outcomeCode = 11;
  full.outcomeVersion = 70002;
  full.outcomeMessage = "expected version 1, the value has 2 \u00e9";
  full.moves = {{}, {PartitionId(300), members({1, 2}), members({3, 4, 5}), members({6})}};
  DutyResult oneMove;
  oneMove.moves.emplace_back();
  return {fields::encode(DutyResult()), fields::encode(oneMove), fields::encode(full)};
}

}  // namespace clusterkit::formats
