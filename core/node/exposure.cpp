#include "node/exposure.hpp"

namespace clusterkit {
namespace {

// The text has no host, so that `clusterkit check` prints it once for all nodes.
std::string whoReaches(const Address& address) {
  return "whoever reaches port " + std::to_string(address.port) + " can ";
}

// `key` is the configuration key that enables TLS on this port.
std::string adviceFor(const Exposure& node, const Address& port, bool tls, const std::string& key) {
  const bool closed = node.access == AccessMode::Closed;
  if (port.isLoopback() || node.access == AccessMode::Protected || (tls && closed)) return {};
  if (closed) return "port " + std::to_string(port.port) + " sends tokens and values in clear: set " + key;
  std::string advice = whoReaches(port) + "read and change everything: ";
  if (!tls) advice += "set " + key + ", then ";
  return advice + "make tokens and run 'clusterkit access close'";
}

}  // namespace

std::string Exposure::advice() const {
  std::string all;
  const auto add = [&all](const std::string& advice) {
    all += (all.empty() || advice.empty() ? "" : "; ") + advice;
  };
  add(adviceFor(*this, api, tls, "http.tls_certificate"));
  add(adviceFor(*this, consul, consulTls, "consul.tls"));
  if (!transport.isLoopback() && !secret)
    add(certificates ? "whoever reaches the API can change a member's record, and with a node's certificate "
                       "can join: set cluster.secret_file"
                     : whoReaches(transport) + "act as a member, with full access: set cluster.secret_file");
  return all;
}

}  // namespace clusterkit
