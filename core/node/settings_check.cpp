#include "node/settings_check.hpp"

#include <utility>

namespace clusterkit {
namespace {

constexpr Duration kLimit = std::chrono::seconds(10);
constexpr const char* kMaxVotersKey = "cluster.max_voters";

}  // namespace

bool hasEffect(std::string_view key, const Coordinator& coordinator) {
  return key != kMaxVotersKey || !coordinator.membership()->quorumOutside;
}

SettingsCheck::SettingsCheck(EventLoop& loop, Coordinator& coordinator, Log& log, Configured configured)
    : loop_(loop), coordinator_(coordinator), log_(log), configured_(std::move(configured)) {
  coordinator.addObserver(*this);
}

void SettingsCheck::onState(const ClusterState& state, Events) {
  const bool news =
      (state.exists() && !factsCompared_) || (state.rebalancePolicy.has_value() && !policyCompared_);
  if (asking_ || !news) return;
  asking_ = true;
  coordinator_.readBarrier(loop_.now() + kLimit, lifetime_.guard([this](const Result<LogIndex>& result) {
    asking_ = false;  // If the barrier has failed, the next state tries again.
    if (result.ok()) compare(coordinator_.current());
  }));
}

void SettingsCheck::compare(const ClusterState& state) {
  if (state.exists() && !std::exchange(factsCompared_, true)) {
    for (const FixedFact& fact : differingFacts(configured_.facts, *state.facts))
      if (configured_.given.contains(fact.key) && hasEffect(fact.key, coordinator_))
        warnOfUnusedSetting(fact);
    if (!hasEffect(kMaxVotersKey, coordinator_) && configured_.given.contains(kMaxVotersKey))
      log_.warn("setting_has_no_effect", {{"key", kMaxVotersKey}, {"reason", kWhyNoEffect}});
    if (const auto access = differingAccess(configured_.exposure.access, accessModeOf(state));
        access && configured_.given.contains(access->key))
      warnOfUnusedSetting(*access);
    warnOfOpenAccess(state);
    warnOfQuota(state);
  }
  if (state.rebalancePolicy && !std::exchange(policyCompared_, true))
    for (const FixedFact& setting : differingSettings(configured_.rebalance, *state.rebalancePolicy))
      warnOfUnusedSetting(setting);
}

void SettingsCheck::warnOfUnusedSetting(const FixedFact& fact) {
  log_.warn("setting_not_used", {{"key", fact.key},
                                 {"configured", fact.configured},
                                 {"cluster", fact.cluster},
                                 {"reason", fact.reason}});
}

// An engine holds two snapshots, and a third one during an upload.
void SettingsCheck::warnOfQuota(const ClusterState& state) {
  const SharedEngineStatus engine = coordinator_.consensus().engine();
  if (!engine || engine->quotaBytes == 0 || state.facts->valueQuotaBytes <= engine->quotaBytes / 3) return;
  log_.warn("value_quota_too_large", {{"value_quota", state.facts->valueQuotaBytes},
                                      {"engine_quota", engine->quotaBytes},
                                      {"advice", "the engine needs space for three times value_quota"}});
}

void SettingsCheck::warnOfOpenAccess(const ClusterState& state) {
  Exposure exposure = configured_.exposure;
  exposure.access = accessModeOf(state);
  if (const std::string advice = exposure.advice(); !advice.empty())
    log_.warn("open_to_strangers", {{"advice", advice}});
}

}  // namespace clusterkit
