#include "cluster/apply/random_commands.hpp"
#include "cluster/codec/command_codec.hpp"
#include "fuzz/seeds/seeds.hpp"

namespace clusterkit::fuzz {
namespace {

constexpr std::uint64_t kCommands = 30;  // the target takes at most 32

// Commands that follow from the states they meet, as the target reads them, and the state after the last one.
struct History {
  std::string commands{'\0'};
  ClusterState last;
};

void append(History& history, const Command& command) {
  const std::string bytes = encodeCommand(command);
  history.commands += '\0';
  history.commands += static_cast<char>(bytes.size() & 0xff);
  history.commands += static_cast<char>(bytes.size() >> 8);
  history.commands += bytes;
  history.last = apply(history.last, LogIndex(history.last.appliedIndex.value + 1), Term(1), command).state;
}

History historyOf(unsigned seed) {
  History history;
  RandomCommands random(seed);
  for (std::uint64_t i = 1; i <= kCommands; ++i) append(history, random.next(history.last));
  return history;
}

History historyOfValues() {
  using Kind = ValueOperation::Kind;
  CreateCluster creation{clusterFacts(), nodeSpec(1), 2};
  creation.firstNode.version = versionWithLevel("0.3.0", 2);
  const ChangeValues transaction{
      {{"a", 2}, {"b", 0}},
      {{Kind::Put, "b", "2", 5s}, {Kind::Get, "a"}, {Kind::Delete, "c"}, {Kind::DeletePrefix, "d/"}}};
  History history;
  append(history, {{}, {}, {}, creation});
  append(history, {{}, {}, {}, SetValue{"a", "1", {}, {}, 1s}});
  append(history, {{}, {}, Idempotency{"once", {}}, transaction});
  append(history, {{}, {}, {}, ExpireValues{{{"a", 2}}}});
  return history;
}

History historyOfSources() {
  CreateCluster creation{clusterFacts(), nodeSpec(1), kSourceAddressLevel};
  creation.firstNode.version = versionWithLevel("0.9.0", kSourceAddressLevel);
  History history;
  append(history, {{}, {}, {}, creation});
  append(history, {{}, {}, {}, SetSourceAddresses{MemberId(1), 1, {"fd00::91", "10.0.0.91"}}});
  return history;
}

}  // namespace

std::vector<Seed> stateSeeds() {
  std::vector<Seed> seeds{{"snapshot", "empty", writeSnapshot(ClusterState())}};
  for (const unsigned seed : {1u, 2u, 3u, 4u, 5u, 6u}) {
    const History history = historyOf(seed);
    seeds.push_back({"command", "history-" + std::to_string(seed), history.commands});
    seeds.push_back({"snapshot", "history-" + std::to_string(seed), writeSnapshot(history.last)});
  }
  const History values = historyOfValues();
  seeds.push_back({"command", "values", values.commands});
  seeds.push_back({"snapshot", "values", writeSnapshot(values.last)});
  const History sources = historyOfSources();
  seeds.push_back({"command", "sources", sources.commands});
  seeds.push_back({"snapshot", "sources", writeSnapshot(sources.last)});
  return seeds;
}

}  // namespace clusterkit::fuzz
