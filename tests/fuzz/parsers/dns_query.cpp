// Answers a DNS packet from the zone of a small cluster, and parses the response with ldns.
#include "cluster/apply/apply.hpp"
#include "dns/ldns.hpp"
#include "dns/packet.hpp"
#include "dns/zone.hpp"
#include "fuzz/input.hpp"
#include "fuzz/require.hpp"

namespace clusterkit::dns {
namespace {

using fuzz::require;

// The SRV records of "web" do not fit into 512 bytes. "alias" points to "web", and "loop" to itself.
ClusterState sampleState() {
  StateBuilder builder{ClusterState()};
  std::uint64_t index = 0;
  const auto run = [&](const Command& command) {
    const Outcome outcome = builder.apply(LogIndex(++index), Term(1), command);
    require(outcome.applied(), "the sample state can be built", outcome.message);
  };
  NodeSpec node;
  node.id = "n1";
  node.member = MemberId(1);
  node.boot = 1;
  node.version = versionWithLevel("0.3.0", 2);
  node.zone = "rack-7";
  node.httpAddress = "10.0.0.1:8080";
  node.transportAddress = "10.0.0.1:9080";
  ClusterFacts facts;
  facts.id = ClusterId(1);
  facts.name = "fuzz";
  facts.partitionCount = 4;
  facts.replicationFactor = 1;
  run({{}, {}, {}, CreateCluster{facts, node, levelOf(node.version)}});
  const auto add = [&](const std::string& name, const std::string& address) {
    ServiceRecord service;
    service.node = node.id;
    service.spec.id = name + std::to_string(index);
    service.spec.service = name;
    service.spec.address = address;
    service.spec.port = 80;
    service.spec.tags = {"eu"};
    run({{}, {}, {}, RegisterService{service}});
  };
  for (int i = 1; i <= 12; ++i) add("web", (i % 2 == 0 ? "10.0.1." : "fd00::") + std::to_string(i));
  add("alias", "web.service.consul");
  add("loop", "loop.service.consul");
  return builder.state();
}

void checkQuery(std::string_view query, bool udp) {
  static const ClusterState state = sampleState();
  Zone zone({.self = "n1"});
  std::string name;
  const auto reply = answerPacket(query, udp, [&](const Question& question) {
    require(isValid(question.name), "the zone gets only valid names");
    name = wireName(question.name);
    return zone.answer(state, question);
  });
  constexpr std::size_t kHeader = 12, kMinUdpBytes = 512;
  require(reply.has_value() == (query.size() >= kHeader && (query[2] & 0x80) == 0),
          "every query gets a response, and nothing else does");
  if (!reply) return;
  const std::string bytes = drawPacket(*reply, query, query.size());
  const auto response = parsePacket(bytes), request = parsePacket(query);
  require(response && ldns_pkt_qr(response.get()), "the response is well-formed");
  require(bytes.starts_with(query.substr(0, kIdBytes)) && bytes.substr(kHeader).starts_with(name),
          "the response repeats the id and the name");
  const std::size_t offered = request ? ldns_pkt_edns_udp_size(request.get()) : 0U;
  require(udp ? bytes.size() <= std::max(offered, kMinUdpBytes) : !ldns_pkt_tc(response.get()),
          "a UDP response fits the client's buffer, and a TCP response is complete");
}

}  // namespace
}  // namespace clusterkit::dns

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace clusterkit;
  for (const bool udp : {true, false}) dns::checkQuery(fuzz::textOf(data, size), udp);
  return 0;
}
