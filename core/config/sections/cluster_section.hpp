// [cluster] and [events]
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "config/sections/section_schema.hpp"
#include "net/address.hpp"

namespace clusterkit {

struct ClusterSettings {
  std::string name;
  std::vector<Address> seeds;        // empty: start a new cluster
  std::vector<std::string> secrets;  // those in secret_file, the newest first; empty: none is set
  std::uint32_t partitionCount = 0, replicationFactor = 0, maxVoters = 0;
  std::uint64_t valueQuota = 0;  // bytes, keys and values together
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
