#include "dns/zone.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <set>

#include "base/text.hpp"
#include "cluster/model/services.hpp"
#include "dns/group_names.hpp"
#include "net/address.hpp"

namespace clusterkit::dns {
namespace {

constexpr std::size_t kIpv4 = 4, kIpv6 = 16, kMostText = 255;

std::optional<std::uint32_t> numberIn(std::string_view text, int base) {
  std::uint32_t number = 0;
  const auto [end, fault] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  return fault == std::errc() && end == text.data() + text.size() && !text.empty() ? std::optional(number)
                                                                                   : std::nullopt;
}

std::string toHex(std::string_view bytes) {
  static constexpr char kDigits[] = "0123456789abcdef";
  std::string text;
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    text += kDigits[byte >> 4];
    text += kDigits[byte & 15];
  }
  return text;
}

std::string bytesIn(std::string_view hex) {
  std::string bytes;
  for (std::size_t i = 0; i + 1 < hex.size(); i += 2) {
    const auto byte = numberIn(hex.substr(i, 2), 16);
    if (!byte) return {};
    bytes += static_cast<char>(*byte);
  }
  return hex.size() % 2 == 0 ? bytes : std::string();
}

Type typeOf(const std::string& address) { return address.size() == kIpv4 ? Type::A : Type::Aaaa; }
bool wants(Type asked, Type has) { return asked == has || asked == Type::Any; }

// "7.0.0.10.in-addr.arpa" is 10.0.0.7; of IPv6 each half byte is a label.
std::string reversedAddress(const Name& name) {
  std::string digits, bytes;
  if (name.size() == kIpv4 + 2 && endsWith(name, {"in-addr", "arpa"})) {
    for (std::size_t i = kIpv4; i-- > 0;) {
      const auto byte = numberIn(name[i], 10);
      if (!byte || *byte > 255) return {};
      bytes += static_cast<char>(*byte);
    }
    return bytes;
  }
  if (name.size() != 2 * kIpv6 + 2 || !endsWith(name, {"ip6", "arpa"})) return {};
  for (std::size_t i = 2 * kIpv6; i-- > 0;) digits += name[i];
  return digits.size() == 2 * kIpv6 ? bytesIn(digits) : std::string();
}

// Has no records, but names below it. NXDOMAIN would deny them all (RFC 8020).
bool isEmptyNonTerminal(const ClusterState& state, const Name& path, std::string_view datacenter) {
  if (equalsIgnoreCase(path.back(), "group")) return isAboveWorkers(state, {path.begin(), path.end() - 1});
  if (path.size() == 2) return path[0].starts_with('_') && equalsIgnoreCase(path[1], "service");
  const std::array<std::string_view, 6> kinds = {"service", "node", "partition", "key", "addr", datacenter};
  const auto isKind = [&path](std::string_view kind) { return equalsIgnoreCase(path[0], kind); };
  return path.size() == 1 && (path[0].starts_with('_') || std::any_of(kinds.begin(), kinds.end(), isKind));
}

}  // namespace

Answer Zone::answer(const ClusterState& state, const Question& question) {
  const Name& name = question.name;
  if (!endsWith(name, options_.domain)) {
    const bool reverse = endsWith(name, {"in-addr", "arpa"}) || endsWith(name, {"ip6", "arpa"});
    return reverse ? pointer(state, question) : Answer{Code::Refused, {}, {}, {}};
  }
  if (!state.exists()) return {Code::Broken, {}, {}, {}};
  const auto own = static_cast<std::ptrdiff_t>(name.size() - options_.domain.size());
  Place place{{name.begin(), name.begin() + own}, {name.begin() + own, name.end()}};
  if (place.path.empty()) return apex(state, question);
  std::string datacenter = options_.datacenter;
  if (place.path.size() > 1 && equalsIgnoreCase(place.path.back(), datacenter)) {
    datacenter = place.path.back();
    place.path.pop_back();
  }
  place.suffix.insert(place.suffix.begin(), std::move(datacenter));
  return answerHere(state, question, place);
}

LogIndex Zone::changedAt(const ClusterState& state) {
  return std::max({state.topologyIndex, state.serviceIndex.checkedAt, state.groupsChangedAt});
}

Answer Zone::answerHere(const ClusterState& state, const Question& question, const Place& place) {
  const Name domain(place.suffix.begin() + 1, place.suffix.end());
  if (place.path.size() == 1 && equalsIgnoreCase(place.path.back(), "ns"))
    return records(state, question, place, {{hostOfNode(state, options_.self), options_.self}});
  if (place.path.size() == 2 && equalsIgnoreCase(place.path.back(), "addr")) {
    const std::string address = bytesIn(lowered(place.path.front()));
    if (address.size() != kIpv4 && address.size() != kIpv6) return nothing(state, Code::NoSuchName, domain);
    if (!wants(question.type, typeOf(address))) return nothing(state, Code::Fine, domain);
    return {Code::Fine, {{question.name, typeOf(address), address}}, {}, {}};
  }
  const auto endpoints = resolve(state, place.path, question.type);
  if (!endpoints || endpoints->empty())
    return nothing(state,
                   isEmptyNonTerminal(state, place.path, options_.datacenter) ? Code::Fine : Code::NoSuchName,
                   domain);
  Answer answer = records(state, question, place, *endpoints);
  const bool ofNode = equalsIgnoreCase(place.path.back(), "node");
  if (ofNode && wants(question.type, Type::Txt)) {
    const NodeRecord* member = state.findNode(endpoints->front().node);
    const ServiceRecord* own = findService(state, endpoints->front().node, "");
    if (member != nullptr && !member->spec.zone.empty())
      answer.answers.push_back(
          {question.name, Type::Txt, {}, {}, 0, 0, 0, ("zone=" + member->spec.zone).substr(0, kMostText)});
    if (member == nullptr && own != nullptr)
      for (const auto& [key, value] : own->spec.meta)
        answer.answers.push_back(
            {question.name, Type::Txt, {}, {}, 0, 0, 0, (key + "=" + value).substr(0, kMostText)});
  }
  if (answer.answers.empty()) return nothing(state, Code::Fine, domain);
  return answer;
}

// Nothing: there is no such name. Empty: nobody there is well.
std::optional<std::vector<Zone::Endpoint>> Zone::resolve(const ClusterState& state, const Name& path,
                                                         Type type) {
  const std::string& kind = path.back();
  const std::size_t rest = path.size() - 1;
  if (equalsIgnoreCase(kind, "node")) {
    const std::string* node = rest > 0 ? names_.nodeCalled(state, joined(path, 0, rest)) : nullptr;
    if (node == nullptr) return std::nullopt;
    return std::vector<Endpoint>{{hostOfNode(state, *node), *node}};
  }
  if (equalsIgnoreCase(kind, "group")) return workers(state, {path.begin(), path.end() - 1});
  if (equalsIgnoreCase(kind, "partition") && rest > 0 && lowered(path[rest - 1]).starts_with('p')) {
    const auto number = numberIn(std::string_view(path[rest - 1]).substr(1), 10);
    if (!number || *number >= state.partitions->partitionCount()) return std::nullopt;
    return owners(state, {path.begin(), path.end() - 2}, PartitionId(*number));
  }
  if (equalsIgnoreCase(kind, "key") && rest > 0 && path[rest - 1].size() == 8) {
    const auto hash = numberIn(lowered(path[rest - 1]), 16);
    if (!hash) return std::nullopt;
    return owners(state, {path.begin(), path.end() - 2},
                  PartitionId(*hash % state.partitions->partitionCount()));
  }
  // RFC 2782 names: _web._tcp, where another word than tcp or udp is a tag. With SRV, "service" may be left out.
  const bool named = equalsIgnoreCase(kind, "service");
  const std::size_t labels = named ? rest : path.size();
  if (labels == 2 && path[0].starts_with('_') && path[1].starts_with('_') && (named || type == Type::Srv)) {
    const std::string tag = path[1].substr(1);
    const bool protocol = equalsIgnoreCase(tag, "tcp") || equalsIgnoreCase(tag, "udp");
    return instances(state, std::string_view(path[0]).substr(1),
                     protocol ? std::vector<std::string>() : std::vector{tag});
  }
  if (!named || rest == 0) return std::nullopt;
  // Tags and names may both have dots: the shortest name of a service counts.
  std::size_t name = rest - 1;
  while (name > 0 && names_.servicesCalled(state, joined(path, name, rest - name)).empty()) --name;
  const std::string tag = joined(path, 0, name);
  return instances(state, joined(path, name, rest - name),
                   tag.empty() ? std::vector<std::string>() : std::vector{tag});
}

// With the port of its API.
Zone::Endpoint Zone::ofNode(const ClusterState& state, const NodeRecord& node) {
  const std::string& http = node.spec.httpAddress;
  const auto port = numberIn(std::string_view(http).substr(http.rfind(':') + 1), 10);
  return {hostOfNode(state, node.spec.id),
          node.spec.id,
          1,
          1,
          static_cast<std::uint16_t>(port.value_or(0)),
          false};
}

std::vector<Zone::Endpoint> Zone::instances(const ClusterState& state, std::string_view service,
                                            const std::vector<std::string>& tags, std::string_view node) {
  std::vector<Endpoint> found;
  const auto hasTags = [&tags](const ServiceRecord& record) {
    return std::all_of(tags.begin(), tags.end(), [&record](const std::string& tag) {
      const auto& own = record.spec.tags;
      return std::any_of(own.begin(), own.end(),
                         [&tag](const std::string& one) { return equalsIgnoreCase(one, tag); });
    });
  };
  // The cluster itself, as the clients' own API lists it.
  if (equalsIgnoreCase(service, "consul") && tags.empty())
    for (const auto& member : state.nodes)
      if ((node.empty() || node == member.key) && conditionOf(state, member.key) != CheckStatus::Critical)
        found.push_back(ofNode(state, *member.value));
  for (const std::string& name : names_.servicesCalled(state, service)) {
    for (const ServiceView& view : findInstances(state, {name, {}, node})) {
      const ServiceRecord& record = *view.service;
      if (view.status == CheckStatus::Critical || !hasTags(record)) continue;
      const std::uint32_t weight =
          view.status == CheckStatus::Passing ? record.passingWeight : record.warningWeight;
      found.push_back({hostOf(state, record), record.node, 1, static_cast<std::uint16_t>(weight),
                       static_cast<std::uint16_t>(record.spec.port), !record.spec.address.empty()});
    }
  }
  return found;
}

std::vector<Zone::Endpoint> Zone::workers(const ClusterState& state, const Name& path) {
  std::vector<Endpoint> found;
  for (const WorkerRecord* worker : workersCalled(state, path))
    if (const std::optional<Address> address = parseAddress(worker->address)) {
      const auto weight = static_cast<std::uint16_t>(std::min<std::uint32_t>(worker->weight, UINT16_MAX));
      found.push_back({address->host, {}, 1, weight, address->port});
    }
  return found;
}

// `path`: [service.][primary|replica]. Without a service it is the nodes themselves. The primary has the lower priority
// number, which clients take first.
std::optional<std::vector<Zone::Endpoint>> Zone::owners(const ClusterState& state, Name path,
                                                        PartitionId partition) {
  const bool primaryOnly = !path.empty() && equalsIgnoreCase(path.back(), "primary");
  const bool replicasOnly = !path.empty() && equalsIgnoreCase(path.back(), "replica");
  if (primaryOnly || replicasOnly) path.pop_back();
  std::vector<Endpoint> found;
  std::uint16_t priority = 1;
  for (const MemberId owner : state.partitions->ownersOf(partition)) {
    const bool isPrimary = priority == 1;
    const std::uint16_t own = std::exchange(priority, std::uint16_t{2});
    const NodeRecord* node = state.findNode(owner);
    if (node == nullptr || !isLive(node->status) || (isPrimary ? replicasOnly : primaryOnly)) continue;
    if (path.empty()) {
      found.push_back(ofNode(state, *node));
      found.back().priority = own;
      continue;
    }
    for (Endpoint& one : instances(state, joined(path, 0, path.size()), {}, node->spec.id)) {
      one.priority = own;
      found.push_back(std::move(one));
    }
  }
  return found;
}

Answer Zone::records(const ClusterState&, const Question& question, const Place& place,
                     const std::vector<Endpoint>& endpoints) const {
  Answer answer;
  std::set<std::string> seen;
  bool anyAddress = false;
  for (const Endpoint& endpoint : endpoints) {
    if (answer.answers.size() >= question.enough) break;
    const std::string address = addressBytes(endpoint.host);
    anyAddress |= !address.empty();
    if (!address.empty() && wants(question.type, typeOf(address)) && seen.insert(address).second)
      answer.answers.push_back({question.name, typeOf(address), address});
    if (question.type != Type::Srv) continue;
    const Name ofNode = labelsOf(endpoint.node) + Name{"node"} + place.suffix;
    Name target = labelsOf(endpoint.host);
    if (!address.empty())
      target = endpoint.ownHost || !isValid(ofNode) ? Name{toHex(address), "addr"} + place.suffix : ofNode;
    if (!isValid(target)) continue;
    // One for each instance, also with the same address: HAProxy uses up one for each server.
    if (!address.empty()) answer.additional.push_back({target, typeOf(address), address});
    answer.answers.push_back(
        {question.name, Type::Srv, {}, std::move(target), endpoint.priority, endpoint.weight, endpoint.port});
  }
  const bool asksAddress = wants(question.type, Type::A) || question.type == Type::Aaaa;
  if (anyAddress || !asksAddress) return answer;
  // One name stands for another: nobody but the resolver knows its addresses.
  const auto named = std::find_if(endpoints.begin(), endpoints.end(), [](const Endpoint& one) {
    return isValid(labelsOf(one.host)) && !one.host.empty();
  });
  if (named != endpoints.end())
    answer.answers.push_back({question.name, Type::Cname, {}, labelsOf(named->host)});
  return answer;
}

Answer Zone::apex(const ClusterState& state, const Question& question) const {
  const Name server = Name{"ns"} + question.name;
  Answer answer;
  if (wants(question.type, Type::Ns)) {
    answer.answers.push_back({question.name, Type::Ns, {}, server});
    const std::string address = addressBytes(hostOfNode(state, options_.self));
    if (!address.empty()) answer.additional.push_back({server, typeOf(address), address});
  }
  Answer authority = nothing(state, Code::Fine, question.name);
  if (wants(question.type, Type::Soa)) answer.answers.push_back(authority.authority.front());
  return answer.answers.empty() ? authority : answer;
}

Answer Zone::pointer(const ClusterState& state, const Question& question) {
  const std::string address = reversedAddress(question.name);
  const std::vector<std::string>& nodes = names_.nodesAt(state, address);
  if (nodes.empty()) return {Code::NoSuchName, {}, {}, {}};
  Answer answer;
  if (!wants(question.type, Type::Ptr)) return answer;
  for (const std::string& node : nodes) {
    Name target = labelsOf(node) + Name{"node", options_.datacenter} + options_.domain;
    if (isValid(target)) answer.answers.push_back({question.name, Type::Ptr, {}, std::move(target)});
  }
  return answer;
}

// With the record that tells resolvers who is to be believed, and for how long.
Answer Zone::nothing(const ClusterState& state, Code code, const Name& domain) const {
  Record soa{domain, Type::Soa, {}, domain};
  soa.serial = static_cast<std::uint32_t>(state.appliedIndex.value);
  return {code, {}, {std::move(soa)}, {}};
}

}  // namespace clusterkit::dns
