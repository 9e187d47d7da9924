#include "cli/kit/transport/transport_rules.hpp"

#include <string>

#include "cli/kit/transport/transport_node.hpp"

namespace clusterkit::kit {
namespace {

constexpr Rule kTransportRules[] = {
    {301, "transport-messages",
     "A message arrives intact, with its parts joined, on its lane and from its sender.",
     transport_rules::messages},
    {302, "transport-order", "Messages of one peer and lane arrive in order, and none twice.",
     transport_rules::order},
    {303, "transport-largest", "A message of max_message bytes arrives.", transport_rules::largest},
    {304, "transport-refusals",
     "A larger message, an unknown lane and the member 0 are refused with CK_INVALID.",
     transport_rules::refusals},
    {305, "transport-back-pressure",
     "A full lane returns CK_AGAIN, blocks no other lane, and writable follows.",
     transport_rules::backPressure},
    {306, "transport-expiry", "An expired message is not sent.", transport_rules::expiry},
    {307, "transport-stats", "stats counts the messages that were sent to a peer and received from it.",
     transport_rules::stats},
    {308, "transport-peers",
     "A peer that set_peers has removed is not sent to and not heard, until it is named again.",
     transport_rules::peers},
    {309, "transport-restart", "A peer that has started again is reached again, in both directions.",
     transport_rules::restart},
    {310, "transport-up-down", "The upcall peer tells that a peer is up, and that a stopped one is down.",
     transport_rules::upAndDown},
    {311, "transport-on-demand", "A peer with CK_PEER_ON_DEMAND is reached and heard.",
     transport_rules::onDemand},
    {312, "transport-wrong-key",
     "A node that claims a member's id with another key is not heard and gets nothing.",
     transport_rules::wrongKey},
};

class TransportSession final : public PluginSession {
 public:
  TransportSession(Trial& trial, const ck_component& component, int number)
      : pair_(trial, &component, 2 * number - 1) {}

  void work() override {
    pair_.a.reach(pair_.b);
    pair_.b.reach(pair_.a);
  }

  void beginWork() override {
    const std::string bytes(1000, 'x');
    for (std::uint32_t i = 0; i < 300; ++i) {
      pair_.a.send(pair_.b.member(), i % CK_LANE_COUNT, {bytes});
      pair_.b.send(pair_.a.member(), i % CK_LANE_COUNT, {bytes});
    }
  }

  void stop() override {
    pair_.a.stop();
    pair_.b.send(pair_.a.member(), CK_LANE_CONTROL, {"after the stop"});
    pair_.b.stop();
  }

 private:
  Pair pair_;
};

void checkTransportTables(const Instance& instance) { instance.table<ck_transport_1>(CK_TRANSPORT_KIND); }

std::unique_ptr<PluginSession> beginTransport(Trial& trial, const ck_component& component, int number) {
  return std::make_unique<TransportSession>(trial, component, number);
}

}  // namespace

const Kind& transportKind() {
  static constexpr Kind kind{"transport", kTransportRules, checkTransportTables, beginTransport};
  return kind;
}

}  // namespace clusterkit::kit
