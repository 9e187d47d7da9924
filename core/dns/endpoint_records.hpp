// Turns endpoints into the records for one question.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "dns/endpoints.hpp"
#include "dns/record.hpp"

namespace clusterkit::dns {

// Found is the result of resolving a name of the zone.
struct Found {
  Endpoints endpoints;
  std::uint32_t ttl = 0;
  Code code = Code::NoError;
};

// EndpointRecords follows the host names of endpoints, to other names of the zone and to the addresses that
// the recursors have returned. An object serves one question, and does no I/O.
class EndpointRecords {
 public:
  using Find = std::function<Found(const Name&)>;

  // `state`, `question` and `soa` must outlive the object. `soa` is the zone's SOA record, which ends a chain
  // of aliases that has no addresses. `find` resolves another name of the zone.
  EndpointRecords(const ClusterState& state, const Question& question, const Record& soa, Find find);

  Answer addresses(Found found);  // Builds the A, AAAA and CNAME records.
  // Builds the SRV records. `suffix` is the datacenter and the domain.
  Answer servers(Found found, const Name& suffix);

 private:
  bool isInZone(const Name& name) const { return endsWith(name, soa_.name); }
  Found enter(const Name& name);
  void enter(const Name& name, Found& found);
  const HostAddresses& addressesOf(const std::string& hostName);
  std::vector<std::string> addressesOf(const Endpoint& endpoint, std::uint32_t& ttl);
  std::vector<Record> addressRecords(const Name& owner, const Found& found);

  const ClusterState& state_;
  const Question& question_;
  const Record& soa_;
  const Find find_;
  std::vector<std::string> entered_;  // These names led to the current one. They are in lower case.
  std::map<std::string, HostAddresses> hosts_;
  std::size_t steps_ = 0;
};

}  // namespace clusterkit::dns
