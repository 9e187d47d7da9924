// The sections [cluster] and [events].
#pragma once

#include <cstdint>
#include <string>
#include <vector>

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
  std::uint32_t partitionCount = 0, replicationFactor = 0, maxVoters = 0;
  // The quota is in bytes, for keys and values together.
  std::uint64_t valueQuota = 0;
  std::uint64_t serviceQuota = 0;
  std::uint32_t idempotencyRetain = 0;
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
