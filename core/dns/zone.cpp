#include "dns/zone.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <optional>
#include <stdexcept>

#include "base/text.hpp"
#include "base/units.hpp"
#include "cluster/codec/upgrade.hpp"
#include "cluster/model/services.hpp"
#include "discovery/queries.hpp"
#include "dns/group_names.hpp"

namespace clusterkit::dns {
namespace {

constexpr std::size_t kMaxText = 255;

std::optional<std::uint32_t> parseUnsigned(std::string_view text, int base) {
  std::uint32_t number = 0;
  const auto [end, fault] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  return fault == std::errc() && end == text.data() + text.size() && !text.empty() ? std::optional(number)
                                                                                   : std::nullopt;
}

// Returns the address of a reverse name: "7.0.0.10.in-addr.arpa" is 10.0.0.7. For IPv6, each label is half a
// byte. Returns an empty string for any other name.
std::string reversedAddress(const Name& name) {
  std::string digits, bytes;
  if (name.size() == kIpv4Bytes + 2 && endsWith(name, {"in-addr", "arpa"})) {
    for (std::size_t i = kIpv4Bytes; i-- > 0;) {
      const auto byte = parseUnsigned(name[i], 10);
      if (!byte || *byte > 255) return {};
      bytes += static_cast<char>(*byte);
    }
    return bytes;
  }
  if (name.size() != 2 * kIpv6Bytes + 2 || !endsWith(name, {"ip6", "arpa"})) return {};
  for (std::size_t i = 2 * kIpv6Bytes; i-- > 0;) digits += name[i];
  return digits.size() == 2 * kIpv6Bytes ? bytesOfHex(lowered(digits)).value_or("") : std::string();
}

// An empty non-terminal has no records, but has names below it. NXDOMAIN would deny them all (RFC 8020).
bool isEmptyNonTerminal(const ClusterState& state, const Name& path, std::string_view datacenter) {
  if (equalsIgnoreCase(path.back(), "group")) return isAboveWorkers(state, {path.begin(), path.end() - 1});
  if (path.size() == 2)
    return path[0].starts_with('_') &&
           (equalsIgnoreCase(path[1], "service") || equalsIgnoreCase(path[1], "query"));
  const std::array<std::string_view, 7> kinds = {"service", "query", "node",    "partition",
                                                 "key",     "addr",  datacenter};
  const auto isKind = [&path](std::string_view kind) { return equalsIgnoreCase(path[0], kind); };
  return path.size() == 1 && (path[0].starts_with('_') || std::any_of(kinds.begin(), kinds.end(), isKind));
}

bool isProtocol(std::string_view label) {
  return equalsIgnoreCase(label, "_tcp") || equalsIgnoreCase(label, "_udp");
}

Endpoints resolveService(const ClusterState& state, const Name& path, Type type) {
  // RFC 2782 names look like _web._tcp. A word other than tcp or udp is a tag. An SRV question may omit
  // "service".
  const bool named = equalsIgnoreCase(path.back(), "service");
  const std::size_t labels = path.size() - (named ? 1 : 0);
  if (labels == 2 && path[0].starts_with('_') && path[1].starts_with('_') && (named || type == Type::Srv)) {
    const std::string_view service = std::string_view(path[0]).substr(1),
                           tag = std::string_view(path[1]).substr(1);
    return endpointsOfService(state, service, isProtocol(path[1]) ? std::nullopt : std::optional(tag));
  }
  if (!named || labels == 0) return {};
  // Both tags and service names may contain dots. The shortest service name that exists wins.
  std::size_t name = labels - 1;
  while (name > 0 && spellingsOf(state, joined(path, name, labels - name)).empty()) --name;
  const std::string tag = joined(path, 0, name);
  return endpointsOfService(state, joined(path, name, labels - name),
                            tag.empty() ? std::nullopt : std::optional<std::string_view>(tag));
}

std::vector<std::string> textsOfNode(const ClusterState& state, std::string_view node) {
  std::vector<std::string> texts;
  if (const NodeRecord* member = state.findNode(node)) {
    if (!member->spec.zone.empty()) texts.push_back("zone=" + member->spec.zone);
  } else if (const ServiceRecord* own = findService(state, node, "")) {
    for (const auto& [key, value] : own->spec.meta) texts.push_back(key + "=" + value);
  }
  return texts;
}

}  // namespace

Answer Zone::answer(const ClusterState& state, const Question& question) {
  const Name& name = question.name;
  if (!endsWith(name, options_.domain)) return pointer(state, question);
  if (!state.exists() || isMigrating(state)) return {Code::ServFail};
  if (name.size() == options_.domain.size()) return apex(state, question);
  const Place place = placeOf(name);
  const Name domain(place.suffix.begin() + 1, place.suffix.end());
  const Record soa = soaOf(state, domain, domain);
  Found found = find(state, place.path, question.type);
  if (found.endpoints.empty()) return {found.code, {}, {soa}};
  const std::string_view node = found.endpoints.front().node;
  EndpointRecords records(state, question, soa, [&](const Name& host) {
    return host.size() == domain.size() ? Found{} : find(state, placeOf(host).path, Type::A);
  });
  const Type type = question.type;
  Answer answer;
  if (wants(type, Type::A) || type == Type::Aaaa || type == Type::Cname)
    answer = records.addresses(std::move(found));
  else if (type == Type::Srv && !equalsIgnoreCase(place.path.back(), "addr"))
    answer = records.servers(std::move(found), place.suffix);
  const bool isAlias = !answer.answers.empty() && answer.answers.front().type == Type::Cname;
  if (wants(type, Type::Txt) && !isAlias && equalsIgnoreCase(place.path.back(), "node"))
    for (const std::string& text : textsOfNode(state, node))
      answer.answers.push_back({.name = name,
                                .type = Type::Txt,
                                .text = text.substr(0, kMaxText),
                                .ttl = options_.ttl,
                                .standing = {1, 1}});
  if (!isAlias) answer.authority.assign(answer.answers.empty() ? 1 : 0, soa);
  return answer;
}

LogIndex Zone::changedAt(const ClusterState& state) {
  return std::max(
      {state.topologyIndex, state.serviceIndex.checkedAt, state.groupsChangedAt, state.queryIndex.changedAt});
}

Zone::Place Zone::placeOf(const Name& name) const {
  const auto own = static_cast<std::ptrdiff_t>(name.size() - options_.domain.size());
  Place place{{name.begin(), name.begin() + own}, {name.begin() + own, name.end()}};
  std::string datacenter = options_.datacenter;
  if (place.path.size() > 1 && equalsIgnoreCase(place.path.back(), datacenter)) {
    datacenter = place.path.back();
    place.path.pop_back();
  }
  place.suffix.insert(place.suffix.begin(), std::move(datacenter));
  return place;
}

// A name without a healthy endpoint does not exist.
Found Zone::find(const ClusterState& state, const Name& path, Type type) {
  const bool isQuery = path.size() > 1 && equalsIgnoreCase(path.back(), "query");
  Found found = isQuery ? resolveQuery(state, path) : Found{resolve(state, path, type), options_.ttl};
  if (found.code == Code::NoError && found.endpoints.empty() &&
      !isEmptyNonTerminal(state, path, options_.datacenter))
    found.code = Code::NxDomain;
  return found;
}

Endpoints Zone::resolve(const ClusterState& state, const Name& path, Type type) {
  const std::string& kind = path.back();
  const std::size_t rest = path.size() - 1;
  if (rest == 0)
    return equalsIgnoreCase(kind, "ns") ? Endpoints{endpointOfNode(state, options_.self)} : Endpoints();
  if (equalsIgnoreCase(kind, "addr") && rest == 1) {
    const std::string address = bytesOfHex(lowered(path.front())).value_or("");
    if (address.size() != kIpv4Bytes && address.size() != kIpv6Bytes) return {};
    return {Endpoint{address}};
  }
  if (equalsIgnoreCase(kind, "node")) {
    const std::string* node = names_.nodeCalled(state, joined(path, 0, rest));
    return node != nullptr ? Endpoints{endpointOfNode(state, *node)} : Endpoints();
  }
  if (equalsIgnoreCase(kind, "group")) return endpointsOfWorkers(state, {path.begin(), path.end() - 1});
  const std::string last = lowered(path[rest - 1]);
  if (equalsIgnoreCase(kind, "partition") && last.starts_with('p')) {
    const auto number = parseUnsigned(std::string_view(last).substr(1), 10);
    if (!number || *number >= state.partitions->partitionCount()) return {};
    return endpointsOfOwners(state, {path.begin(), path.end() - 2}, PartitionId(*number));
  }
  if (equalsIgnoreCase(kind, "key") && last.size() == 8) {
    const auto hash = parseUnsigned(last, 16);
    if (!hash) return {};
    return endpointsOfOwners(state, {path.begin(), path.end() - 2},
                             PartitionId(*hash % state.partitions->partitionCount()));
  }
  return resolveService(state, path, type);
}

// Resolvers change the case of letters, so a template gets the name in lower case.
Found Zone::resolveQuery(const ClusterState& state, const Name& path) const {
  const bool byRfc2782 = path.size() == 3 && path[0].starts_with('_') && isProtocol(path[1]);
  std::optional<PreparedQuery> query;
  try {
    query = discovery::findQuery(state,
                                 lowered(byRfc2782 ? path[0].substr(1) : joined(path, 0, path.size() - 1)));
  } catch (const std::invalid_argument&) {  // A node with another version of RE2 accepted the template.
    return {.endpoints = {}, .code = Code::ServFail};
  }
  if (!query) return {};
  Found found{endpointsOfQuery(state, *query, options_.self), options_.ttl};
  if (const auto ttl = parseGoDuration(query->dnsTtl))
    found.ttl = static_cast<std::uint32_t>(std::min<std::int64_t>(*ttl / std::chrono::seconds(1), INT32_MAX));
  return found;
}

Answer Zone::apex(const ClusterState& state, const Question& question) const {
  const Record soa = soaOf(state, question.name, question.name);
  Answer answer;
  if (wants(question.type, Type::Ns)) {
    Record server{
        .name = question.name, .type = Type::Ns, .target = Name{"ns"} + question.name, .ttl = options_.ttl};
    if (const Endpoint self = endpointOfNode(state, options_.self); !self.address.empty())
      server.glue = {self.address};
    answer.answers.push_back(std::move(server));
  }
  if (wants(question.type, Type::Soa)) answer.answers.push_back(soa);
  if (answer.answers.empty()) answer.authority.push_back(soa);
  return answer;
}

// Outside the domain, only the reverse names of nodes are served. Each is a zone of its own.
Answer Zone::pointer(const ClusterState& state, const Question& question) {
  const std::string address = reversedAddress(question.name);
  if (address.empty()) return {Code::Refused};
  if (!state.exists() || isMigrating(state)) return {Code::ServFail};
  const std::vector<std::string>& nodes = names_.nodesAt(state, address);
  if (nodes.empty()) return {Code::Refused};
  Answer answer;
  for (const std::string& node : nodes) {
    const Name target = labelsOf(node) + Name{"node", options_.datacenter} + options_.domain;
    if (wants(question.type, Type::Ptr) && isValid(target))
      answer.answers.push_back(
          {.name = question.name, .type = Type::Ptr, .target = target, .ttl = options_.ttl});
  }
  if (answer.answers.empty())
    (question.type == Type::Soa ? answer.answers : answer.authority)
        .push_back(soaOf(state, question.name, options_.domain));
  return answer;
}

// The SOA record names the zone's authoritative server.
Record Zone::soaOf(const ClusterState& state, const Name& zone, const Name& domain) const {
  const auto serial = static_cast<std::uint32_t>(state.appliedIndex.value);
  return {.name = zone, .type = Type::Soa, .target = domain, .serial = serial, .ttl = options_.ttl};
}

}  // namespace clusterkit::dns
