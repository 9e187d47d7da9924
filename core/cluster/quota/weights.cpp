#include "cluster/quota/weights.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

namespace clusterkit {
namespace {

// The overhead in bytes of a list item, a map pair, an entry of a collection or an index, and a record with
// its first entries.
constexpr std::uint64_t kItem = 48, kPair = 128, kEntry = 256, kRecord = 1024;

std::uint64_t bytesIn(const std::string& text) { return text.size(); }
std::uint64_t bytesIn(const std::vector<std::string>& texts) {
  std::uint64_t bytes = 0;
  for (const std::string& text : texts) bytes += kItem + text.size();
  return bytes;
}
std::uint64_t bytesIn(const std::map<std::string, std::string>& pairs) {
  std::uint64_t bytes = 0;
  for (const auto& [name, value] : pairs) bytes += kPair + name.size() + value.size();
  return bytes;
}
std::uint64_t bytesInAll(const auto&... parts) { return (bytesIn(parts) + ...); }

}  // namespace

// A name is counted again for each index that has it in its keys.
std::uint64_t checkWeight(const CheckSpec& check) {
  return 2 * kEntry + kReservedOutputBytes + 2 * check.id.size() +
         bytesInAll(check.name, check.notes, check.target, check.arguments, check.method, check.headers,
                    check.body, check.serverName);
}

std::uint64_t serviceWeight(const ServiceRecord& service) {
  const ServiceSpec& spec = service.spec;
  std::uint64_t weight = kRecord + 3 * bytesInAll(service.node, spec.service, spec.id) +
                         bytesInAll(spec.address, spec.tags, spec.meta, service.nodeUuid);
  for (const TaggedAddress& one : service.taggedAddresses) weight += kPair + bytesInAll(one.tag, one.address);
  for (const ServiceCheck& check : service.checks)
    weight += checkWeight(check.spec) +
              (std::max<std::uint64_t>(check.output.size(), kReservedOutputBytes) - kReservedOutputBytes);
  return weight;
}

std::uint64_t sessionWeight(const SessionSpec& session) {
  std::uint64_t weight = kRecord + bytesInAll(session.name, session.node, session.consulTtl);
  for (const std::string& check : session.checks) weight += kEntry + session.node.size() + 2 * check.size();
  return weight;
}

std::uint64_t lockWeight(std::string_view key) { return 2 * kEntry + 4 * key.size(); }

std::uint64_t tokenWeight(std::string_view name, const AccessToken& token) {
  std::uint64_t weight = 2 * kEntry + name.size() + token.createdBy.size();
  for (const AccessRule& rule : token.rules) weight += kItem + rule.prefix.size();
  return weight + kItem * token.formerSecrets.size();
}

std::uint64_t queryWeight(const PreparedQuery& query) {
  return kRecord + 2 * query.name.size() +
         bytesInAll(query.regexp, query.service, query.tags, query.nodeMeta, query.serviceMeta,
                    query.ignoredChecks, query.near, query.dnsTtl, query.datacenters);
}

}  // namespace clusterkit
