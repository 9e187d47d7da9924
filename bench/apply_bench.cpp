// What every node pays to apply a write once it is committed: commands of 256 bytes under a thousand keys, in
// batches as the log hands them over, each batch published as a state of its own.
#include <benchmark/benchmark.h>

#include <algorithm>
#include <string>
#include <vector>

#include "cluster/apply/apply.hpp"
#include "cluster/codec/command_codec.hpp"

namespace {

using namespace clusterkit;

constexpr std::uint64_t keys = 1000;
constexpr std::size_t valueBytes = 256;

ClusterState newCluster() {
  CreateCluster create;
  create.facts.id = ClusterId(7);
  create.facts.name = "bench";
  create.facts.seed = HashSeed{11};
  create.firstNode.id = "node-1";
  create.firstNode.member = MemberId(1);
  return apply(ClusterState(), LogIndex(1), Epoch(1), {{}, {}, {}, create}).state;
}

std::vector<std::string> writes() {
  std::vector<std::string> out;
  for (std::size_t i = 0; i < keys; ++i) {
    // Neighbours in time are not neighbours in the map.
    const std::string key = "bench/" + std::to_string(i * 7919 % keys);
    out.push_back(
        encodeCommand({{MemberId(1), 1, i}, {}, {}, SetValue{key, std::string(valueBytes, 'v'), {}}}));
  }
  return out;
}

void applyWrites(benchmark::State& state) {
  const std::vector<std::string> commands = writes();
  StateBuilder builder(newCluster());
  ClusterState published = builder.state();
  std::uint64_t index = 1;
  for (auto step : state) {
    for (std::int64_t i = 0; i < state.range(0); ++i) {
      ++index;
      const auto command = decodeCommand(commands[index % keys]);
      builder.apply(LogIndex(index), Epoch(1), std::get<Command>(command));
    }
    benchmark::DoNotOptimize(builder.takeEvents());
    published = builder.state();
  }
  if (published.values.size() != std::min(index - 1, keys))
    state.SkipWithError("not every write was applied");
  state.SetItemsProcessed(static_cast<std::int64_t>(index - 1));
}

}  // namespace

BENCHMARK(applyWrites)->Arg(1)->Arg(40);

BENCHMARK_MAIN();
