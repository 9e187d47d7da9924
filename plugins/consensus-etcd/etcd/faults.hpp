// Classifies failed calls to etcd, and derives their outcome and the message for the operator. All functions
// are pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "etcd/rpc.hpp"
#include "etcd/settings.hpp"
#include "log/engine.hpp"

namespace clusterkit::etcd::v3 {

// When several endpoints fail, the fault that is last in this list is reported.
enum class Fault : std::uint8_t {
  None,
  // Faults of one endpoint. Another endpoint may work.
  Stale,
  Other,
  Garbled,
  Learner,
  NoConnection,
  Broken,
  Silent,
  Busy,
  NotEtcd,
  Handshake,
  NoLeader,
  // Faults of the request. Every endpoint would respond the same way.
  TokenExpired,
  LoginNeeded,
  LoginOff,
  WrongPassword,
  NoPermission,
  Full,
  TooLarge,
  LeaseGone,
  Compacted,
};

// Classifies a reply by its status code and its text. Returns Fault::None for a success.
Fault faultOf(const RpcReply& reply);
inline bool isOfEndpoint(Fault fault) { return fault != Fault::None && fault <= Fault::NoLeader; }
// Returns the outcome of a write that has ended with this fault.
Outcome outcomeOf(Fault fault);

// Returns one line that names etcd, the endpoint and the remedy. `detail` is the message from gRPC or etcd.
std::string lineOf(Fault fault, const Settings& settings, std::size_t endpoint, std::string_view detail = {});

}  // namespace clusterkit::etcd::v3
