// Endpoints to the records for one question. Host names lead on: to other names of the zone, and to what the recursors have
// said. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "dns/endpoints.hpp"
#include "dns/record.hpp"

namespace clusterkit::dns {

// What a name of the zone stands for.
struct Found {
  Endpoints endpoints;
  std::uint32_t ttl = 0;
  Code code = Code::Fine;
};

class EndpointRecords {
 public:
  using Find = std::function<Found(const Name&)>;

  // All outlive it. `soa`: that of the zone, which ends a chain of aliases without addresses.
  EndpointRecords(const ClusterState& state, const Question& question, const Record& soa, Find find);

  Answer addresses(Found found);                    // A, AAAA and CNAME
  Answer servers(Found found, const Name& suffix);  // SRV; `suffix`: datacenter and domain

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
  std::vector<std::string> entered_;  // the names that have led here, in lower case
  std::map<std::string, HostAddresses> hosts_;
  std::size_t steps_ = 0;
};

}  // namespace clusterkit::dns
