#include "api/common/required_access.hpp"

#include "http/common/query.hpp"

namespace clusterkit::http {

RequiredAccess RequiredAccess::byHandler(AccessRight right, const char* text) {
  RequiredAccess need(Kind::Handler);
  need.rule_.right = right;
  need.text_ = text;
  return need;
}

RequiredAccess RequiredAccess::orAnotherNode() const {
  RequiredAccess need = *this;
  need.nodes_ = true;
  return need;
}

RequiredAccess RequiredAccess::withoutRateLimit() const {
  RequiredAccess need = *this;
  need.limited_ = false;
  return need;
}

std::optional<AccessRule> RequiredAccess::ruleFor(const Request& head,
                                                  const std::vector<std::string>& path) const {
  if (!hasRule() || kind_ == Kind::Handler) return std::nullopt;
  AccessRule rule = rule_;
  if (kind_ == Kind::Key) rule.prefix = path.back();
  if (kind_ == Kind::Prefix || kind_ == Kind::KeyOrPrefix)
    rule.prefix = parameterIn(head.query, "prefix").value_or("");
  if (kind_ == Kind::KeyOrPrefix) rule.prefix = parameterIn(head.query, "key").value_or(rule.prefix);
  if (kind_ == Kind::Name) rule.prefix = path.front();
  if (auto group = kind_ == Kind::Owners ? parameterIn(head.query, "group") : std::nullopt)
    rule = {AccessArea::Groups, rule.right, *std::move(group)};
  return rule;
}

std::string RequiredAccess::text() const {
  AccessRule rule = rule_;
  switch (kind_) {
    case Kind::Nothing: return "nothing";
    case Kind::Token: return "a token";
    case Kind::Node: return "another node";
    case Kind::Key: rule.prefix = "{key}"; break;
    case Kind::Prefix: rule.prefix = "{prefix}"; break;
    case Kind::KeyOrPrefix: rule.prefix = "{key or prefix}"; break;
    case Kind::Handler: return text_;
    case Kind::Name: rule.prefix = rule.area == AccessArea::Groups ? "{group}" : "{name}"; break;
    case Kind::Owners: return textOf(rule) + "; with group: groups:{group}=read";
    case Kind::Area: break;
  }
  return textOf(rule) + (nodes_ ? " or another node" : "");
}

}  // namespace clusterkit::http
