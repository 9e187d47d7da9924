// The driver's side of clusterkit.consensus.recovery/1 and clusterkit.consensus.swap/1.
#include <algorithm>
#include "configuration.hpp"
#include "driver.hpp"
#include "records.hpp"

namespace clusterkit::raft {
namespace {

ck_status commandOf(void* self, const ck_log_entry* entry, ck_span* command, ck_error* error) noexcept {
  return sdk::guardedError<Driver>(self, error, [&](Driver&) {
    if (!entryFrom(*entry).isCommand()) return CK_NOT_FOUND;
    *command = entry->data;  // a command is kept as it came
    return CK_OK;
  });
}

ck_status memberCount(void* self, const ck_store_image* image, const ck_log_entry* log, std::uint64_t length,
                      std::uint64_t* count, ck_error* error) noexcept {
  return sdk::guardedError<Driver>(self, error, [&](Driver&) {
    const SnapshotMeta snapshot = snapshotFrom(image->snapshot);
    ConfigurationPtr inForce = snapshot.configuration;
    for (std::uint64_t i = 0; i < length; ++i) {
      const Entry entry = entryFrom(log[i]);
      if (entry.index > snapshot.index && entry.isConfiguration()) inForce = entry.configuration();
    }
    *count = inForce ? inForce->members.size() : 0;
    return CK_OK;
  });
}

ck_status soleConfig(void* self, std::uint64_t index, const ck_peer* member, ck_span* config,
                     ck_error* error) noexcept {
  return sdk::guardedError<Driver>(self, error, [&](Driver& d) {
    *config = d.soleConfig(index, *member);
    return CK_OK;
  });
}

constexpr ck_consensus_swap_1 swapTable{
    sizeof(ck_consensus_swap_1), 0,
    [](void* self, const ck_swap_probe* request, ck_token token) noexcept {
      static_cast<sdk::Instance<Driver>*>(self)->object.probe(*request, token);
    },
    [](void* self, const ck_log_origin* origin, ck_span* config, ck_error* error) noexcept {
      return sdk::guardedError<Driver>(self, error, [&](Driver& d) {
        *config = d.firstConfig(*origin);
        return CK_OK;
      });
    }};

constexpr ck_consensus_recovery_1 recoveryTable{sizeof(ck_consensus_recovery_1), 0, commandOf, memberCount,
                                                soleConfig};

}  // namespace

const void* Driver::extension(const char* wanted) {
  if (std::string_view(wanted) == CK_CONSENSUS_SWAP) return &swapTable;
  return std::string_view(wanted) == CK_CONSENSUS_RECOVERY ? &recoveryTable : nullptr;
}

ck_span Driver::soleConfig(std::uint64_t index, const ck_peer& member) {
  SnapshotMeta meta;
  meta.index = meta.configurationIndex = LogIndex(index);
  meta.configuration = std::make_shared<const Configuration>(soleVoter(memberFrom(member)));
  soleConfig_ = configOf(meta);
  return span(soleConfig_);
}

void Driver::probe(const ck_swap_probe& request, ck_token token) noexcept {
  try {
    if (request.max_message != 0) checkTransport(request.max_message);
    host_.complete(token, CK_OK);
  } catch (...) {
    host_.fail(token, currentError());
  }
}

ck_span Driver::firstConfig(const ck_log_origin& origin) {
  Configuration configuration;
  for (const ck_member& member : std::span(origin.members_in, origin.member_count))
    configuration.members.emplace_back(memberFrom(member.peer)).kind =
        member.kind == CK_MEMBER_VOTER ? MemberKind::Voter : MemberKind::Learner;
  std::sort(configuration.members.begin(), configuration.members.end(),
            [](const Member& a, const Member& b) { return a.id < b.id; });
  if (!configuration.isWellFormed())
    throw Error(CK_INVALID, "the first members must be distinct, and include a voter");
  SnapshotMeta meta;
  meta.index = meta.configurationIndex = LogIndex(origin.index);
  meta.configuration = std::make_shared<const Configuration>(std::move(configuration));
  soleConfig_ = configOf(meta);
  return span(soleConfig_);
}

}  // namespace clusterkit::raft
