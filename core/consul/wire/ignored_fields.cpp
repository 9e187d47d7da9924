#include "consul/wire/ignored_fields.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace clusterkit::consul {
namespace {

constexpr std::size_t kMaxIgnoredNames = 16, kIgnoredNameBytes = 64, kMaxLogged = 1000;

}  // namespace

void IgnoredFields::refuseOthers(const RequestFields& fields, std::string_view known) {
  fields.refuseMeaningful(known);
  for (const std::string& other : fields.othersThan(known)) {
    std::string shown = oneLine(other.substr(0, kIgnoredNameBytes));
    if (names_.size() < kMaxIgnoredNames && std::ranges::find(names_, shown) == names_.end())
      names_.push_back(std::move(shown));
  }
}

void IgnoredFieldsLog::logOnce(const std::string& registration, const IgnoredFields& ignored) {
  if (ignored.names().empty() || !write_) return;
  const std::string fields = joined(ignored.names());
  const std::lock_guard guard(mutex_);
  if (logged_.size() >= kMaxLogged) logged_.clear();
  if (logged_.emplace(registration, fields).second) write_(registration, fields);
}

}  // namespace clusterkit::consul
