// The definition of a health check, as a plain value with its limits. services/checks runs the checks.
#pragma once

#include <chrono>
#include <clusterkit/types.hpp>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit {

inline constexpr std::size_t kMaxChecks = 32;  // A service has at most this many checks.
inline constexpr std::size_t kMaxCheckOutput = 4096;
// These are the defaults for a check's interval and timeout.
inline constexpr Duration kCheckInterval = std::chrono::seconds(10), kCheckTimeout = std::chrono::seconds(10);

enum class CheckKind : std::uint8_t {
  Ttl = 1,     // the service reports by itself
  Http = 2,    // 2xx is passing, 429 warning
  Tcp = 3,     // a connection is established
  Script = 4,  // exit code 0 is passing, 1 warning
  Grpc = 5,    // gRPC's health service says SERVING
};
std::string_view toString(CheckKind kind);
inline constexpr std::uint32_t kGrpcCheckLevel = 2;
// Returns the feature level that checks of this kind need.
constexpr std::uint32_t sinceLevel(CheckKind kind) { return kind == CheckKind::Grpc ? kGrpcCheckLevel : 0; }

// A worse status has a higher value.
enum class CheckStatus : std::uint8_t { Passing = 1, Warning = 2, Critical = 3 };
std::string_view toString(CheckStatus status);

struct CheckSpec {
  std::string id;    // The id is unique on its node.
  std::string name;  // The name is for display.
  std::string notes;
  CheckKind kind = CheckKind::Ttl;
  std::string target;  // The target is a URL, host:port, host:port/service, or the path of a program.
  std::vector<std::string> arguments;  // These are the arguments of a script.
  std::string method;  // Method, headers and body apply to HTTP checks. An empty method means GET.
  std::map<std::string, std::string> headers;
  std::string body;
  bool anyCertificate = false;  // With TLS, the server's certificate is not verified.
  // This is the time between two runs. For a TTL check it is the TTL, where 0 means no expiry.
  Duration interval{};
  Duration timeout{};          // This limits one run.
  Duration deregisterAfter{};  // A service that stays critical for this long is deregistered. 0 means never.
  // With TLS, the certificate must have this name. Empty means the target's host.
  std::string serverName = {};
  // The check was registered separately from its service, as a maintenance check is. It stays when the
  // service is registered again.
  bool attached = false;
  // The remaining fields need feature level 2.
  bool tls = false;          // A TCP or gRPC check uses TLS.
  bool noRedirects = false;  // An HTTP check does not follow a redirect, but evaluates its status.
  // This many consecutive results change the status. 0 means that the first result does.
  std::uint32_t successesBeforePassing = 0, failuresBeforeWarning = 0, failuresBeforeCritical = 0;
  std::uint32_t outputBytes = 0;  // This many bytes of output are kept. 0 means kMaxCheckOutput.
  // This says from which machine the check was registered (check_origin.hpp). It needs feature level 8.
  std::string origin = {};

  friend bool operator==(const CheckSpec&, const CheckSpec&) = default;
};

// Returns the id for a check that has none. `number` is its index, from 0, among the service's `count`
// checks. Examples are "service:web-1" for an only check, and "service:web-1:2" for the second of several.
std::string defaultCheckId(const std::string& service, std::size_t number, std::size_t count);

// Returns the id of the maintenance check of a service, or of the node if `service` is empty. Such a check is
// critical until it is removed, and accepts no reports.
std::string maintenanceCheckId(const std::string& service);
bool isMaintenance(std::string_view check);

// Returns an empty string if the check may be stored, and otherwise one line that says what is wrong.
std::string checkCheckSpec(const CheckSpec& spec);

}  // namespace clusterkit
