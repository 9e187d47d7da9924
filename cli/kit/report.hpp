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
    ComponentNote note;  // The note is empty if the file is not a plugin.
    std::vector<Result> results = {};
  };

  std::string file;
  std::uint64_t seed = 0;
  std::vector<Component> components = {};

  std::size_t count(Outcome outcome) const;
};

// These three return the parts of the text report, so that each result can be shown as soon as it is known.
std::string headingText(const Report& report, const ComponentNote& note);
std::string resultText(const Report& report, const Result& result);
std::string summaryText(const Report& report);

std::string reportJson(const Report& report);
std::string reportJunit(const Report& report);

// These two list all rules, for --list.
std::string rulesText();
std::string rulesJson();

}  // namespace clusterkit::kit
