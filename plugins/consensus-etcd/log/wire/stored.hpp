// The log's records as the ABI and a node's store have them. Pure.
#pragma once

#include <clusterkit/consensus.h>

#include <cstdint>
#include <optional>
#include <string>

#include "log/wire/records.hpp"

namespace clusterkit::etcd {

// These three throw Error(CK_CORRUPT) for what no version of this plugin writes.
EntryType typeOf(const ck_log_entry& record);
Members parseMembers(const ck_log_entry& record);   // of the type Members
Checkpoint checkpointOf(const ck_snap_meta& meta);  // empty for index 0

// `config` is the encoded checkpoint, and must outlive the result.
ck_snap_meta metaOf(const Checkpoint& checkpoint, const std::string& config);

Member memberOf(const ck_peer& peer);
Members soleMember(Member member, std::uint64_t index);

struct MemberChange {
  std::uint32_t kind = CK_CHANGE_ADD_LEARNER;
  Member member;
};
// Nothing when the change does not fit the present members.
std::optional<Members> changed(Members members, const MemberChange& change, std::uint64_t index);

}  // namespace clusterkit::etcd
