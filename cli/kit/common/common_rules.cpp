#include "cli/kit/common/common_rules.hpp"

#include <array>
#include <stdexcept>

#include "cli/kit/consensus/consensus_rules.hpp"
#include "cli/kit/sink/sink_rules.hpp"
#include "cli/kit/store/store_rules.hpp"
#include "cli/kit/transport/transport_rules.hpp"
#include "host/loader/plugin_kinds.hpp"

namespace clusterkit::kit {
namespace {

constexpr Rule kCommonRules[] = {
    {101, "entry", "The file loads, its entry and options are sound, and its ELF notes say the same.",
     common_rules::entry, Needs::File},
    {102, "one-symbol", "The file exports clusterkit_plugin_v1 and nothing else.", common_rules::oneSymbol,
     Needs::File},
    {103, "no-unique-symbols", "The file has no GNU-unique symbol.", common_rules::noUniqueSymbols,
     Needs::File},
    {104, "deterministic-imports",
     "A DETERMINISTIC component imports no clock, sleep, thread or random source.",
     common_rules::deterministicImports, Needs::File},
    {105, "tables", "iface gives the same complete table each time, and null for an unknown id.",
     common_rules::tables, Needs::Instance},
    {106, "create-calls", "create uses only log, now and random of the host.", common_rules::createCalls,
     Needs::Instance},
    {107, "create-destroy", "1000 rounds of create and destroy leave no thread, descriptor, child or memory.",
     common_rules::createAndDestroy, Needs::Instance},
    {108, "options", "With each option in turn at its limits or wrong, create succeeds or says why not.",
     common_rules::options, Needs::Instance},
    {109, "threads", "In ordinary use, host functions that are tagged [loop] are called on the loop only.",
     common_rules::threads},
    {110, "tokens",
     "With a stop in the middle of work, no token is completed twice, and each buffer is dropped once.",
     common_rules::tokens},
    {111, "quiet-end", "No upcall comes after stop, and no call of the host after destroy.",
     common_rules::quietEnd},
    {112, "leaks", "15 rounds of start, work and stop leave no thread, descriptor, child or memory.",
     common_rules::leaks},
    {113, "two-instances", "Two instances work side by side, unless the component is a SINGLETON.",
     common_rules::twoInstances},
    {114, "two-copies", "Two copies of the file work side by side in one process.", common_rules::twoCopies},
};

std::array<const Kind*, 4> kinds() { return {&storeKind(), &transportKind(), &sinkKind(), &consensusKind()}; }

}  // namespace

std::span<const Rule> commonRules() { return kCommonRules; }

std::vector<const Rule*> allRules() {
  std::vector<const Rule*> all;
  for (const Rule& rule : kCommonRules) all.push_back(&rule);
  for (const Kind* kind : kinds())
    for (const Rule& rule : kind->rules) all.push_back(&rule);
  return all;
}

const Kind& kindOf(const ComponentNote& note) {
  for (const Kind* kind : kinds())
    if (kind->role == roleOf(note.kind)) return *kind;
  throw std::logic_error("no rules for the kind " + note.kind);
}

}  // namespace clusterkit::kit
