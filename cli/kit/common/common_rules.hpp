// The rules of every plugin, and the table of kinds.
#pragma once

#include <span>
#include <vector>

#include "cli/kit/harness/rule.hpp"

namespace clusterkit::kit {

std::span<const Rule> commonRules();  // the first one is `entry`
std::vector<const Rule*> allRules();
const Kind& kindOf(const ComponentNote& note);  // of a kind that the host knows

namespace common_rules {

using Body = void(Trial& trial);
// In file_rules.cpp: what the file exports and imports.
Body entry, oneSymbol, noUniqueSymbols, deterministicImports;
// In instance_rules.cpp: instances that are created and never started.
Body tables, createCalls, createAndDestroy, options;
// In session_rules.cpp: instances in use.
Body threads, tokens, quietEnd, leaks, twoInstances, twoCopies;

}  // namespace common_rules
}  // namespace clusterkit::kit
