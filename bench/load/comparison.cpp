#include "load/comparison.hpp"

#include <cstdio>

#include "load/figures.hpp"
#include "load/machine.hpp"

namespace clusterkit::bench {
namespace {

struct Sample {
  Measured measured{};
  double cpuMicros = 0;  // This is the CPU time of all nodes per request.
  double syncs = 0;      // This is the disk's raw rate of syncs per second, before the round.
};
using Samples = std::vector<Sample>;  // one for each round

Sample sample(const Contender& contender, const Load& load, double syncs) {
  const double before = cpuSeconds(contender.pids);
  const Measured measured = contender.drive(load);
  const double seconds = std::chrono::duration<double>(load.warmUp + load.measured).count();
  return {measured, (cpuSeconds(contender.pids) - before) * 1e6 / (measured.perSecond * seconds), syncs};
}

void printFigures(const std::string& name, const Samples& samples) {
  const auto line = [&](const char* what, int decimals, double (*figure)(const Sample&)) {
    std::vector<double> values;
    for (const Sample& one : samples) values.push_back(figure(one));
    printSpread(name + ", " + what, values, decimals);
  };
  line("a second", 0, [](const Sample& one) { return one.measured.perSecond; });
  line("median ms", 2, [](const Sample& one) { return one.measured.medianMs; });
  line("99 % ms", 2, [](const Sample& one) { return one.measured.p99Ms; });
  line("us of the cores each", 0, [](const Sample& one) { return one.cpuMicros; });
  if (samples.front().syncs == 0) return;
  line("commits per bare sync", 2, [](const Sample& one) { return one.measured.perSecond / one.syncs; });
}

void printRatio(const std::string& what, const Samples& ours, const Samples& theirs,
                double Measured::*figure) {
  std::vector<double> ratios;
  for (std::size_t round = 0; round < ours.size(); ++round)
    ratios.push_back(ours[round].measured.*figure / (theirs[round].measured.*figure));
  printSpread(what, ratios, 2);
}

}  // namespace

void warmUp(const Contender& contender, Load load) {
  constexpr int kRoundSeconds = 4, kMaxRounds = 30, kSteadyRounds = 3;
  constexpr double kGain = 1.03;
  load.warmUp = {};
  load.measured = std::chrono::seconds(kRoundSeconds);
  double best = 0;
  int rounds = 0, steady = 0;
  for (; rounds < kMaxRounds && steady < kSteadyRounds; ++rounds) {
    const double rate = contender.drive(load).perSecond;
    steady = rate > best * kGain ? 0 : steady + 1;
    best = std::max(best, rate);
  }
  std::printf("%s is %s after a warm-up of %d s, at up to %.0f a second\n", contender.name.c_str(),
              steady == kSteadyRounds ? "steady" : "NOT steady", rounds * kRoundSeconds, best);
}

void compare(const std::vector<Contender>& contenders, const Load& load, std::size_t rounds,
             const std::filesystem::path& directory) {
  std::vector<Samples> samples(contenders.size());
  for (std::size_t round = 0; round < rounds; ++round) {
    const double syncs = load.work == Work::put ? syncsPerSecond(directory) : 0;
    for (std::size_t turn = 0; turn < contenders.size(); ++turn) {
      const std::size_t i = round % 2 == 0 ? turn : contenders.size() - 1 - turn;
      if (contenders[i].works.contains(load.work)) samples[i].push_back(sample(contenders[i], load, syncs));
    }
  }
  printFigures(contenders.front().name, samples.front());
  for (std::size_t i = 1; i < contenders.size(); ++i) {
    if (samples[i].empty()) continue;
    const std::string& name = contenders[i].name;
    printFigures(name, samples[i]);
    printRatio("throughput, ratio to " + name, samples.front(), samples[i], &Measured::perSecond);
    printRatio("99 %, ratio to " + name, samples.front(), samples[i], &Measured::p99Ms);
  }
}

void compareMemory(const std::vector<Contender>& contenders) {
  const Contender& ours = contenders.front();
  std::printf("largest resident set of a node after the puts, MiB\n  %-34s %.1f\n", ours.name.c_str(),
              peakMiB(ours.pids));
  for (const Contender& other : contenders)
    if (other.pids != ours.pids)
      std::printf("  %-34s %.1f, ratio %.2f\n", other.name.c_str(), peakMiB(other.pids),
                  peakMiB(ours.pids) / peakMiB(other.pids));
}

}  // namespace clusterkit::bench
