#include "log/wire/stored.hpp"

#include <algorithm>
#include <clusterkit/plugin.hpp>
#include <utility>

#include "log/wire/codec.hpp"

namespace clusterkit::etcd {
namespace {

constexpr std::size_t kMaxRemembered = 1024;  // The length limit of Members::removed.

Error unreadable(const ck_log_entry& record) {
  return {CK_CORRUPT, "log entry " + std::to_string(record.index) + " of type " +
                          std::to_string(record.type) +
                          " cannot be read by this version of the consensus etcd"};
}

}  // namespace

EntryType typeOf(const ck_log_entry& record) {
  const auto type = static_cast<EntryType>(record.type);
  if (type < EntryType::Command || type > EntryType::Election) throw unreadable(record);
  return type;
}

Members parseMembers(const ck_log_entry& record) {
  std::optional<Members> members = decode<Members>(view(record.data));
  if (!members) throw unreadable(record);
  return *std::move(members);
}

Checkpoint checkpointOf(const ck_snap_meta& meta) {
  if (meta.index == 0) return {};
  std::optional<Checkpoint> checkpoint = decode<Checkpoint>(view(meta.config));
  if (!checkpoint || checkpoint->at.index != meta.index)
    throw Error(CK_CORRUPT, "the snapshot at " + std::to_string(meta.index) +
                                " was not written by this version of the consensus etcd");
  checkpoint->at.epoch = meta.term;  // sole_config is not told the term
  return *std::move(checkpoint);
}

ck_snap_meta metaOf(const Checkpoint& checkpoint, const std::string& config) {
  return {sizeof(ck_snap_meta), 0, checkpoint.at.index, checkpoint.at.epoch, span(config), 0, 0};
}

Member memberOf(const ck_peer& peer) {
  return {peer.member, peer.endpoint != nullptr ? peer.endpoint : "", std::string(view(peer.public_key)),
          false};
}

Members soleMember(Member member, std::uint64_t index) { return {index, {std::move(member)}, {}}; }

std::optional<Members> changed(Members members, const MemberChange& change, std::uint64_t index) {
  const std::uint64_t id = change.member.id;
  const auto found =
      std::find_if(members.all.begin(), members.all.end(), [id](const Member& m) { return m.id == id; });
  const bool adds = change.kind == CK_CHANGE_ADD_LEARNER;
  if (id == 0 || members.wasRemoved(id) || adds != (found == members.all.end())) return std::nullopt;
  members.index = index;
  if (adds) {
    members.all.emplace_back(change.member).learner = true;
  } else if (change.kind == CK_CHANGE_UPDATE_PEER) {
    found->endpoint = change.member.endpoint;
    found->publicKey = change.member.publicKey;
  } else if (change.kind == CK_CHANGE_REMOVE) {
    members.all.erase(found);
    if (members.all.empty()) return std::nullopt;
    if (members.removed.size() >= kMaxRemembered) members.removed.erase(members.removed.begin());
    members.removed.push_back(id);
  } else {
    const bool demotes = change.kind == CK_CHANGE_DEMOTE;
    if (std::exchange(found->learner, demotes) == demotes) return std::nullopt;
  }
  return members;
}

}  // namespace clusterkit::etcd
