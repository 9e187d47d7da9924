// The command line of the kit. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "cli/kit/harness/rule.hpp"

namespace clusterkit::kit {

struct Request {
  // These are the plugin file, the ID from --component, and the path from --junit. Each is empty if it was
  // not given.
  std::string file, component, junit;
  bool json = false, list = false;
  std::set<const Rule*> only, left;  // The rules of --rule (empty means all), and those of --skip.
  Conditions conditions;
};

// Parses the program's arguments. Throws std::invalid_argument with a message of one line.
Request parseRequest(const std::vector<std::string>& words);

}  // namespace clusterkit::kit
