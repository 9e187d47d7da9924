#include "config/settings_schema.hpp"

#include "config/sections/check_section.hpp"
#include "config/settings.hpp"

namespace clusterkit {
namespace {

SectionSchema pluginSection(const std::string& kind) {
  const std::string name = kind == "store" ? "storage" : kind;
  return {kind, false, SectionOwner::Plugin, "Options of the " + name + " plugin.", {}};
}

}  // namespace

TakenBy SectionSchema::takenBy(const ck_option& row) const {
  if ((row.flags & CK_OPTION_RELOADABLE) != 0) return TakenBy::Reload;
  const std::string_view key = row.name;
  if (kind == "cluster" && (key == "rejoin" || key == "join_token_file"))
    return TakenBy::Restart;  // They are local.
  const bool ofCluster = kind == "cluster" || kind == "events" || kind == "rebalance";
  return ofCluster ? TakenBy::Cluster : TakenBy::Restart;
}

const std::vector<SectionSchema>& settingsSchema() {
  static const std::vector<SectionSchema> schema = {nodeSection(),
                                                    httpSection(),
                                                    clusterSection(),
                                                    pluginsSection(),
                                                    pluginSection("consensus"),
                                                    pluginSection("transport"),
                                                    pluginSection("store"),
                                                    sinkSection(),
                                                    serviceSection(),
                                                    checkSection(),
                                                    checksSection(),
                                                    consulSection(),
                                                    dnsSection(),
                                                    healthSection(),
                                                    rebalanceSection(),
                                                    eventsSection(),
                                                    logSection()};
  return schema;
}

const SectionSchema* findSection(std::string_view kind) {
  for (const auto& schema : settingsSchema())
    if (schema.kind == kind) return &schema;
  return nullptr;
}

std::vector<std::string> sectionKinds() {
  std::vector<std::string> kinds;
  for (const auto& schema : settingsSchema()) kinds.push_back(schema.kind + (schema.named ? ".NAME" : ""));
  return kinds;
}

std::vector<std::string> keysOf(const SectionSchema& schema) {
  std::vector<std::string> keys;
  for (const auto& row : schema.rows) keys.emplace_back(row.name);
  return keys;
}

}  // namespace clusterkit
