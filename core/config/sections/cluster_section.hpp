// The sections [cluster] and [events].
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cluster/model/access.hpp"
#include "cluster/model/cluster_facts.hpp"
#include "config/sections/section_schema.hpp"
#include "net/address.hpp"

namespace clusterkit {

struct ClusterSettings {
  std::string name;
  // Without seeds, a new node bootstraps a cluster.
  std::vector<Address> seeds;
  // A node without seeds and without data looks here for its former cluster before it bootstraps one.
  std::vector<Address> rejoin;
  // These are the secrets of secret_file, the newest first. The list is empty if the key is not set.
  std::vector<std::string> secrets;
  // A new node shows the token in this file when it joins. The path is empty if the key is not set.
  std::string joinTokenFile;
  // A new cluster begins in this mode.
  AccessMode access = AccessMode::Protected;
  std::uint32_t partitionCount = 0;
  // A new cluster starts with these settings, except that EventSettings has events.retain.
  ChangeableFacts initial;
  Duration finishUpgradeAfter{};
};

struct EventSettings {
  std::uint32_t retain = 0;
};

SectionSchema clusterSection();
ClusterSettings readCluster(const CheckedOptions& options);
SectionSchema eventsSection();
EventSettings readEvents(const CheckedOptions& options);

}  // namespace clusterkit
