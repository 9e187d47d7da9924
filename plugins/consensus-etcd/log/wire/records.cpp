#include "log/wire/records.hpp"

#include <algorithm>
#include <clusterkit/checksum.hpp>

namespace clusterkit::etcd {

Position Position::next(std::uint64_t inEpoch, EntryType type, std::string_view data) const {
  constexpr std::uint64_t kAroundAnEntry = 64;
  Crc64 chain(hash);
  chain.add(index + 1);
  chain.add(inEpoch);
  chain.add(static_cast<std::uint64_t>(type) << 32 | data.size());
  chain.add(data);
  return {index + 1, inEpoch, chain.value(), bytes + kAroundAnEntry + data.size()};
}

const Member* Members::find(std::uint64_t id) const {
  const auto found = std::find_if(all.begin(), all.end(), [id](const Member& m) { return m.id == id; });
  return found == all.end() ? nullptr : &*found;
}

bool Members::wasRemoved(std::uint64_t id) const {
  return std::find(removed.begin(), removed.end(), id) != removed.end();
}

}  // namespace clusterkit::etcd
