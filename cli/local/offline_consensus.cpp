#include "cli/local/offline_consensus.hpp"

#include <clusterkit/consensus_engine.h>

#include <algorithm>
#include <clusterkit/plugin.hpp>

namespace clusterkit::cli {
namespace {

ck_log_entry recordOf(const StoredEntry& entry) {
  return {entry.index.value, entry.term, entry.type, entry.flags, span(entry.bytes)};
}

}  // namespace

OfflineConsensus::OfflineConsensus(OfflineHost& host, const ck_component& component,
                                   const CheckedOptions& options)
    : host_(host) {
  const ck_config config = options.config();
  host_.onLoop([&] {
    const HostParts parts = host_.parts();
    services_ = std::make_unique<HostServices>(nameOf(component, config), parts, [](const Failure&) {});
    instance_ = std::make_unique<PluginInstance>(component, config, *services_, parts.log);
    table_ = static_cast<const ck_consensus_recovery_1*>(
        instance_->table(CK_CONSENSUS_RECOVERY, sizeof(ck_consensus_recovery_1)));
    hasEngine_ = instance_->tableIfOffered(CK_CONSENSUS_ENGINE, sizeof(ck_consensus_engine_1)) != nullptr;
  });
}

OfflineConsensus::~OfflineConsensus() {
  host_.onLoop([&] { instance_.reset(); });
}

std::optional<std::string_view> OfflineConsensus::commandOf(const StoredEntry& entry) {
  const ck_log_entry record = recordOf(entry);
  ck_span command{};
  ck_error error = makeError(CK_OK, "");
  const ck_status status = table_->command_of(instance_->self(), &record, &command, &error);
  if (status == CK_NOT_FOUND) return std::nullopt;
  if (status != CK_OK) throw RecoveryRefused(textOf(error));
  return view(command);
}

std::size_t OfflineConsensus::membersOf(const StoreImage& image, std::span<const StoredEntry> log) {
  std::vector<ck_log_entry> records;
  records.reserve(log.size());
  std::transform(log.begin(), log.end(), std::back_inserter(records), recordOf);
  const ck_store_image abi = image.abi();
  std::uint64_t count = 0;
  ck_error error = makeError(CK_OK, "");
  if (table_->member_count(instance_->self(), &abi, records.data(), records.size(), &count, &error) != CK_OK)
    throw RecoveryRefused(textOf(error));
  return count;
}

std::string OfflineConsensus::soleConfig(LogIndex index, const NodeSpec& node) {
  const ck_peer peer{sizeof(ck_peer), 0, node.member.value, node.transportAddress.c_str(),
                     span(node.transportKey)};
  ck_span config{};
  ck_error error = makeError(CK_OK, "");
  if (table_->sole_config(instance_->self(), index.value, &peer, &config, &error) != CK_OK)
    throw RecoveryRefused(textOf(error));
  return std::string(view(config));
}

}  // namespace clusterkit::cli
