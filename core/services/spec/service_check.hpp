// How a node finds out whether a service beside it is well. What is asked, not who asks: core/checks runs them. Pure.
#pragma once

#include <chrono>
#include <clusterkit/types.hpp>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit {

inline constexpr std::size_t kMaxChecks = 32;  // of a service
inline constexpr std::size_t kMaxCheckOutput = 4096;
inline constexpr Duration kCheckInterval = std::chrono::seconds(10),
                          kCheckTimeout = std::chrono::seconds(10);  // unless given

enum class CheckKind : std::uint8_t {
  Ttl = 1,     // the service reports by itself
  Http = 2,    // 2xx is passing, 429 warning
  Tcp = 3,     // a connection comes about
  Script = 4,  // exit code 0 is passing, 1 warning
  Grpc = 5,    // gRPC's health service says SERVING
};
std::string_view toString(CheckKind kind);
constexpr std::uint32_t sinceLevel(CheckKind kind) { return kind == CheckKind::Grpc ? 2 : 0; }

// The worst comes last.
enum class CheckStatus : std::uint8_t { Passing = 1, Warning = 2, Critical = 3 };
std::string_view toString(CheckStatus status);

struct CheckSpec {
  std::string id;    // unique on its node
  std::string name;  // for people
  std::string notes;
  CheckKind kind = CheckKind::Ttl;
  std::string target;                          // URL, host:port, host:port/service, or the path of a program
  std::vector<std::string> arguments;          // of the program
  std::string method;                          // of HTTP; empty: GET
  std::map<std::string, std::string> headers;  // of HTTP
  std::string body;                            // of HTTP
  bool anyCertificate = false;                 // with TLS: whoever answers is believed
  Duration interval{};                         // between two runs; of a TTL its time to live, 0: for ever
  Duration timeout{};                          // of one run
  Duration deregisterAfter{};                  // a service that is critical for so long is removed; 0: never
  std::string serverName = {};  // with TLS: the name that the certificate must have; empty: the host
  // Registered apart from its service, as a maintenance is. It stays when the service is registered again.
  bool attached = false;
  // Since feature level 2:
  bool tls = false;          // of TCP and gRPC
  bool noRedirects = false;  // of HTTP: a redirect is judged by its own status
  // So many results in a row change the status; 0: the first does.
  std::uint32_t successesBeforePassing = 0, failuresBeforeWarning = 0, failuresBeforeCritical = 0;
  std::uint32_t outputBytes = 0;  // that are kept of what it says; 0: kMaxCheckOutput

  friend bool operator==(const CheckSpec&, const CheckSpec&) = default;
};

// What check `number` of `count` of a service is called when it has no id: "service:web-1", "service:web-1:2".
std::string defaultCheckId(const std::string& service, std::size_t number, std::size_t count);

// A maintenance is a check that fails until it is removed, and takes no reports. `service` empty: of the node.
std::string maintenanceCheckId(const std::string& service);
bool isMaintenance(std::string_view check);

// Empty when the specification may be stored, else one line that says what is wrong.
std::string checkCheckSpec(const CheckSpec& spec);

}  // namespace clusterkit
