// Services that applications find by name: what an instance is. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit {

inline constexpr std::size_t kMaxServiceNameBytes = 128;
inline constexpr std::size_t kMaxServicesPerNode = 256;
inline constexpr std::size_t kMaxServiceTags = 64;  // in a configuration, and below feature level 2
inline constexpr std::size_t kMaxServiceMeta = 64;

// A service as its node's configuration names it, or as somebody registers it at run time.
struct ServiceSpec {
  std::string service;                      // "http", "orders"
  std::string id;                           // empty: idOnNode() names it
  std::string address;                      // host, empty: the node's own
  std::uint32_t port = 0;                   // 0: part of `address`, or none
  std::vector<std::string> tags;            // in the order given
  std::map<std::string, std::string> meta;  // free for the application

  friend bool operator==(const ServiceSpec&, const ServiceSpec&) = default;
};

enum class Passing : std::uint8_t { No, Yes };

// An instance as events tell of it.
struct ServiceInstance {
  ServiceSpec spec;  // `id` filled
  std::string node;  // node id
  Passing passing = Passing::Yes;

  friend bool operator==(const ServiceInstance&, const ServiceInstance&) = default;
};

// Empty when the specification may be stored, else one line that says what is wrong.
std::string checkServiceSpec(const ServiceSpec& spec);

// More than 64, or one of more than 1024 bytes: that needs feature level 2.
bool hasWideTags(const ServiceSpec& spec);

// The instance of `spec` on node `nodeId`.
ServiceInstance instanceOn(std::string_view nodeId, const ServiceSpec& spec, Passing passing);

// What a service is known by on its node: its id, or its own name.
const std::string& idOnNode(const ServiceSpec& spec);

// Orders instances by service and id. Names hold no NUL, so no two pairs share a key.
std::string serviceKey(std::string_view service, std::string_view id);

// 1 to 128 bytes, and up to 1024, without control characters.
bool isServiceName(std::string_view text);
bool isServiceText(std::string_view text);

}  // namespace clusterkit
