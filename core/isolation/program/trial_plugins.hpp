// The storage plugin and the transport on which a consensus runs during a trial; see trial_run.hpp.
#pragma once

#include <cstdint>

#include "host/ports/plugin_stack.hpp"

namespace clusterkit {

// TrialPlugins offers an empty store in memory, which takes no snapshot, and a transport that drops every
// message. It must outlive the PluginStack that uses it.
class TrialPlugins {
 public:
  // The transport claims to take messages of `maxMessage` bytes.
  explicit TrialPlugins(std::uint64_t maxMessage);
  TrialPlugins(const TrialPlugins&) = delete;
  TrialPlugins& operator=(const TrialPlugins&) = delete;

  StackChoices around(PluginChoice consensus) const;

 private:
  std::uint64_t maxMessage_;
  ck_config config_{};
};

}  // namespace clusterkit
