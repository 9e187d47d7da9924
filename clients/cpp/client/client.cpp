// Implements the public Client on the HTTP API.
#include <clusterkit/client.hpp>

#include <functional>

#include "base/units.hpp"
#include "clients/cpp/client/attempts.hpp"
#include "clients/cpp/client/event_feed.hpp"
#include "clients/cpp/client/map_follower.hpp"
#include "clients/cpp/client/requests.hpp"
#include "clients/cpp/client/value_json.hpp"
#include "http/client/error_response.hpp"
#include "http/common/client_headers.hpp"
#include "http/common/query.hpp"
#include "os/fork.hpp"
#include "os/random.hpp"

namespace clusterkit {
namespace {

// An empty key would address another route.
std::string valueTarget(const std::string& key) {
  if (key.empty()) throw ClientError("invalid", "a key must have 1 to 512 bytes, this one has 0");
  return "/v1/kv/" + http::percentEncode(key);
}

std::string withVersion(const std::string& key, std::uint64_t expected) {
  return valueTarget(key) + "?cas=" + std::to_string(expected);
}

std::string withFence(const std::string& key, const WriteFence& fence,
                      std::optional<std::uint64_t> expected) {
  const std::string target = expected ? withVersion(key, *expected) + "&" : valueTarget(key) + "?";
  const std::string name = http::percentEncode(fence.name), number = std::to_string(fence.number);
  if (fence.group.empty()) return target + "lock=" + name + "&lock_index=" + number;
  return target + "group=" + http::percentEncode(fence.group) + "&partition=" + name + "&epoch=" + number;
}

std::uint64_t versionOf(const http::ClientAnswer& response) {
  if (const auto version = response.number(http::kVersionHeader)) return *version;
  throw ClientError("bad_answer", "the response has no version", Applied::Unknown);
}

std::optional<DataValue> parseDataValue(http::ClientAnswer response) {
  if (response.status == 404) return std::nullopt;
  const std::uint64_t version = versionOf(response);
  return DataValue{std::move(response.body), version};
}

TransactionResult parseResult(const JsonBody& body) {
  TransactionResult result{
      .applied = true, .failedCondition = 0, .index = LogIndex(body.requiredNumber("index")), .results = {}};
  for (const JsonBody& one : body.objects("results"))
    result.results.push_back(
        {one.number("version").value_or(0), one.number("deleted").value_or(0), parseValueBytes(one)});
  return result;
}

KeyOwners parseKeyOwners(const http::ClientAnswer& response) {
  const JsonBody body(response.body);
  const std::vector<JsonBody> keys = body.objects("keys");
  if (keys.size() != 1) throw JsonError("the lookup does not have exactly one key");
  const std::string* cluster = response.headers.find(http::kClusterHeader);
  KeyOwners found{.partition = keys.front().requiredText("partition"),
                  .epoch = Epoch(keys.front().requiredNumber("epoch")),
                  .mapEpoch = Epoch(body.requiredNumber("map_epoch")),
                  .clusterId = cluster != nullptr ? *cluster : "",
                  .owners = {}};
  for (const JsonBody& one : keys.front().objects("owners"))
    found.owners.push_back(
        {one.requiredText("node"), one.text("address").value_or(""), one.flag("in_sync").value_or(false)});
  return found;
}

std::optional<ClusterNode> findNode(const Topology& map, const std::string& id) {
  const auto found = map.nodes->find(id);
  return found != map.nodes->end() ? std::optional(found->second) : std::nullopt;
}

ClientOptions withCheckedMaxAge(ClientOptions options) {
  const std::string problem = maxAgeProblem(options.maxAge, options.onStale != nullptr);
  if (!problem.empty()) throw ClientError("bad_option", problem);
  if (options.onStale) options.onStale = changesOnly(std::move(options.onStale));
  return options;
}

}  // namespace

struct Client::Parts {
  Parts(const std::vector<std::string>& addresses, ClientOptions chosen)
      : options(withCheckedMaxAge(std::move(chosen))),
        access(accessOf(options, addresses)),
        connections(addresses, access),
        follower([this, addresses] { return std::make_unique<MapFollower>(addresses, access, options); }) {}

  http::ClientAnswer get(const std::string& target) {
    return ask(connections, {.target = target}, endOf(options.timeout), {404});
  }
  http::ClientAnswer change(NodeRequest request, std::initializer_list<int> also = {}) {
    request.headers = {{"Idempotency-Key", hex64(random64()) + hex64(random64())}};
    return ask(connections, request, endOf(options.timeout), also);
  }
  DataChange changeIf(NodeRequest request) {
    const http::ClientAnswer response = change(std::move(request), {404, 409});
    if (response.status == 404) return {false, 0};
    if (response.status != 409) return {true, versionOf(response)};
    const auto refusal = http::parseErrorResponse(response);
    if (refusal && refusal->code == "version_conflict") return {false, refusal->version.value_or(0)};
    throw Attempts(true).refused(response);
  }
  // Calls `each` for every entry, and requests one page after the other.
  void list(const std::string& query, const std::function<void(const JsonBody&)>& each) {
    const std::string target = "/v1/kv?limit=1000&" + query;
    for (std::string after;;) {
      const http::ClientAnswer response = get(target + after);
      const auto next = read([&] {
        const JsonBody page(response.body);
        for (const JsonBody& entry : page.objects("keys")) each(entry);
        return page.text("next_after");
      });
      if (!next) return;
      after = "&after=" + http::percentEncode(*next);
    }
  }
  std::shared_ptr<const LeasedMap> map() { return follower->map(options.timeout); }

  const ClientOptions options;
  const Access access;
  Connections connections;
  PerProcess<MapFollower> follower;
};

Client::Client(std::vector<std::string> addresses, ClientOptions options)
    : parts_(std::make_unique<Parts>(addresses, std::move(options))) {}

Client::~Client() = default;

std::string Client::clusterId() const { return parts_->access->memory->id(); }

Partition Client::getPartition(std::string_view key) const {
  const auto map = parts_->follower->currentMap(parts_->options.timeout);
  return map->checked(map->partitionOf(key));
}

std::optional<ClusterNode> Client::getPrimary(const Partition& partition) const {
  const auto map = parts_->map();
  return findNode(*map, map->checked(partition).primary);
}

std::vector<ClusterNode> Client::getReplicas(const Partition& partition) const {
  const auto map = parts_->map();
  std::vector<ClusterNode> nodes;
  for (const std::string& id : partition.replicas)
    if (auto node = findNode(*map, id)) nodes.push_back(*std::move(node));
  return nodes;
}

std::vector<ClusterNode> Client::getNodes() const {
  std::vector<ClusterNode> nodes;
  const auto map = parts_->map();
  for (const auto& [id, node] : *map->nodes) nodes.push_back(node);
  return nodes;
}

std::vector<ClusterNode> Client::getNodes(const Partition& partition) const {
  std::vector<ClusterNode> nodes = getReplicas(partition);
  if (auto primary = getPrimary(partition)) nodes.insert(nodes.begin(), *std::move(primary));
  return nodes;
}

std::optional<Partition> Client::waitForOwners(const Partition& known, Duration wait) const {
  const auto changed = [&](const Topology& map) {
    return known.number < map.partitions.size() && map.partitions[known.number].epoch != known.epoch;
  };
  const auto map = parts_->follower->mapThat(changed, wait);
  return map ? std::optional(map->checked(map->partitions[known.number])) : std::nullopt;
}

KeyOwners Client::lookup(std::string_view key) const {
  const http::ClientAnswer response =
      parts_->get("/v1/lookup?consistency=linearizable&key=" + http::percentEncode(key));
  return read([&response] { return parseKeyOwners(response); });
}

std::uint64_t Client::setData(const std::string& key, const std::string& bytes) {
  return versionOf(parts_->change({.method = http::Method::put, .target = valueTarget(key), .body = bytes}));
}

std::optional<DataValue> Client::getData(const std::string& key) const {
  return parseDataValue(parts_->get(valueTarget(key)));
}

std::optional<DataValue> Client::getLocalData(const std::string& key) const {
  return parseDataValue(parts_->get(valueTarget(key) + "?consistency=local"));
}

bool Client::deleteData(const std::string& key) {
  return parts_->change({.method = http::Method::del, .target = valueTarget(key)}, {404}).status != 404;
}

std::vector<DataEntry> Client::listData(const std::string& prefix) const {
  std::vector<DataEntry> entries;
  parts_->list("prefix=" + http::percentEncode(prefix), [&entries](const JsonBody& entry) {
    entries.push_back(
        {entry.requiredText("key"), entry.number("version").value_or(0), entry.number("size").value_or(0)});
  });
  return entries;
}

std::vector<NamedValue> Client::listValues(const std::string& prefix) const {
  std::vector<NamedValue> values;
  parts_->list("values=true&prefix=" + http::percentEncode(prefix), [&values](const JsonBody& entry) {
    auto bytes = parseValueBytes(entry);
    if (!bytes) throw JsonError("an entry of the list has no value");
    values.push_back({entry.requiredText("key"), *std::move(bytes), entry.requiredNumber("version")});
  });
  return values;
}

std::uint64_t Client::setDataFor(const std::string& key, const std::string& bytes, Duration ttl) {
  const std::string target = valueTarget(key) + "?ttl=" + formatDuration(ttl);
  return versionOf(parts_->change({.method = http::Method::put, .target = target, .body = bytes}));
}

std::uint64_t Client::deletePrefix(const std::string& prefix) {
  const http::ClientAnswer response =
      parts_->change({.method = http::Method::del, .target = "/v1/kv?prefix=" + http::percentEncode(prefix)});
  return read([&response] { return JsonBody(response.body).requiredNumber("deleted"); }, Applied::Unknown);
}

TransactionResult Client::transact(const Transaction& transaction) {
  const http::ClientAnswer response =
      parts_->change({.method = http::Method::post, .target = "/v1/kv", .body = transaction.json()}, {409});
  if (response.status != 409)
    return read([&response] { return parseResult(JsonBody(response.body)); }, Applied::Unknown);
  const auto refusal = http::parseErrorResponse(response);
  if (!refusal || refusal->code != "version_conflict") throw Attempts(true).refused(response);
  return {.applied = false, .failedCondition = refusal->condition.value_or(0), .index = {}, .results = {}};
}

DataChange Client::setDataIf(const std::string& key, const std::string& bytes,
                             std::uint64_t expectedVersion) {
  return parts_->changeIf(
      {.method = http::Method::put, .target = withVersion(key, expectedVersion), .body = bytes});
}

DataChange Client::deleteDataIf(const std::string& key, std::uint64_t expectedVersion) {
  return parts_->changeIf({.method = http::Method::del, .target = withVersion(key, expectedVersion)});
}

DataChange Client::setDataFenced(const std::string& key, const std::string& bytes, const WriteFence& fence,
                                 std::optional<std::uint64_t> expectedVersion) {
  return parts_->changeIf(
      {.method = http::Method::put, .target = withFence(key, fence, expectedVersion), .body = bytes});
}

DataChange Client::deleteDataFenced(const std::string& key, const WriteFence& fence,
                                    std::optional<std::uint64_t> expectedVersion) {
  return parts_->changeIf({.method = http::Method::del, .target = withFence(key, fence, expectedVersion)});
}

}  // namespace clusterkit
