#include "cluster/settings/cluster_options.hpp"

#include <clusterkit/plugin.hpp>
#include <stdexcept>

#include "cluster/settings/option_members.hpp"

namespace clusterkit {
namespace {

constexpr std::int64_t kMiB = 1024 * 1024;

constexpr ck_option kClusterRows[kClusterOptions] = {
    option("replication_factor", CK_TYPE_INT, "3", "Copies of each partition, including the primary", 1, 16),
    option("max_voters", CK_TYPE_INT, "5",
           "Maximum number of voters, an odd number; further nodes are learners", 1, 15),
    option("value_quota", CK_TYPE_SIZE, "64MiB",
           "Quota of the key-value store: all keys and values, plus 128 bytes per key", kMiB,
           16 * 1024 * kMiB),
    option("idempotency_retain", CK_TYPE_INT, "10000", "Number of results kept for idempotent retries", 100,
           kMaxRetain),
    option("events.retain", CK_TYPE_INT, "10000", "Number of events to retain", 100, kMaxRetain),
    option("service_quota", CK_TYPE_SIZE, "128MiB",
           "Quota for all services and their checks, plus about 1 KiB per service", kMiB, 16 * 1024 * kMiB)};
constexpr std::size_t kMaxVoters = 1;

constexpr OptionMembers<&ChangeableFacts::replicationFactor, &ChangeableFacts::maxVoters,
                        &ChangeableFacts::valueQuotaBytes, &ChangeableFacts::idempotencyRetain,
                        &ChangeableFacts::eventsRetain, &ChangeableFacts::serviceQuotaBytes>
    kClusterMembers{kClusterRows};

std::string valueFault(const ChangeableFacts& facts, std::size_t option) {
  if (!kClusterMembers.allows(facts, option)) return "is out of range";
  if (option == kMaxVoters && facts.maxVoters % 2 == 0) return kEvenVoters;
  return {};
}

}  // namespace

std::span<const ck_option, kClusterOptions> clusterOptions() { return kClusterRows; }

std::string clusterOptionText(const ChangeableFacts& facts, std::size_t option) {
  ChangeableFacts shown = facts;
  shown.serviceQuotaBytes = facts.serviceQuota();
  return kClusterMembers.text(shown, option);
}

void setClusterOption(ChangeableFacts& facts, std::size_t option, const std::string& text) {
  kClusterMembers.setText(facts, option, text);
  if (const std::string fault = valueFault(facts, option); !fault.empty()) throw std::invalid_argument(fault);
}

ChangeableFacts changedFacts(const ChangeableFacts& present, const SetClusterSettings& change) {
  return kClusterMembers.changed(present, change.settings, change.only);
}

std::string checkChange(const SetClusterSettings& change) {
  if (change.only.empty()) return "no setting is named";
  if (std::string fault = kClusterMembers.checkFields(change.only); !fault.empty())
    return "there is " + fault;
  for (const std::uint32_t field : change.only)
    if (const std::string fault = valueFault(change.settings, field - 1); !fault.empty())
      return std::string(kClusterRows[field - 1].name) + " " + fault;
  return {};
}

}  // namespace clusterkit
