// The messages of gRPC's health service, grpc.health.v1.Health/Check. Pure.
#pragma once

#include <string>
#include <string_view>

#include "services/checks/check_result.hpp"

namespace clusterkit {

// A HealthCheckRequest with gRPC's five bytes in front.
std::string healthRequest(std::string_view service);

// What a call has brought. A text is empty when its header has not come.
struct GrpcResponse {
  std::string httpStatus = {};
  std::string status = {}, message = {};  // grpc-status, grpc-message
  std::string body = {};
};
CheckResult judgeHealth(const GrpcResponse& response);

}  // namespace clusterkit
