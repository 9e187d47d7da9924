// The table clusterkit.consensus.swap/1, by which a running cluster changes to this plugin.
//
// The probes of all nodes agree on a random ticket in the engine. The transaction that begins the log
// requires that ticket and deletes it. So the log begins only once, and only where all nodes have probed.
// A sealed cluster cannot continue without its ticket, so only a later log of that cluster may replace it.
#pragma once

#include <clusterkit/consensus_swap.h>
#include <clusterkit/consensus.hpp>
#include <optional>
#include <string>
#include "log/engine.hpp"
#include "log/settings.hpp"

namespace clusterkit::etcd {

// TakeoverProbe runs one probe at a time, on the node loop. Its arguments must outlive it, and the engine
// must be stopped before it is destroyed.
class TakeoverProbe {
 public:
  TakeoverProbe(Host host, const LogSettings& settings, Engine& engine)
      : host_(host), settings_(settings), engine_(engine) {}
  // Completes `token` with the ticket. The engine must be running.
  void run(const ck_swap_probe& request, ck_token token);

 private:
  void checkOwner();
  void writeTicket();
  void writeAndDelete();
  bool isOwnCluster(std::optional<std::uint64_t> cluster) const;
  bool succeeded(const Response& response) const;  // Fails the token if not.
  void refuse(const std::string& why) const;
  void refuseReserved(const std::string& holder) const;

  const Host host_;
  const LogSettings& settings_;
  Engine& engine_;
  ck_swap_probe request_{};
  ck_token token_ = 0;
  std::optional<std::string> owner_, ticket_;  // These are the values of the keys.
};

// Returns the configuration of the first snapshot. Its hash chain starts from the ticket.
std::string firstConfig(const ck_log_origin& origin);

// `Plugin` is the class that CK_CONSENSUS names.
template <class Plugin>
inline constexpr ck_consensus_swap_1 takeoverTable{
    sizeof(ck_consensus_swap_1), 0,
    [](void* self, const ck_swap_probe* request, ck_token token) noexcept {
      static_cast<sdk::Instance<Plugin>*>(self)->object.probe(*request, token);
    },
    [](void* self, const ck_log_origin* origin, ck_span* config, ck_error* error) noexcept {
      return sdk::guardedError<Plugin>(self, error, [&](Plugin&) {
        std::string& kept = static_cast<sdk::Instance<Plugin>*>(self)->keep;
        kept = firstConfig(*origin);
        *config = span(kept);
        return CK_OK;
      });
    }};

}  // namespace clusterkit::etcd
