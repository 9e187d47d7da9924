// What the names of a cluster stand for: a question and a state to an answer. Reads no clock and no socket. One thread.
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
  NodeId self;            // the name server
  std::uint32_t ttl = 0;  // seconds that others may keep an answer
};

class Zone {
 public:
  explicit Zone(ZoneOptions options) : options_(std::move(options)) {}

  // Instances come in a stable order, so that an answer that is cut has always the same ones.
  Answer answer(const ClusterState& state, const Question& question);
  // No answer has changed since, but for the addresses of outside hosts. It only rises.
  static LogIndex changedAt(const ClusterState& state);

 private:
  struct Place {  // of a name in the domain
    Name path;    // without datacenter and domain
    Name suffix;  // these two, as the name has them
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
