#include "api/common/need.hpp"

#include "http/common/query.hpp"

namespace clusterkit::http {

Need Need::orAnotherNode() const {
  Need need = *this;
  need.nodes_ = true;
  return need;
}

Need Need::withoutRateLimit() const {
  Need need = *this;
  need.limited_ = false;
  return need;
}

std::optional<AccessRule> Need::ruleFor(const Request& head, const std::vector<std::string>& path) const {
  if (!hasRule()) return std::nullopt;
  AccessRule rule = rule_;
  if (kind_ == Kind::Key) rule.prefix = path.back();
  if (kind_ == Kind::Prefix) rule.prefix = parameterIn(head.query, "prefix").value_or("");
  return rule;
}

std::string Need::text() const {
  AccessRule rule = rule_;
  switch (kind_) {
    case Kind::Nothing: return "nothing";
    case Kind::Token: return "a token";
    case Kind::Node: return "another node";
    case Kind::Key: rule.prefix = "{key}"; break;
    case Kind::Prefix: rule.prefix = "{prefix}"; break;
    case Kind::Area: break;
  }
  return textOf(rule) + (nodes_ ? " or another node" : "");
}

}  // namespace clusterkit::http
