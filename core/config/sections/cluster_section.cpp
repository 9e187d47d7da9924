#include "config/sections/cluster_section.hpp"

#include <stdexcept>

#include "base/text.hpp"
#include "cluster/settings/cluster_options.hpp"
#include "config/sections/keys.hpp"
#include "placement/partition_id.hpp"

namespace clusterkit {
namespace {

constexpr SectionKey<ClusterSettings> kClusterKeys[] = {
    into<&ClusterSettings::name>(option("name", CK_TYPE_STRING, "clusterkit",
                                        "Cluster name; nodes with another cluster name are refused")),
    reloadable(withoutBlanks(option("seeds", CK_TYPE_LIST, "",
                                    "HTTP addresses (host:port) through which a new node joins; use the same "
                                    "list on all nodes; empty: bootstrap a new cluster"))),
    withoutBlanks(option("rejoin", CK_TYPE_LIST, nullptr,
                         "HTTP addresses that a node without seeds asks before it bootstraps; if "
                         "their cluster lists this node, it joins instead")),
    reloadable(option("secret_file", CK_TYPE_PATH, nullptr,
                      "File with the secret that all nodes share. Nodes without it cannot join, and traffic "
                      "between nodes is encrypted. 'clusterkit new secret' generates one")),
    into<&ClusterSettings::joinTokenFile>(
        option("join_token_file", CK_TYPE_PATH, nullptr,
               "File with a token that has admin=write, with which a new node joins a cluster that has "
               "authentication enabled but no secret")),
    choiceOption("access", "protected|open", "protected",
                 "What machines other than the members' may do without a token in a new cluster: only use "
                 "discovery, or everything. Change it later with 'clusterkit access'"),
    into<&ClusterSettings::partitionCount>(option("partition_count", CK_TYPE_INT, "64",
                                                  "Number of partitions; fixed when the cluster is created. "
                                                  "Choose at least 10 per node, such as 1024 for production",
                                                  1, kMaxPartitionCount)),
    into<&ClusterSettings::finishUpgradeAfter>(
        reloadable(option("finish_upgrade_after", CK_TYPE_DURATION, "10m",
                          "Delay between the upgrade of the last node and the activation of new features; "
                          "after that, no node can be downgraded",
                          0, 8760 * kHour))),
};

// Adds the cluster-wide options that belong to this section, such as "events.retain" to [events].
SectionSchema withClusterOptions(SectionSchema schema) {
  for (ck_option row : clusterOptions()) {
    const std::string_view name = row.name;
    const std::size_t dot = name.find('.');
    const std::string_view kind = dot == std::string_view::npos ? "cluster" : name.substr(0, dot);
    if (kind != schema.kind) continue;
    if (dot != std::string_view::npos) row.name += dot + 1;
    schema.rows.push_back(row);
  }
  return schema;
}

std::vector<Address> readAddresses(const CheckedOptions& options, const char* key) {
  std::vector<Address> addresses;
  for (const auto& text : options.list(key)) {
    const auto address = parseAddress(text);
    if (!address || address->isWildcard() || address->port == 0)
      throw options.fault(key, inQuotes(text) + " is not an address; allowed: host:port, comma-separated");
    addresses.push_back(*address);
  }
  return addresses;
}

ChangeableFacts readInitialSettings(const CheckedOptions& options) {
  ChangeableFacts facts;
  for (std::size_t i = 0; i < kClusterOptions; ++i) {
    const char* const key = clusterOptions()[i].name;
    if (std::string_view(key).find('.') != std::string_view::npos) continue;  // It is in another section.
    try {
      setClusterOption(facts, i, options.text(key));
    } catch (const std::invalid_argument& error) {
      throw options.fault(key, error.what());
    }
  }
  return facts;
}

}  // namespace

SectionSchema clusterSection() {
  return withClusterOptions({"cluster", false, SectionOwner::Core,
                             "The cluster that this node bootstraps or joins. replication_factor, "
                             "max_voters, value_quota, service_quota and idempotency_retain apply to a new "
                             "cluster only; change them later with 'clusterkit settings'.",
                             rowsOf(kClusterKeys)});
}

ClusterSettings readCluster(const CheckedOptions& options) {
  auto cluster = readKeys(kClusterKeys, options);
  checkName(options, "name");
  cluster.seeds = readAddresses(options, "seeds");
  if (options.has("rejoin")) cluster.rejoin = readAddresses(options, "rejoin");
  cluster.access = options.text("access") == "open" ? AccessMode::Open : AccessMode::Protected;
  cluster.initial = readInitialSettings(options);
  return cluster;
}

SectionSchema eventsSection() {
  return withClusterOptions(
      {"events",
       false,
       SectionOwner::Core,
       "The event journal. This applies to a new cluster only; change it later with 'clusterkit settings'.",
       {}});
}

EventSettings readEvents(const CheckedOptions& options) {
  return {static_cast<std::uint32_t>(options.number("retain"))};
}

}  // namespace clusterkit
