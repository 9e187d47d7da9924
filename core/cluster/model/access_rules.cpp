#include "cluster/model/access_rules.hpp"

#include <algorithm>
#include <optional>
#include <stdexcept>

#include "base/text.hpp"

namespace clusterkit {
namespace {

template <class Word>
std::vector<std::string> allWords() {
  std::vector<std::string> words;
  for (std::uint8_t number = 1; !toString(Word{number}).empty(); ++number)
    words.emplace_back(toString(Word{number}));
  return words;
}

template <class Word>
Word parseRuleWord(std::string_view rule, std::string_view text, std::string_view what) {
  const std::vector<std::string> words = allWords<Word>();
  const auto found = std::find(words.begin(), words.end(), text);
  if (found != words.end()) return static_cast<Word>(found - words.begin() + 1);
  const std::string nearest = nearestName(std::string(text), words);
  throw std::invalid_argument(
      "rule " + inQuotes(rule) + ": " + inQuotes(text) + " is no " + std::string(what) +
      (nearest.empty() ? "" : ", did you mean " + inQuotes(nearest) + "?") + "; allowed: " + joined(words));
}

}  // namespace

AccessRule parseRule(std::string_view text) {
  const std::size_t equals = text.rfind('=');
  if (equals == std::string_view::npos)
    throw std::invalid_argument("rule " + inQuotes(text) +
                                " must be AREA=read or AREA=write, such as nodes=read or values:app/=write");
  const std::string_view subject = text.substr(0, equals);
  const std::size_t colon = std::min(subject.find(':'), subject.size());
  AccessRule rule{parseRuleWord<AccessArea>(text, subject.substr(0, colon), "area"),
                  parseRuleWord<AccessRight>(text, text.substr(equals + 1), "right"),
                  std::string(subject.substr(std::min(colon + 1, subject.size())))};
  if (colon == subject.size()) return rule;
  if (!hasPrefixes(rule.area))
    throw std::invalid_argument(
        "rule " + inQuotes(text) +
        ": only values, groups and services have a prefix, such as values:app/=write");
  if (rule.prefix.empty())
    throw std::invalid_argument("rule " + inQuotes(text) + ": the prefix is empty; all " +
                                std::string(toString(rule.area)) + " are " + textOf(rule));
  return rule;
}

std::string textOf(const AccessRule& rule) {
  std::string text(toString(rule.area));
  if (!rule.prefix.empty()) text += ":" + rule.prefix;
  return text + "=" + std::string(toString(rule.right));
}

const std::vector<AccessRule>& everyRule() {
  static const std::vector<AccessRule> all = [] {
    std::vector<AccessRule> rules;
    for (std::uint8_t area = 1; !toString(AccessArea{area}).empty(); ++area)
      rules.push_back({AccessArea{area}, AccessRight::Write});
    return rules;
  }();
  return all;
}

bool permits(const std::vector<AccessRule>& rules, const AccessRule& needed) {
  return std::any_of(rules.begin(), rules.end(), [&](const AccessRule& rule) {
    return rule.area == needed.area && rule.right >= needed.right && needed.prefix.starts_with(rule.prefix);
  });
}

}  // namespace clusterkit
