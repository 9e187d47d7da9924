// /v1/catalog and /v1/health: the nodes and services, and their health.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "api/common/access_gate.hpp"
#include "api/common/router.hpp"
#include "api/common/shared_responses.hpp"
#include "consul/reads.hpp"
#include "consul/selection.hpp"
#include "consul/wire/catalog.hpp"
#include "consul/wire/parameters.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

// The selection of a list request: the last part of the path, and the query parameters.
struct Wanted {
  std::string name;
  NodeMeta nodeMeta;
  std::string near;  // the node whose entries come first; empty for none
  std::vector<std::string> tags;
  bool passing = false;
  // This stays text, because a compiled filter could hold megabytes while the client waits.
  std::string filter;
  Definitions definitions = Definitions::Hidden;
};

// Its routes run on the HTTP loop, and write large lists on the render thread. `api` and `gate` must outlive
// it.
class CatalogHandler {
 public:
  CatalogHandler(const facade::Cluster& api, const http::AccessGate& gate, std::string datacenter)
      : api_(api), gate_(gate), datacenter_(std::move(datacenter)) {}
  void addTo(http::Router& router);

 private:
  using Write = std::function<void(JsonText&, const ClusterState&, const Wanted&, Selection&)>;
  using Index = LogIndex (*)(const ClusterState&, const Wanted&);
  struct List {
    const filter::Field& fields;
    Write write;
    Index index;              // the index for blocking queries
    Index changedAt = index;  // the last change of any service that `write` reads
  };
  void addRead(http::Router& router, const char* pattern, List list,
               http::RequiredAccess need = http::RequiredAccess::read(AccessArea::Services));
  void read(http::Call& call, const List& list);
  using WriteEntry = std::function<void(JsonText&, const ClusterState&, const ServiceView&, const Wanted&)>;
  static Write instancesBy(WriteEntry write);
  void writeServiceNames(JsonText& json, const ClusterState& state, const Wanted& wanted,
                         Selection& selection) const;
  void writeNodes(JsonText& json, const ClusterState& state, const Wanted& wanted,
                  Selection& selection) const;
  void writeInstance(JsonText& json, const ClusterState& state, const ServiceView& instance) const;
  void writeNodeWithServices(JsonText& json, const ClusterState& state, const Wanted& wanted,
                             Selection& selection) const;
  void writeNodeWithServiceList(JsonText& json, const ClusterState& state, const Wanted& wanted,
                                Selection& selection) const;

  const facade::Cluster& api_;
  const http::AccessGate& gate_;
  const std::string datacenter_;
  http::SharedResponses responses_;
};

}  // namespace clusterkit::consul
