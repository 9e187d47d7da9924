// Answers DNS questions from the cluster state.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "cluster/model/state.hpp"
#include "dns/endpoint_records.hpp"
#include "dns/known_names.hpp"
#include "dns/record.hpp"

namespace clusterkit::dns {

struct ZoneOptions {
  Name domain = {"consul"};
  std::string datacenter = "dc1";
  NodeId self;            // This node is the zone's name server.
  std::uint32_t ttl = 0;  // Resolvers may cache an answer for this many seconds.
};

// Zone reads no clock and no socket. It caches an index of the nodes, so use it from one thread.
class Zone {
 public:
  explicit Zone(ZoneOptions options) : options_(std::move(options)) {}

  // Returns the records and the response code. Instances come in a stable order, so a truncated response
  // always contains the same ones.
  Answer answer(const ClusterState& state, const Question& question);
  // Returns a log index after which no answer has changed, except for the addresses of external hosts. The
  // index never decreases.
  static LogIndex changedAt(const ClusterState& state);

 private:
  struct Place {  // Place is a name of the domain, split in two.
    Name path;    // These labels precede the datacenter and the domain.
    Name suffix;  // These are the datacenter and the domain, as the name spells them.
  };

  Place placeOf(const Name& name) const;
  Found find(const ClusterState& state, const Name& path, Type type);
  Endpoints resolve(const ClusterState& state, const Name& path, Type type);
  Found resolveQuery(const ClusterState& state, const Name& path) const;
  Answer apex(const ClusterState& state, const Question& question) const;
  Answer pointer(const ClusterState& state, const Question& question);
  Record soaOf(const ClusterState& state, const Name& zone, const Name& domain) const;

  const ZoneOptions options_;
  KnownNames names_;
};

}  // namespace clusterkit::dns
