#include "cli/kit/request.hpp"

#include <chrono>
#include <map>
#include <stdexcept>

#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/kit/common/common_rules.hpp"

namespace clusterkit::kit {
namespace {

[[noreturn]] void refuseValue(const std::string& flag, const std::string& value, const std::string& allowed) {
  throw std::invalid_argument(flag + " " + inQuotes(value) + "; allowed: " + allowed);
}

const Rule* ruleOf(const std::string& flag, const std::string& wanted) {
  std::vector<std::string> names;
  for (const Rule* rule : allRules()) {
    if (wanted == rule->name || wanted == std::to_string(rule->number)) return rule;
    names.emplace_back(rule->name);
  }
  const std::string nearest = nearestName(wanted, names);
  refuseValue(flag, wanted,
              "the number or name of a rule, as --list has them" +
                  (nearest.empty() ? "" : "; did you mean " + inQuotes(nearest) + "?"));
}

// The value may be a secret, so no message has it.
Setting settingOf(const std::string& flag, const std::string& text) {
  const std::size_t equals = text.find('=');
  if (equals == std::string::npos || equals == 0)
    throw std::invalid_argument(flag + " has no key; allowed: KEY=VALUE");
  Setting setting{text.substr(0, equals), text.substr(equals + 1)};
  const std::size_t colon = setting.key.find(':');
  if (colon == std::string::npos || flag != "--set") return setting;
  const auto node = parseInteger(setting.key.substr(0, colon));
  if (!node || *node < 1 || *node > kMaxTrialNodes)
    refuseValue(flag, setting.key,
                "KEY=VALUE, or NODE:KEY=VALUE with a node from 1 to " + std::to_string(kMaxTrialNodes));
  return {setting.key.substr(colon + 1), setting.value, static_cast<int>(*node)};
}

void take(Request& request, const std::string& flag, const std::string& value) {
  Conditions& conditions = request.conditions;
  if (flag == "--set") conditions.settings.push_back(settingOf(flag, value));
  if (flag == "--wrong-key") conditions.wrongKey.push_back(settingOf(flag, value));
  if (flag == "--rule") request.only.insert(ruleOf(flag, value));
  if (flag == "--skip") request.left.insert(ruleOf(flag, value));
  if (flag == "--component") request.component = value;
  if (flag == "--junit") request.junit = value;
  if (flag == "--seed") {
    const auto seed = parseInteger(value);
    if (!seed || *seed < 0) refuseValue(flag, value, "a whole number, 0 or more");
    conditions.seed = static_cast<std::uint64_t>(*seed);
  }
  if (flag == "--timeout") {
    const auto limit = parseDuration(value);
    if (!limit || *limit < std::chrono::seconds(1) || *limit > std::chrono::hours(24))
      refuseValue(flag, value, "a duration with unit, 1s to 1d");
    conditions.timeLimit = *limit;
  }
}

}  // namespace

Request parseRequest(const std::vector<std::string>& words) {
  static const std::set<std::string> repeated{"--set", "--wrong-key", "--rule", "--skip"};
  static const std::set<std::string> single{"--component", "--junit", "--seed", "--timeout"};
  Request request;
  const std::map<std::string, bool*> switches{
      {"--json", &request.json}, {"--list", &request.list}, {"--lenient", &request.conditions.lenient}};
  std::set<std::string> seen;
  for (auto word = words.begin(); word != words.end(); ++word) {
    const std::string& flag = *word;
    if (switches.contains(flag)) {
      *switches.at(flag) = true;
    } else if (repeated.contains(flag) || single.contains(flag)) {
      if (++word == words.end() || word->empty()) throw std::invalid_argument(flag + " has no value");
      if (single.contains(flag) && !seen.insert(flag).second)
        throw std::invalid_argument(flag + " is given twice");
      take(request, flag, *word);
    } else if (flag.starts_with("--")) {
      throw std::invalid_argument(inQuotes(flag) + " is not an option of check-plugin");
    } else if (request.file.empty()) {
      request.file = flag;
    } else {
      throw std::invalid_argument(inQuotes(flag) + " is one file too many");
    }
  }
  if (request.list && words.size() > (request.json ? 2u : 1u))
    throw std::invalid_argument("--list takes no file, and no option but --json");
  if (!request.list && request.file.empty())
    throw std::invalid_argument("FILE is missing: the plugin to check");
  return request;
}

}  // namespace clusterkit::kit
