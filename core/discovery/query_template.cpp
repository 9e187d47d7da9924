#include "discovery/query_template.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "pattern/pattern.hpp"

namespace clusterkit::discovery {
namespace {

std::vector<std::string> matchesOf(const std::string& regexp, std::string_view name) {
  if (regexp.empty()) return {};
  try {
    return Pattern(regexp, Pattern::Case::Any).partsIn(name);  // resolvers change the case of names
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument(std::string("Bad Regexp: ") + error.what());
  }
}

// Returns the N of "match(N)", or nothing for any other placeholder.
std::optional<std::size_t> parseGroupNumber(std::string_view placeholder) {
  constexpr std::string_view kBefore = "match(";
  if (!placeholder.starts_with(kBefore) || !placeholder.ends_with(')')) return std::nullopt;
  const std::string_view digits =
      trimmed(placeholder.substr(kBefore.size(), placeholder.size() - kBefore.size() - 1));
  std::size_t group = 0;
  const auto [end, fault] = std::from_chars(digits.data(), digits.data() + digits.size(), group);
  return fault == std::errc() && end == digits.data() + digits.size() ? std::optional(group) : std::nullopt;
}

class Placeholders {
 public:
  Placeholders(const PreparedQuery& query, std::string_view name)
      : name_(name), prefix_(query.name), matches_(matchesOf(query.regexp, name)) {}

  void fill(std::string& text) const {
    std::string filled;
    std::string_view rest = text;
    for (std::size_t at = rest.find("${"); at != std::string_view::npos; at = rest.find("${")) {
      if (at > 0 && rest[at - 1] == '$') {  // "$${" stands for "${"
        filled.append(rest.substr(0, at)).append(1, '{');
        rest.remove_prefix(at + 2);
        continue;
      }
      const std::size_t end = rest.find('}', at);
      if (end == std::string_view::npos)
        throw std::invalid_argument("a placeholder in " + inQuotes(text) + " has no '}'");
      filled.append(rest.substr(0, at)).append(valueOf(trimmed(rest.substr(at + 2, end - at - 2))));
      rest.remove_prefix(end + 1);
    }
    text = filled.append(rest);
  }

 private:
  std::string_view valueOf(std::string_view placeholder) const {
    if (placeholder == "name.full") return name_;
    if (placeholder == "name.prefix") return prefix_;
    if (placeholder == "name.suffix") return name_.substr(std::min(prefix_.size(), name_.size()));
    if (placeholder == "agent.segment") return {};  // a cluster has only the default segment
    if (const auto group = parseGroupNumber(placeholder))
      return *group < matches_.size() ? std::string_view(matches_[*group]) : std::string_view();
    throw std::invalid_argument("unknown placeholder " + inQuotes(placeholder) +
                                "; allowed: name.full, name.prefix, name.suffix, match(N), agent.segment");
  }

  const std::string_view name_;
  const std::string prefix_;
  const std::vector<std::string> matches_;
};

}  // namespace

PreparedQuery fillTemplate(PreparedQuery query, std::string_view name) {
  const Placeholders placeholders(query, name);
  placeholders.fill(query.service);
  placeholders.fill(query.near);
  for (auto* texts : {&query.tags, &query.ignoredChecks, &query.datacenters})
    for (std::string& text : *texts) placeholders.fill(text);
  for (auto* meta : {&query.nodeMeta, &query.serviceMeta})
    for (auto& entry : *meta) placeholders.fill(entry.second);
  if (query.removeEmptyTags) std::erase(query.tags, std::string());
  return query;
}

}  // namespace clusterkit::discovery
