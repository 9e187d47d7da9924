// The host names under which a node serves requests. A web page that reaches a node by DNS rebinding sends a
// public name of its own, so a node can refuse it. Everything here is pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "http/common/message.hpp"

namespace clusterkit::http {

// HostNames accepts addresses, the names that it was given, and names that nobody can register in the public
// DNS. Names are compared without regard to case.
struct HostNames {
  // These are the names of the node and its seeds, and those of http.allowed_hosts.
  std::vector<std::string> names = {};
  // The node's own DNS server is responsible for this domain. It is empty without one.
  std::string domain = {};

  // `host` is the value of a Host header, with or without a port.
  bool accepts(std::string_view host) const;
  // Returns the name in the request's Host header or target that is not accepted, or an empty string.
  std::string_view unknownIn(const Request& head) const;
};

// Returns "SERVICE.NAMESPACE" for a pod's name such as "SERVICE-0.SERVICE-nodes.NAMESPACE.svc", which is how
// clients in other namespaces abbreviate the pods' service. Returns an empty string for any other name.
std::string serviceOfPod(std::string_view name);

}  // namespace clusterkit::http
