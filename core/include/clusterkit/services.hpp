// Service discovery: a program registers its own services, and finds others by name.
//
//   clusterkit::Services services({"127.0.0.1:8080"});
//   services.add({.name = "web", .port = 9000, .checks = {{.http = "http://127.0.0.1:9000/health"}}});
//   for (const clusterkit::Service& mail : services.find("mail"))
//     std::cout << mail.address << ":" << mail.port << "\n";
//
// Services is thread-safe. A failed call throws ClientError. For an instance that keeps itself registered,
// see registration.hpp. For a list that keeps itself current, see service_watch.hpp.
#pragma once

#include <clusterkit/client.hpp>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace clusterkit {

// A health check, which the node runs. Set one of `http`, `tcp`, `ttl` and `grpc`.
struct NewCheck {
  std::string http{};  // a URL: 2xx is passing, 429 a warning
  std::string tcp{};   // a "host:port" that must accept a connection
  Duration ttl{};      // the service must call report() at least this often
  Duration interval = std::chrono::seconds(10), timeout = std::chrono::seconds(10);
  Duration deregisterAfter{};   // removes a service that is critical for this long; 0 means never
  std::string grpc{};           // "host:port" or "host:port/service"; must report SERVING over gRPC
  bool tls = false;             // uses TLS for a tcp or grpc check
  std::string serverName{};     // with TLS: the name that the certificate must have; empty: the host
  bool anyCertificate = false;  // with TLS: skips the verification of the certificate
  bool noRedirects = false;     // with http: treats a redirect as critical
  // The status changes after this many consecutive results; with 0, after the first. If failuresBeforeWarning
  // is 0, failures cause no warning status.
  std::uint32_t successesBeforePassing = 0, failuresBeforeWarning = 0, failuresBeforeCritical = 0;
  std::uint32_t outputBytes = 0;  // how much of the check's output is kept; 0 means 4096
};

struct NewService {
  std::string name;
  std::string id{};       // unique on its node; empty: the name, or NAME@ADDRESS:PORT if cluster-wide
  std::string address{};  // host; empty: that of the node
  std::uint16_t port = 0;
  std::vector<std::string> tags{};
  std::map<std::string, std::string> meta{};
  std::vector<NewCheck> checks{};  // without checks, the service is healthy while its node is
};

enum class ServiceStatus : std::uint8_t { Passing, Warning, Critical };

struct Service {
  std::string name, id, node;
  std::string address;  // host
  std::uint16_t port = 0;
  std::vector<std::string> tags;
  std::map<std::string, std::string> meta;
  ServiceStatus status = ServiceStatus::Passing;
};

class Services {
 public:
  // Takes the "host:port" addresses of nodes. The first must be the local node, which owns this program's
  // services and runs their checks. The others are used only to find services and for cluster-wide
  // instances, when the first does not respond.
  explicit Services(std::vector<std::string> addresses, ClientOptions options = {});
  ~Services();
  Services(const Services&) = delete;
  Services& operator=(const Services&) = delete;

  // Registers the service, or replaces the one with the same id.
  void add(const NewService& service);
  // Acts as add(), but the id is unique in the cluster, so any node can serve the instance. This object's
  // report() and remove() use all addresses for the instance, until add() replaces it. So does this call,
  // unless the service has a check that its node must run.
  // The service needs an address. If it has no id, this object's later calls
  // without an id mean this instance.
  void addClusterWide(const NewService& service);
  // Deregisters the service. Returns false if it was not registered.
  bool remove(const std::string& name, const std::string& id = "");
  // Reports the status of the service's TTL check. The service must have exactly one such check. The first
  // 2 KiB of `note` become the check's output.
  void report(const std::string& name, ServiceStatus status, const std::string& note = "",
              const std::string& id = "");

  enum class Want : std::uint8_t { Passing, All };
  // Returns the matching instances of the service, sorted by node and then by id.
  std::vector<Service> find(const std::string& name, const std::vector<std::string>& tags = {},
                            Want want = Want::Passing) const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
