// One instance of a transport plugin, and its peers. It is internal to TransportPort.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "host/ports/transport_meters.hpp"
#include "host/ports/transport_port.hpp"

namespace clusterkit {

// A Plugin is created and destroyed on the control thread, and used on the loop. One that was started and has
// not stopped is abandoned instead of destroyed.
struct TransportPort::Plugin {
  enum class Phase { Created, Running, StartFailed, Stopping, Stopped };

  // Throws PluginError. `owner` must outlive the object.
  Plugin(TransportPort& owner, const ck_component& component, const ck_config& config);
  ~Plugin();

  TransportAddress start(MemberId local);  // Throws PluginError.
  // Stops a running plugin. `done` never runs inside this call.
  void stop(CallHandler done);
  // Tells the plugin its peers, without changing `declared`. Logs a refusal, and returns false then.
  bool setPeers(const std::map<MemberId, DeclaredPeer>& peers);
  std::uint64_t maxMessage() const;  // Any thread may call it.

  TransportPort& port;
  HostServices host;
  PluginInstance instance;
  const ck_transport_1* const table;
  void* const self;
  TransportMeters meters;
  Phase phase = Phase::Created;
  std::map<MemberId, DeclaredPeer> declared;
  std::set<MemberId> up;
  std::map<MemberId, std::string> whyDown;
  std::vector<Task> afterStop;  // These wait for the stop of a standby that is in progress.
};

}  // namespace clusterkit
