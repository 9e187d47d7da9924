#include "api/access/unknown_hosts.hpp"

#include "base/text.hpp"
#include "net/address.hpp"

namespace clusterkit::http {
namespace {

constexpr std::size_t kMaxNames = 16, kMaxNameBytes = 253;

}  // namespace

void UnknownHosts::note(std::string_view name) {
  const std::scoped_lock lock(mutex_);
  if (names_.size() >= kMaxNames || names_.contains(name)) return;
  if (name.size() <= kMaxNameBytes && parseAddress(std::string(name) + ":80")) names_.insert(lowered(name));
}

std::vector<std::string> UnknownHosts::all() const {
  const std::scoped_lock lock(mutex_);
  return {names_.begin(), names_.end()};
}

}  // namespace clusterkit::http
