#include "log/recovery.hpp"

#include "log/wire/codec.hpp"
#include "log/wire/stored.hpp"

namespace clusterkit::etcd::recovery {

ck_status commandOf(const ck_log_entry& entry, ck_span& command) {
  if (typeOf(entry) != EntryType::Command) return CK_NOT_FOUND;
  command = entry.data;
  return CK_OK;
}

std::uint64_t memberCount(const ck_store_image& image, const ck_log_entry* log, std::uint64_t length) {
  std::uint64_t count = checkpointOf(image.snapshot).members.all.size();
  for (const ck_log_entry* entry = log; entry != log + length; ++entry)
    if (entry->index > image.snapshot.index && typeOf(*entry) == EntryType::Members)
      count = parseMembers(*entry).all.size();
  return count;
}

// The new generation has keys of its own, so it starts a new hash chain.
std::string soleConfig(std::uint64_t index, const ck_peer& member) {
  return encode(Checkpoint{{index, 0, 0, 0}, soleMember(memberOf(member), index)});
}

}  // namespace clusterkit::etcd::recovery
