// The rules that apply to every plugin, and the table of plugin kinds.
#pragma once

#include <span>
#include <vector>

#include "cli/kit/harness/rule.hpp"

namespace clusterkit::kit {

// Returns the shared rules. The first one is `entry`, which loads the file.
std::span<const Rule> commonRules();
std::vector<const Rule*> allRules();
// Throws std::logic_error for a kind that the host does not know.
const Kind& kindOf(const ComponentNote& note);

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
