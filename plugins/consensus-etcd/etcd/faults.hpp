// Why a call of etcd has failed, what follows from that, and the line for the operator. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "etcd/rpc.hpp"
#include "etcd/settings.hpp"
#include "log/engine.hpp"

namespace clusterkit::etcd::v3 {

// When several endpoints fail, the operator is told of the fault that stands last here.
enum class Fault : std::uint8_t {
  None,
  // Of one endpoint; another one may serve.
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
  // Of the request; every endpoint would say the same.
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

Fault faultOf(const RpcReply& reply);
inline bool isOfEndpoint(Fault fault) { return fault != Fault::None && fault <= Fault::NoLeader; }
// For a write that has met this fault.
Outcome outcomeOf(Fault fault);

// One line that names etcd, the endpoint and the remedy. `detail` is what gRPC or etcd said.
std::string lineOf(Fault fault, const Settings& settings, std::size_t endpoint, std::string_view detail = {});

}  // namespace clusterkit::etcd::v3
