// The schema of a configuration section. Its rows give each key's name, type, default, range and help.
// Checks, error messages and the sample files are derived from them.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "options/options.hpp"

namespace clusterkit {

// SectionOwner says who declares the keys of a section.
enum class SectionOwner {
  Core,        // The schema has all keys.
  Plugin,      // The chosen plugin declares the keys.
  CorePlugin,  // Both declare keys, as in [sink.NAME].
};

// TakenBy says what has to happen before a changed value takes effect.
enum class TakenBy : std::uint8_t {
  Reload,   // `clusterkit reload` or SIGHUP applies it.
  Restart,  // This node has to restart.
  Cluster,  // A change on this node has no effect, because the cluster has its own value.
};

struct SectionSchema {
  std::string kind;
  // The section has instance names, as in [sink.audit].
  bool named;
  SectionOwner owner;
  // This is a one-line description for people.
  std::string about;
  OptionRows rows;

  TakenBy takenBy(const ck_option& row) const;
};

struct SettingsFolders {
  // Relative paths begin in this directory, which holds the configuration file.
  std::filesystem::path base;
  // The default data directory is clusterkit-data/<id> in this directory.
  std::filesystem::path working;
  // Errors about a missing section cite this name of the configuration file.
  std::string origin;
};

}  // namespace clusterkit
