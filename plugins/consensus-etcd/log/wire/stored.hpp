// Converts between the log's records and the types of the plugin ABI, which a node's store keeps. All
// functions are pure.
#pragma once

#include <clusterkit/consensus.h>

#include <cstdint>
#include <optional>
#include <string>

#include "log/wire/records.hpp"

namespace clusterkit::etcd {

// These three functions throw Error(CK_CORRUPT) for data that this version of the plugin does not write.
EntryType typeOf(const ck_log_entry& record);
Members parseMembers(const ck_log_entry& record);   // The entry must have the type Members.
Checkpoint checkpointOf(const ck_snap_meta& meta);  // Returns an empty checkpoint for index 0.

// Describes a snapshot to the store. `config` is the encoded checkpoint, and must outlive the result.
ck_snap_meta metaOf(const Checkpoint& checkpoint, const std::string& config);

Member memberOf(const ck_peer& peer);
Members soleMember(Member member, std::uint64_t index);

struct MemberChange {
  std::uint32_t kind = CK_CHANGE_ADD_LEARNER;
  Member member;
};
// Returns the member list after `change`, which is the entry at `index`. Returns nothing if the change does
// not fit: for example, it adds a present or removed member, names an unknown one, or removes the last one.
std::optional<Members> changed(Members members, const MemberChange& change, std::uint64_t index);

}  // namespace clusterkit::etcd
