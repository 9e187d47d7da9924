#include "consul/wire/request_fields.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "base/units.hpp"

namespace clusterkit::consul {
namespace {

std::string foldedName(std::string_view name) {
  std::string folded = lowered(name);
  std::erase(folded, '_');
  return folded;
}

bool meansSomething(const JsonBody& body, const std::string& name) {
  if (const auto inner = body.isObject(name) ? body.object(name) : std::nullopt)
    return std::ranges::any_of(inner->names(),
                               [&inner](const std::string& one) { return meansSomething(*inner, one); });
  const std::string value = body.scalar(name).value_or("");
  if (value.empty()) return false;
  return body.isText(name) ? value != "0s" : value != "false" && value != "0" && value != "[]";
}

bool isTenancy(std::string_view folded) { return folded == "namespace" || folded == "partition"; }

bool isNotServed(std::string_view folded) {
  return isTenancy(folded) || folded == "peername" || folded == "socketpath" || folded == "ports";
}

}  // namespace

RequestFields::RequestFields(JsonBody body) : body_(std::move(body)) {
  for (const std::string& name : body_.names()) {
    const auto [entry, isNew] = spellings_.emplace(foldedName(name), name);
    if (isNew || !meansSomething(body_, name)) continue;
    if (meansSomething(body_, entry->second) && body_.scalar(name) != body_.scalar(entry->second))
      throw JsonError(inQuotes(entry->second) + " and " + inQuotes(name) + " are one field with two values");
    entry->second = name;
  }
}

std::string RequestFields::spelled(std::string_view name) const {
  const auto found = spellings_.find(foldedName(name));
  return found != spellings_.end() ? found->second : std::string(name);
}

bool RequestFields::isSet(std::string_view name) const { return meansSomething(body_, spelled(name)); }

Duration RequestFields::time(std::string_view name) const {
  constexpr std::uint64_t kMaxNanoseconds = Duration::max().count();
  if (!isText(name)) return Duration(std::min(number(name).value_or(0), kMaxNanoseconds));
  const std::string value = text(name);
  const auto parsed = value.empty() ? Duration::zero() : parseGoDuration(value);
  if (!parsed) throw JsonError(std::string(name) + " is no time: " + inQuotes(value));
  return *parsed;
}

std::optional<RequestFields> RequestFields::object(std::string_view name) const {
  auto inner = body_.object(spelled(name));
  return inner ? std::optional(RequestFields(*std::move(inner))) : std::nullopt;
}

std::vector<RequestFields> RequestFields::objects(std::string_view name) const {
  std::vector<RequestFields> all;
  for (JsonBody& inner : body_.objects(spelled(name))) all.emplace_back(std::move(inner));
  return all;
}

std::vector<std::string> RequestFields::othersThan(std::string_view known) const {
  const std::vector<std::string> names = splitTrimmed(lowered(known), ' ');
  std::vector<std::string> others;
  for (const auto& [folded, name] : spellings_) {
    if (!folded.empty() && std::ranges::find(names, folded) != names.end()) continue;
    if (isTenancy(folded) && body_.scalar(name) == "default") continue;
    if (meansSomething(body_, name)) others.push_back(name);
  }
  return others;
}

void RequestFields::allowOnly(std::string_view known) const {
  if (const auto others = othersThan(known); !others.empty()) throw JsonError(unknownField(others.front()));
}

void RequestFields::refuseMeaningful(std::string_view known) const {
  const std::vector<std::string> names = splitTrimmed(lowered(known), ' ');
  for (const std::string& other : othersThan(known)) {
    const std::string folded = foldedName(other);
    const auto isNear = [&folded](const std::string& name) {
      return folded.size() <= name.size() + 1 && editDistance(folded, name) <= 1;
    };
    if (isNotServed(folded) || std::ranges::any_of(names, isNear)) throw JsonError(unknownField(other));
  }
}

std::string unknownField(std::string_view name) {
  return "json: unknown field \"" + oneLine(name.substr(0, 80)) + '"';
}

}  // namespace clusterkit::consul
