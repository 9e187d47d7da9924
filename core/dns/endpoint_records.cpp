#include "dns/endpoint_records.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/text.hpp"

namespace clusterkit::dns {
namespace {

constexpr std::size_t kMaxChain = 8;
constexpr std::size_t kMaxSteps = 16'384;  // One response follows at most this many names and endpoints.
constexpr std::size_t kMaxPerHost = 64;    // A host name of the zone gives at most this many addresses.
constexpr std::uint64_t kShares = 720;     // Weights are scaled by this, so several addresses can share one.

// Returns the host name that all endpoints share, or an empty string.
std::string commonHostName(const Endpoints& endpoints) {
  std::string common;
  for (const Endpoint& one : endpoints) {
    if (!one.address.empty()) return {};
    if (common.empty()) common = one.hostName;
    if (!one.hostName.empty() && !equalsIgnoreCase(one.hostName, common)) return {};
  }
  return common;
}

// RecordSet keeps one record per value, and adds up the weights of duplicates within a rank.
class RecordSet {
 public:
  void add(const std::string& value, Record record, discovery::Standing standing) {
    const auto [place, isNew] = places_.emplace(value, records.size());
    record.standing = standing;
    if (isNew) return records.push_back(std::move(record));
    discovery::Standing& first = records[place->second].standing;
    if (first.rank == standing.rank) first.weight += standing.weight;
  }

  std::vector<Record> records;

 private:
  std::map<std::string, std::size_t> places_;
};

std::vector<Record> withTtl(std::vector<Record> records, std::uint32_t ttl) {
  for (Record& record : records) record.ttl = ttl;
  return records;
}

// Keeps one address family. Otherwise HAProxy could give the other family to one of two servers with the same
// target.
std::vector<std::string> glueAmong(std::vector<std::string> addresses) {
  const auto isIpv6 = [](const std::string& address) { return address.size() == kIpv6Bytes; };
  if (!std::ranges::all_of(addresses, isIpv6)) std::erase_if(addresses, isIpv6);
  return addresses;
}

}  // namespace

EndpointRecords::EndpointRecords(const ClusterState& state, const Question& question, const Record& soa,
                                 Find find)
    : state_(state), question_(question), soa_(soa), find_(std::move(find)) {}

// A name with a single host name is an alias of it. The server follows aliases within its zone (RFC 1034,
// 4.3.2).
Answer EndpointRecords::addresses(Found found) {
  Answer answer;
  Name owner = question_.name;
  enter(owner, found);
  for (std::string host = commonHostName(found.endpoints); !host.empty();
       host = commonHostName(found.endpoints)) {
    const Name target = labelsOf(host);
    answer.answers.push_back(
        {.name = std::exchange(owner, target), .type = Type::Cname, .target = target, .ttl = found.ttl});
    if (question_.type == Type::Cname || question_.type == Type::Any) return answer;
    if (!isInZone(owner)) break;
    found = enter(owner);
  }
  const bool isOutside = !isInZone(owner);
  std::vector<Record> records = addressRecords(owner, found);
  if (!records.empty() && isOutside && records.front().type == Type::Cname) return answer;
  if (records.empty() && !isOutside) answer.authority.push_back(soa_);
  answer.code = found.code;
  answer.answers.insert(answer.answers.end(), std::make_move_iterator(records.begin()),
                        std::make_move_iterator(records.end()));
  return answer;
}

// Returns the addresses of all endpoints. If no address is known in any family, returns the host names as
// alternative aliases.
std::vector<Record> EndpointRecords::addressRecords(const Name& owner, const Found& found) {
  RecordSet set;
  std::uint32_t ttl = found.ttl;
  bool anyAddress = false;
  for (const Endpoint& one : found.endpoints) {
    if (set.records.size() >= question_.enough) break;
    std::vector<std::string> addresses = addressesOf(one, ttl);
    anyAddress |= !addresses.empty();
    std::erase_if(addresses,
                  [this](const std::string& address) { return !wants(question_.type, typeOf(address)); });
    for (const std::string& address : addresses)
      set.add(address, {owner, typeOf(address), address},
              {one.standing.rank, (one.standing.weight * kShares + addresses.size() - 1) / addresses.size()});
  }
  if (anyAddress) return withTtl(std::move(set.records), ttl);
  for (const Endpoint& one : found.endpoints)
    if (!one.hostName.empty())
      set.add(lowered(one.hostName), {owner, Type::Cname, {}, labelsOf(one.hostName)}, one.standing);
  return withTtl(std::move(set.records), ttl);
}

Answer EndpointRecords::servers(Found found, const Name& suffix) {
  enter(question_.name, found);
  std::vector<Record> records;
  std::uint32_t ttl = found.ttl;
  for (const Endpoint& one : found.endpoints) {
    if (records.size() >= question_.enough) break;
    Record record{question_.name, Type::Srv};
    if (one.address.empty()) {
      record.target = labelsOf(one.hostName);
      record.glue = glueAmong(addressesOf(one, ttl));
    } else {
      if (!one.ownHost) record.target = labelsOf(one.node) + Name{"node"} + suffix;
      if (one.ownHost || !isValid(record.target))
        record.target = Name{hexOfBytes(one.address), "addr"} + suffix;
      // The glue is repeated even if another instance has the same address: HAProxy uses one per server.
      record.glue = {one.address};
    }
    if (record.target.empty() || !isValid(record.target)) continue;
    record.priority = one.priority;
    record.weight = static_cast<std::uint16_t>(std::min<std::uint64_t>(one.standing.weight, UINT16_MAX));
    record.port = one.port;
    record.standing = one.standing;
    records.push_back(std::move(record));
  }
  return {Code::NoError, withTtl(std::move(records), ttl)};
}

Found EndpointRecords::enter(const Name& name) {
  Found found = steps_ < kMaxSteps && entered_.size() < kMaxChain ? find_(name) : Found{};
  steps_ += 1 + found.endpoints.size();
  enter(name, found);
  return found;
}

// A host name that forms a loop resolves to the instance's node, because some services register their own
// name as their address.
void EndpointRecords::enter(const Name& name, Found& found) {
  entered_.push_back(lowered(joined(name, 0, name.size())));
  const auto leadsBack = [this](const Endpoint& one) {
    return !one.hostName.empty() && std::ranges::find(entered_, lowered(one.hostName)) != entered_.end();
  };
  for (Endpoint& one : found.endpoints) {
    if (!leadsBack(one)) continue;
    Endpoint node = endpointOfNode(state_, one.node);
    if (leadsBack(node)) node.hostName.clear();
    one = {node.address, node.otherAddress, node.hostName, one.node,
           false,        one.port,          one.priority,  one.standing};
  }
}

std::vector<std::string> EndpointRecords::addressesOf(const Endpoint& endpoint, std::uint32_t& ttl) {
  if (!endpoint.otherAddress.empty()) return {endpoint.address, endpoint.otherAddress};
  if (!endpoint.address.empty()) return {endpoint.address};
  if (endpoint.hostName.empty()) return {};
  const HostAddresses& host = addressesOf(lowered(endpoint.hostName));
  ttl = std::min(ttl, host.ttl);
  return host.addresses;
}

const HostAddresses& EndpointRecords::addressesOf(const std::string& hostName) {
  if (const auto known = hosts_.find(hostName); known != hosts_.end()) return known->second;
  HostAddresses host{{}, UINT32_MAX};
  if (const Name name = labelsOf(hostName); isInZone(name)) {
    const Found found = enter(name);
    host.ttl = found.ttl;
    for (const Endpoint& one : found.endpoints) {
      if (host.addresses.size() >= kMaxPerHost) break;
      for (std::string& address : addressesOf(one, host.ttl))
        if (std::ranges::find(host.addresses, address) == host.addresses.end())
          host.addresses.push_back(std::move(address));
    }
    entered_.pop_back();
  } else if (hostName == "localhost") {  // RFC 6761, 6.3
    host.addresses = {endpointAt("127.0.0.1").address, endpointAt("::1").address};
  } else if (const HostAddresses* outside = question_.outside ? question_.outside(hostName) : nullptr) {
    host = *outside;
  }
  return hosts_[hostName] = std::move(host);
}

}  // namespace clusterkit::dns
