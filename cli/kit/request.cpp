#include "cli/kit/request.hpp"

#include <chrono>
#include <stdexcept>

#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/arguments/arguments.hpp"
#include "cli/kit/common/common_rules.hpp"

namespace clusterkit::kit {
namespace {

constexpr std::string_view kRequestSyntax =
    "[FILE]... [--set KEY=VALUE]... [--wrong-key KEY=VALUE]... [--rule RULE]... [--skip RULE]... [--seed N] "
    "[--component ID] [--timeout TIME] [--junit FILE] [--list] [--json]";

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

// The value may be a secret, so no message contains it.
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
  if (value.empty()) throw std::invalid_argument(flag + " has no value");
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

void takeFile(Request& request, const std::string& word) {
  if (word.starts_with("--"))
    throw std::invalid_argument(inQuotes(word) + " is not an option of check-plugin");
  if (!request.file.empty()) throw std::invalid_argument(inQuotes(word) + " is one file too many");
  request.file = word;
}

}  // namespace

Request parseRequest(const std::vector<std::string>& words) try {
  const cli::Arguments arguments("", kRequestSyntax, cli::Words::Any, words);
  Request request;
  request.json = arguments.has("--json");
  request.list = arguments.has("--list");
  for (const std::string& word : arguments.words()) takeFile(request, word);
  for (const char* flag : {"--set", "--wrong-key", "--rule", "--skip"})
    for (const std::string& value : arguments.values(flag)) take(request, flag, value);
  for (const char* flag : {"--component", "--junit", "--seed", "--timeout"})
    if (const auto value = arguments.value(flag)) take(request, flag, *value);
  if (request.list && words.size() > (request.json ? 2u : 1u))
    throw std::invalid_argument("--list takes no file, and no option but --json");
  if (!request.list && request.file.empty())
    throw std::invalid_argument("FILE is missing: the plugin to check");
  return request;
} catch (const cli::UsageError& error) {
  throw std::invalid_argument(error.what());
}

}  // namespace clusterkit::kit
