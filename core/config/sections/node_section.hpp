// [node]
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "config/sections/section_schema.hpp"

namespace clusterkit {

struct NodeSettings {
  std::string id;
  std::string name;               // the id if not given
  std::filesystem::path dataDir;  // absolute
  std::string zone;
  std::uint32_t weight = 1;  // 0: owns nothing
  bool leaveOnStop = false;
  Duration leaveTimeout{};
};

SectionSchema nodeSection();
NodeSettings readNode(const CheckedOptions& options, const SettingsFolders& folders);

}  // namespace clusterkit
