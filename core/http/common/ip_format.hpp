// The formats in which GET /cluster writes the `ip` of a node.
#pragma once

namespace clusterkit::http {

enum class IpFormat {
  Address,  // "10.0.0.1:8080"
  Port,     // ":8080", which clients of the original library take for this machine
};

}  // namespace clusterkit::http
