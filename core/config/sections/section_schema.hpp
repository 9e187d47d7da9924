// A section of the configuration and its keys: name, type, default, range, help. These rows are behind checks, error texts and
// samples.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "options/options.hpp"

namespace clusterkit {

enum class SectionOwner {
  Core,        // all keys are in the table
  Plugin,      // keys are those of the chosen plugin
  CorePlugin,  // both: [sink.NAME]
};

// What has to happen before a changed value of a key counts.
enum class TakenBy : std::uint8_t {
  Reload,   // `clusterkit reload` or SIGHUP
  Restart,  // of this node
  Cluster,  // nothing on this node: the cluster has its own value
};

struct SectionSchema {
  std::string kind;
  bool named;  // [sink.audit]
  SectionOwner owner;
  std::string about;  // one line for people
  OptionRows rows;

  TakenBy takenBy(const ck_option& row) const;
};

struct SettingsFolders {
  std::filesystem::path base;     // of the config file: relative paths start here
  std::filesystem::path working;  // the default data folder is clusterkit-data/<id> in here
  std::string origin;             // where a missing section would have been: the config file's name
};

}  // namespace clusterkit
