// What the names of a cluster stand for: a question and a state to an answer. Reads no clock and no socket. One thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cluster/model/state.hpp"
#include "dns/known_names.hpp"
#include "dns/record.hpp"

namespace clusterkit::dns {

struct ZoneOptions {
  Name domain = {"consul"};
  std::string datacenter = "dc1";
  NodeId self;  // the name server
};

class Zone {
 public:
  explicit Zone(ZoneOptions options) : options_(std::move(options)) {}

  // Instances come in a stable order, so that an answer that is cut has always the same ones.
  Answer answer(const ClusterState& state, const Question& question);
  // No answer has changed since. It only rises.
  static LogIndex changedAt(const ClusterState& state);

 private:
  // Where clients connect to.
  struct Endpoint {
    std::string host;  // an address or a name
    std::string node;
    std::uint16_t priority = 1, weight = 1, port = 0;
    bool ownHost = true;  // the service has one of its own; otherwise that of its node
  };
  struct Place {  // of a question below the domain
    Name path;    // without datacenter and domain
    Name suffix;  // these two, as the question has them
  };

  Answer answerHere(const ClusterState& state, const Question& question, const Place& place);
  std::optional<std::vector<Endpoint>> resolve(const ClusterState& state, const Name& path, Type type);
  static Endpoint ofNode(const ClusterState& state, const NodeRecord& node);
  std::vector<Endpoint> instances(const ClusterState& state, std::string_view service,
                                  const std::vector<std::string>& tags, std::string_view node = {});
  std::optional<std::vector<Endpoint>> owners(const ClusterState& state, Name path, PartitionId partition);
  static std::vector<Endpoint> workers(const ClusterState& state, const Name& path);
  Answer records(const ClusterState& state, const Question& question, const Place& place,
                 const std::vector<Endpoint>& endpoints) const;
  Answer apex(const ClusterState& state, const Question& question) const;
  Answer pointer(const ClusterState& state, const Question& question);
  Answer nothing(const ClusterState& state, Code code, const Name& domain) const;

  const ZoneOptions options_;
  KnownNames names_;
};

}  // namespace clusterkit::dns
