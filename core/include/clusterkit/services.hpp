// Services that programs find by name: this program registers itself, and finds others.
//
//   clusterkit::Services services({"127.0.0.1:8080"});
//   services.add({.name = "web", .port = 9000, .checks = {{.http = "http://127.0.0.1:9000/health"}}});
//   for (const clusterkit::Service& mail : services.find("mail")) std::cout << mail.address << ":" << mail.port << "\n";
//
// Thread-safe. What fails throws ClientError.
#pragma once

#include <clusterkit/client.hpp>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace clusterkit {

// How the node sees that a service is well, by one of `http`, `tcp`, `ttl` and `grpc`.
struct NewCheck {
  std::string http{};  // a URL: 2xx is passing, 429 a warning
  std::string tcp{};   // "host:port" takes a connection
  Duration ttl{};      // the service says so itself, by report(), at least so often
  Duration interval = std::chrono::seconds(10), timeout = std::chrono::seconds(10);
  Duration deregisterAfter{};  // removes a service that is critical for so long; 0: never
  // From here on: the cluster needs feature level 2 for all but `serverName` and `anyCertificate`.
  std::string grpc{};           // "host:port" or "host:port/service": gRPC's health service says SERVING
  bool tls = false;             // of tcp and grpc
  std::string serverName{};     // with TLS: the name that the certificate must have; empty: the host
  bool anyCertificate = false;  // with TLS: whoever answers is believed
  bool noRedirects = false;     // of http: a redirect is critical
  // So many results in a row change the status; 0: the first does. Without failuresBeforeWarning, failures give no warning.
  std::uint32_t successesBeforePassing = 0, failuresBeforeWarning = 0, failuresBeforeCritical = 0;
  std::uint32_t outputBytes = 0;  // that are kept of what the check says; 0: 4096
};

struct NewService {
  std::string name;
  std::string id{};       // unique on its node; empty: the name
  std::string address{};  // host; empty: that of the node
  std::uint16_t port = 0;
  std::vector<std::string> tags{};
  std::map<std::string, std::string> meta{};
  std::vector<NewCheck> checks{};  // none: it is well while its node is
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
  // "host:port" of nodes, first the one beside this program: services belong to it, and it checks them. The others are
  // asked only for services of the cluster, when it does not answer.
  explicit Services(std::vector<std::string> addresses, ClientOptions options = {});
  ~Services();
  Services(const Services&) = delete;
  Services& operator=(const Services&) = delete;

  void add(const NewService& service);                               // or replaces the one with this id
  bool remove(const std::string& name, const std::string& id = "");  // false: it was not there
  // Of a service whose only check with a time to live is meant.
  void report(const std::string& name, ServiceStatus status, const std::string& note = "",
              const std::string& id = "");

  enum class Want : std::uint8_t { Passing, All };
  // By node, then by id.
  std::vector<Service> find(const std::string& name, const std::vector<std::string>& tags = {},
                            Want want = Want::Passing) const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
