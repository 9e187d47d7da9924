#include "security/greeting.hpp"

namespace clusterkit::zmq {
namespace {

constexpr std::size_t signatureEnd = 9, version = 10, mechanismAt = 12;
constexpr char oldestVersion = 3;

bool isCalled(std::string_view padded, std::string_view name) {
  return padded.starts_with(name) && padded.find_first_not_of('\0', name.size()) == std::string_view::npos;
}

}  // namespace

Greeting readGreeting(std::string_view bytes) {
  if (!bytes.empty() && bytes[0] != greetingStart[0]) return Greeting::foreign;
  if (bytes.size() > signatureEnd && (bytes[signatureEnd] & 1) == 0) return Greeting::foreign;
  if (bytes.size() > version && bytes[version] < oldestVersion) return Greeting::foreign;
  if (bytes.size() < greetingSize) return Greeting::incomplete;
  const std::string_view name = bytes.substr(mechanismAt, greetingSize - mechanismAt);
  if (isCalled(name, "NULL")) return Greeting::plain;
  return isCalled(name, "CURVE") ? Greeting::curve : Greeting::foreign;
}

}  // namespace clusterkit::zmq
