#include "fuzz/peers_at_work.hpp"
#include "fuzz/seeds/seeds.hpp"

namespace clusterkit::fuzz {
namespace {

void append(std::string& story, const test::CarriedMessage& message, const std::string& bytes) {
  story += static_cast<char>((message.to.value - 1) + 2 * (message.from.value - 1) + 6);
  story += static_cast<char>(bytes.size() & 0xff);
  story += static_cast<char>(bytes.size() >> 8);
  story += bytes;
}

// One of each kind that this version knows, as the core's channel carries it.
std::vector<PeerMessage> everyPeerMessage() {
  const Attempt attempt{2, 1, Term(2)};
  const Duty duty = RemoveDuty{"node-2", RemoveNode::Consent::KeepLastCopies, {}, {}};
  CommandRefused refusal;
  refusal.sequence = 1;
  refusal.boot = 2;
  LeaderAnswer answer;
  answer.attempt = 1;
  answer.boot = 2;
  return {ForwardCommand{{}, {0, 0, Term(2)}},
          refusal,
          LeaderRequest{attempt, DutyRecord::encode({}, duty)},
          answer,
          Probe{1, WallTime(std::chrono::seconds(1)), NodeConditions{{MemberId(2)}, {}, {}}},
          ProbeAnswer{1, 0, WallTime(std::chrono::seconds(1)), true},
          IndirectProbe{0, MemberId(2)},
          IndirectAnswer{0, {}, true},
          OutcomeQuestion{1, {1}},
          OutcomeAnswer{1, 1, LogIndex(1), 1, 0, {}},
          LinkCheckRequest{Term(1), true},
          LinkEcho{1, false, "-"},
          LeadershipOffer{Term(1)},
          LogStatus{1, 1, "raft", "etcd", 1, true},
          LogSnapshotRequest{1, 1},
          LogSnapshotPiece{1, 1, LogIndex(1), 1, 2, 1, "c", "b"},
          TransportOffer{"tls", {MemberId(2), 1, "host:1", "key"}, 1, true},
          TransportPeers{"tls", 1, {{MemberId(2), 1, "host:1", "key"}}},
          ForwardedReport{1, 1, "service:a", 1, "fine"},
          ForwardedReportAnswer{1, 1, 0, {}},
          LetterRequest{1, 1, "audit", EventSeq(1), 20},
          LetterAnswer{1, 1, 0, {}, 1, 0, {{EventSeq(1), "{}"}}}};
}

}  // namespace

std::vector<Seed> peerSeeds() {
  PeersAtWork peers;
  peers.work();
  std::string again, every;
  for (const test::CarriedMessage& message : peers.carried()) append(again, message, message.bytes);
  const std::string mark(1, peers.carried().front().bytes.back());  // of the core's channel
  for (const PeerMessage& message : everyPeerMessage())
    append(every, {MemberId(2), MemberId(1), {}}, PeerRecord::encode({ClusterId(5)}, message) + mark);
  return {{"peer_message", "again", again}, {"peer_message", "every-kind", every}};
}

}  // namespace clusterkit::fuzz
