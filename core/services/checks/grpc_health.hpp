// The messages of gRPC's health service, grpc.health.v1.Health/Check. Pure.
#pragma once

#include <string>
#include <string_view>

#include "services/checks/check_result.hpp"

namespace clusterkit {

// Encodes a HealthCheckRequest, with gRPC's five-byte prefix. An empty `service` asks about the whole server.
std::string healthRequest(std::string_view service);

// GrpcResponse is what a call has received. A field is empty if its header did not arrive.
struct GrpcResponse {
  std::string httpStatus = {};
  std::string status = {}, message = {};  // grpc-status, grpc-message
  std::string body = {};
};
// Returns a passing result for SERVING, and a critical one for anything else.
CheckResult resultOfGrpcHealth(const GrpcResponse& response);

}  // namespace clusterkit
