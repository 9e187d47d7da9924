// The section [node].
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "config/sections/section_schema.hpp"

namespace clusterkit {

struct NodeSettings {
  std::string id;
  // The default is the id.
  std::string name;
  // The path is absolute.
  std::filesystem::path dataDir;
  std::string zone;
  // A node with weight 0 owns no partitions.
  std::uint32_t weight = 1;
  // A node without this flag gets no vote, and does not bootstrap a cluster.
  bool voter = true;
  bool leaveOnStop = false;
  Duration leaveTimeout{};
  // This limits the backlog of each sink, in bytes. 0 means that sinks have none.
  std::uint64_t sinkBacklog = 0;
};

SectionSchema nodeSection();
NodeSettings readNode(const CheckedOptions& options, const SettingsFolders& directories);

}  // namespace clusterkit
