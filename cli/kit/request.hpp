// The command line of the kit. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "cli/kit/harness/rule.hpp"

namespace clusterkit::kit {

struct Request {
  std::string file, component, junit;
  bool json = false, list = false;
  std::set<const Rule*> only, left;  // --rule, --skip
  Conditions conditions;
};

// Throws std::invalid_argument with one line.
Request parseRequest(const std::vector<std::string>& words);

}  // namespace clusterkit::kit
