// Runs a node's former consensus or transport beside the configured one, until the cluster has changed.
#pragma once

#include <functional>
#include <string>

#include "node/swap/running_plugins.hpp"
#include "swap/log_record.hpp"
#include "swap/swap_parts.hpp"

namespace clusterkit {

// During a change, a port has two instances: one is in use, and the other is its standby. Standbys decides
// which is which, and keeps RunningPlugins current. If the node has no former plugin, the steps of the start
// do nothing. Use it on the node loop.
class Standbys {
 public:
  struct Hooks {
    std::function<void(int exitCode, const std::string& reason)> fail;
    // Returns true if no plugin may be started any more.
    std::function<bool()> isEnding;
    // The former transport did not start, so the node changes at once.
    std::function<void()> droppedTransport;
    // The node has switched to a configured plugin.
    std::function<void()> switched;
  };

  // Creates the instances of the former plugins. Throws ConfigError if the former consensus rejects its
  // options, and PluginError for its other failures. `plugins` must outlive the object.
  Standbys(const SwapParts& parts, RunningPlugins& plugins, Hooks hooks);

  // These are steps of the start, in this order. The first one selects the consensus whose log is stored.
  void chooseConsensus(const StoredLog& log);
  // Only a node that resumes its membership needs its former transport.
  void chooseTransport(bool restarted) { plugins_.changesTransport &= restarted; }
  // Starts the former transport after the configured one, and puts it in use. Then calls `then`, unless the
  // node has failed.
  void startTransport(MemberId self, std::function<void()> then);

  // Returns the address of the configured transport while it is the standby.
  const TransportAddress& nextAddress() const { return nextAddress_; }
  // These report that the node has switched to the configured plugin.
  void consensusChanged();
  void transportChanged();
  // Stops both transports, and starts the configured one at the port that the former one had. Then calls
  // `then`, unless the node has failed or is stopping.
  void takeOwnPort(std::function<void(const TransportAddress&)> then);

 private:
  void addFormerConsensus(const ChosenPlugin& former);
  void addFormerTransport(const ChosenPlugin& former);
  void dropFormerTransport(const PluginError& why);
  void afterStandbyStops(std::function<void()> step);

  const SwapParts parts_;
  RunningPlugins& plugins_;
  const Hooks hooks_;
  MemberId self_;
  TransportAddress nextAddress_;
};

}  // namespace clusterkit
