// The plugins that a configuration names, each with its checked options.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "config/settings.hpp"
#include "datadir/prepared_folder.hpp"
#include "options/options.hpp"

namespace clusterkit {

class IsolatedPlugin;

// A component with its checked options.
struct ChosenPlugin {
  const ck_component& component;
  CheckedOptions options;
  std::string file;
  std::string version;
  // Of a sink:
  std::string sha256 = {};
  std::shared_ptr<const IsolatedPlugin> isolated =
      {};  // with isolation = process; `component` is its stand-in
};

struct ChosenSink {
  SinkSettings settings;
  ChosenPlugin plugin;
};

struct ChosenPlugins {
  ChosenPlugin store;
  ChosenPlugin transport;
  ChosenPlugin consensus;
  std::vector<ChosenPlugin> sinks;              // in the order of Settings::sinks
  std::unique_ptr<PreparedFolder> folder = {};  // kept once all instances are made; null: nothing is started
};

}  // namespace clusterkit
