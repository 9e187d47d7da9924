// A gRPC check: one call of the health service over HTTP/2.
#pragma once

#include <memory>

#include "services/checks/check_dialog.hpp"
#include "services/spec/check_target.hpp"

namespace clusterkit {

// Creates the dialog. Throws std::runtime_error if nghttp2 refuses the request.
std::unique_ptr<CheckDialog> grpcDialog(const CheckSpec& check, const GrpcTarget& target);

}  // namespace clusterkit
