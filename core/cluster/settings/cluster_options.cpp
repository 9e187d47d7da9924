#include "cluster/settings/cluster_options.hpp"

#include <stdexcept>

#include "cluster/settings/option_members.hpp"

namespace clusterkit {
namespace {

constexpr auto kClusterMembers = optionMembersOf(kClusterSettingRows);
constexpr std::size_t kMaxVoters = kClusterSettingRows.optionNumber("max_voters") - 1;

std::string valueFault(const ChangeableFacts& facts, std::size_t option) {
  if (!kClusterMembers.allows(facts, option)) return "is out of range";
  if (option == kMaxVoters && facts.maxVoters % 2 == 0) return kEvenVoters;
  return {};
}

}  // namespace

std::span<const ck_option, kClusterOptions> clusterOptions() { return kClusterSettingRows.options; }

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
      return std::string(kClusterSettingRows.options[field - 1].name) + " " + fault;
  return {};
}

}  // namespace clusterkit
