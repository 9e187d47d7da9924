#include "consul/wire/ignored_fields.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "consul/wire/errors.hpp"

namespace clusterkit::consul {
namespace {

constexpr std::size_t kMaxIgnoredNames = 16, kIgnoredNameBytes = 64, kMaxLogged = 1000;

}  // namespace

void IgnoredFields::add(std::string_view name) {
  std::string shown = oneLine(name.substr(0, kIgnoredNameBytes));
  if (names_.size() < kMaxIgnoredNames && std::ranges::find(names_, shown) == names_.end())
    names_.push_back(std::move(shown));
}

void IgnoredFields::refuse(const std::string& field, const std::string& refusal) {
  if (upgraded_) http::refuseRequest(refusal);
  add(field);
}

void IgnoredFields::refuseOthers(const RequestFields& fields, std::string_view known) {
  if (upgraded_) fields.refuseMeaningful(known);
  for (const std::string& other : fields.othersThan(known)) add(other);
}

bool IgnoredFields::takes(const RequestFields& fields, std::string_view name) {
  if (!fields.isSet(name)) return false;
  if (!upgraded_) add(name);
  return upgraded_;
}

void IgnoredFields::requireUpgrade(const std::string& what) const {
  if (!upgraded_)
    fail(what + " needs feature level 2: upgrade all nodes, then run 'clusterkit upgrade finish'");
}

void IgnoredFieldsLog::logOnce(const std::string& registration, const IgnoredFields& ignored) {
  if (ignored.names().empty() || !write_) return;
  const std::string fields = joined(ignored.names());
  const std::lock_guard guard(mutex_);
  if (logged_.size() >= kMaxLogged) logged_.clear();
  if (logged_.emplace(registration, fields).second) write_(registration, fields);
}

}  // namespace clusterkit::consul
