// The results of a run as text, JSON and JUnit XML. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "cli/kit/rule_process.hpp"

namespace clusterkit::kit {

struct Report {
  struct Component {
    ComponentNote note;  // empty for a file that is no plugin
    std::vector<Result> results = {};
  };

  std::string file;
  std::uint64_t seed = 0;
  std::vector<Component> components = {};

  std::size_t count(Outcome outcome) const;
};

// The text comes in parts, so that each result is shown when it is there.
std::string headingText(const Report& report, const ComponentNote& note);
std::string resultText(const Report& report, const Result& result);
std::string summaryText(const Report& report);

std::string reportJson(const Report& report);
std::string reportJunit(const Report& report);

std::string rulesText();
std::string rulesJson();

}  // namespace clusterkit::kit
