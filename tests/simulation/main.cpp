// The simulation from a command line: clusterkit_sim --seeds N --seed S [--consensus raft|etcd|swap] [--gray]
// [--applications] [--growth] [--migrations] [--moves] [--until-broken] [--trace]
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <iostream>
#include <string_view>

#include "simulation/applications/application_run.hpp"
#include "simulation/gray/gray_run.hpp"
#include "simulation/growth/growth_run.hpp"
#include "simulation/migration/migration_run.hpp"
#include "simulation/moves/move_run.hpp"
#include "simulation/simulation.hpp"

namespace {

using namespace clusterkit::sim;

struct Arguments {
  std::uint64_t first = 1, count = 1;
  Trace::Echo echo = Trace::Echo::Silent;
  Backend backend = Backend::Raft;
  bool untilBroken = false;
  bool onlyGray = false, onlyApplications = false, onlyGrowth = false, onlyMoves = false;
  bool onlyMigrations = false;
};

[[noreturn]] void usage(std::string_view wrong) {
  std::cerr << "clusterkit_sim: '" << wrong
            << "': expected --seed S, --seeds N, --consensus raft|etcd|swap, --gray, --applications, "
               "--growth, --migrations, --moves, --until-broken and --trace\n";
  std::exit(2);
}

Backend backendOf(std::string_view name) {
  if (name == "swap") return Backend::Swap;
  if (name != "raft" && name != "etcd") usage(name);
  return name == "etcd" ? Backend::Etcd : Backend::Raft;
}

Arguments parse(int argc, char** argv) {
  Arguments arguments;
  for (int i = 1; i < argc; ++i) {
    const std::string_view name = argv[i];
    if (name == "--until-broken")
      arguments.untilBroken = true;
    else if (name == "--gray")
      arguments.onlyGray = true;
    else if (name == "--applications")
      arguments.onlyApplications = true;
    else if (name == "--growth")
      arguments.onlyGrowth = true;
    else if (name == "--migrations")
      arguments.onlyMigrations = true;
    else if (name == "--moves")
      arguments.onlyMoves = true;
    else if (name == "--trace")
      arguments.echo = Trace::Echo::Everything;
    else if (name == "--consensus" && i + 1 < argc)
      arguments.backend = backendOf(argv[++i]);
    else if ((name == "--seed" || name == "--seeds") && i + 1 < argc)
      (name == "--seed" ? arguments.first : arguments.count) = std::strtoull(argv[++i], nullptr, 10);
    else
      usage(name);
  }
  return arguments;
}

double cpuSeconds() { return static_cast<double>(std::clock()) / CLOCKS_PER_SEC; }

void report(const SeedResult& r) {
  std::printf("seed %llu BROKEN %.*s: %s\n", static_cast<unsigned long long>(r.seed),
              static_cast<int>(r.violation->invariant.size()), r.violation->invariant.data(),
              r.violation->detail.c_str());
}

// One "name number" a line, for people and for scripts/sim, which adds up those of several programs.
void print(std::string_view name, double number) {
  std::printf("%-24.*s %.12g\n", static_cast<int>(name.size()), name.data(), number);
}

void summarize(const SeedResult& sum, std::uint64_t seeds, std::uint64_t broken, double spent) {
  print("seeds", static_cast<double>(seeds));
  print("broken", static_cast<double>(broken));
  print("events", static_cast<double>(sum.events));
  print("cpu_seconds", spent);
  print("simulated_seconds", std::chrono::duration<double>(sum.simulated).count());
  print("answered", static_cast<double>(sum.answered));
  print("committed", static_cast<double>(sum.committed));
  print("terms", static_cast<double>(sum.terms));
  print("changes", static_cast<double>(sum.changes));
  print("swaps", static_cast<double>(sum.swaps));
  print("upgrades", static_cast<double>(sum.upgrades));
  print("migrations", static_cast<double>(sum.migrations));
  print("transfers", static_cast<double>(sum.transfers));
  print("requests", static_cast<double>(sum.requests));
  print("locks", static_cast<double>(sum.locks));
  print("transactions", static_cast<double>(sum.transactions));
  print("grants", static_cast<double>(sum.grants));
  print("fenced_writes", static_cast<double>(sum.fenced));
  print("confirmed_writes", static_cast<double>(sum.confirmed));
  print("sink_deliveries", static_cast<double>(sum.deliveries));
  print("sink_orders", static_cast<double>(sum.orders));
  print("histories", static_cast<double>(sum.histories));
  print("too_hard_histories", static_cast<double>(sum.tooHard));
  const auto types = clusterkit::eventTypes();
  for (std::size_t type = 0; type < types.size(); ++type)
    if (sum.told[type] != 0) print("event " + std::string(types[type]), static_cast<double>(sum.told[type]));
  for (std::size_t fault = 0; fault < kFaults; ++fault)
    print("fault " + std::string(name(static_cast<Fault>(fault))), static_cast<double>(sum.injected[fault]));
  for (std::size_t fault = 0; fault < kGrayFaults; ++fault)
    print("fault " + std::string(name(static_cast<GrayFault>(fault))), static_cast<double>(sum.gray[fault]));
  for (std::size_t fault = 0; fault < kMoveFaults; ++fault)
    print("fault " + std::string(name(static_cast<MoveFault>(fault))),
          static_cast<double>(sum.moveFaults[fault]));
  static constexpr std::string_view parts[] = {"flip entry", "flip snapshot", "flip hard-state",
                                               "flip mark",  "flip wal",      "flip log"};
  for (std::size_t part = 0; part < std::size(parts); ++part)
    print(parts[part], static_cast<double>(sum.flipped[part]));
}

void summarizeEngine(const SeedResult& sum) {
  for (std::size_t fault = 0; fault < kEngineFaults; ++fault)
    print("fault " + std::string(name(static_cast<EngineFault>(fault))),
          static_cast<double>(sum.injectedInEngine[fault]));
  print("rewinds", static_cast<double>(sum.rewinds));
  print("stopped_by_rewinds", static_cast<double>(sum.stoppedByRewinds));
}

}  // namespace

int main(int argc, char** argv) {
  const Arguments arguments = parse(argc, argv);
  const double begun = cpuSeconds();
  SeedResult sum;
  std::uint64_t seeds = 0, broken = 0;
  const auto run = arguments.onlyGray           ? simulateGray
                   : arguments.onlyApplications ? simulateApplications
                   : arguments.onlyGrowth       ? simulateGrowth
                   : arguments.onlyMigrations   ? simulateMigration
                   : arguments.onlyMoves        ? simulateMoves
                                                : decltype(&simulateGray){simulate};
  for (std::uint64_t seed = arguments.first; seed < arguments.first + arguments.count; ++seed) {
    if (arguments.onlyGray && !hasGrayRun(seed)) continue;
    ++seeds;
    const SeedResult r = run(seed, std::cout, arguments.echo, arguments.backend);
    if (r.violation) {
      ++broken;
      report(r);
      std::fflush(stdout);
      if (arguments.untilBroken) return 1;
    }
    if (arguments.count == 1)
      std::printf("trace hash %016llx\n", static_cast<unsigned long long>(r.traceHash));
    sum.add(r);
  }
  summarize(sum, seeds, broken, cpuSeconds() - begun);
  if (arguments.backend == Backend::Etcd) summarizeEngine(sum);
  return broken == 0 ? 0 : 1;
}
