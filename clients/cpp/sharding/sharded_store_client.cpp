// Implements the public ShardedStoreClient with ClientRules, the cluster map, and HTTP requests to
// the stores.
#include <clusterkit/sharded_store_client.hpp>

#include <future>
#include <thread>

#include "clients/cpp/sharding/client_rules.hpp"
#include "clients/cpp/sharding/cluster_map.hpp"
#include "clients/cpp/sharding/store_access.hpp"
#include "clients/cpp/sharding/store_codec.hpp"
#include "clients/cpp/sharding/store_requests.hpp"
#include "os/fork.hpp"
#include "os/random.hpp"
#include "placement/partition_hash.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr auto kPause = 50ms;  // This pause lies between two attempts.
constexpr http::ClientTimeouts kAsk{.connect = 1000ms, .answer = 2000ms, .whole = 15'000ms};

// OwnersClient is the client of one process. It writes under a random name of its own.
struct OwnersClient final : ClientPorts {
  OwnersClient(const std::vector<std::string>& addresses, ShardedStoreClientOptions chosen,
               const std::shared_ptr<const http::ClientAccess>& access)
      : options(std::move(chosen)),
        memory(access->memory),
        requests({.service = options.service,
                  .path = options.path,
                  .authorities = options.authorities,
                  .certificate = options.certificate,
                  .key = options.key,
                  .https = options.https}),
        rules(*this, hex64(random64())) {
    if (addresses.empty()) throw StoreError("a client needs the address of a node", 0);
    try {
      for (const std::string& address : addresses)
        nodes.push_back(std::make_unique<http::HttpClient>(address, kAsk, nullptr, access));
    } catch (const std::invalid_argument& error) {
      throw StoreError(error.what(), 0);
    }
  }

  // Another node may have a newer map. One that has failed recently would only delay the call.
  void moveOn() {
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      next = (next + 1) % nodes.size();
      const auto failedAt = memory->silentAt(nodes[next]->address());
      if (!failedAt || std::chrono::steady_clock::now() - *failedAt > options.timeout / 2) return;
    }
  }

  // The map is requested again only after a failure.
  void ownersOf(const std::string& key, Owners onOwners) override {
    const auto& partitions = map.ownership.partitions;
    for (std::size_t i = 0; i < nodes.size() && mapIsStale; ++i) {
      try {
        reader.refresh(*nodes[next]);
        mapIsStale = false;
      } catch (const std::runtime_error& error) {
        lastProblem = std::string("; ") + error.what();
        memory->recordSilence(nodes[next]->address());
        next = (next + 1) % nodes.size();
      }
    }
    if (mapIsStale) return onOwners(std::nullopt);
    const PartitionId partition = partitionOfKey(key, static_cast<std::uint32_t>(partitions.size()));
    const PartitionOwnership& known = partitions[partition.value];
    OwnersOfKey owners{partition, known.epoch, {}};
    for (const MemberId member : known.whole) owners.nodes.push_back(map.ownership.idOf(member));
    for (const FillingOwner& copier : known.filling)
      owners.nodes.push_back(map.ownership.idOf(copier.member));
    onOwners(std::move(owners));
  }

  void ask(const std::vector<std::string>& owners, const StoreRequest& asked, Replies replied) override {
    StoreRequest request = asked;
    request.cluster = map.ownership.cluster;
    std::vector<std::future<std::optional<std::string>>> responses;
    const std::string bytes = encode(request);
    for (const std::string& owner : owners) {
      auto promise = std::make_shared<std::promise<std::optional<std::string>>>();
      responses.push_back(promise->get_future());
      requests.send(
          map.nodeOf(reader.memberOf(owner)).value_or(ClusterNode()), bytes,
          [promise](std::optional<std::string> response) { promise->set_value(std::move(response)); });
    }
    std::vector<std::optional<StoreReply>> replies;
    for (auto& response : responses) {
      const auto body = response.get();
      replies.push_back(body ? decodeStoreReply(*body) : std::nullopt);
    }
    replied(std::move(replies));
  }

  void retry(UniqueFunction<void(bool)> resume) override { nextAttempt = std::move(resume); }

  // Every port above completes before it returns, so an attempt is over when the rules return.
  template <class Ask>
  std::optional<std::string> call(Ask ask) {
    const MonotonicTime until = std::chrono::steady_clock::now() + options.timeout;
    lastProblem.clear();
    ClientRules::Result result;
    ask([&result](ClientRules::Result response) { result = std::move(response); });
    while (auto resume = std::exchange(nextAttempt, nullptr)) {
      mapIsStale = true;
      moveOn();
      std::this_thread::sleep_for(kPause);
      resume(std::chrono::steady_clock::now() < until);
    }
    if (!result.done)
      throw StoreError("the owners of the key did not all respond in time" + lastProblem, 0,
                       result.value ? Applied::Unknown : Applied::No);
    return result.value ? result.value->bytes : std::nullopt;
  }

  const ShardedStoreClientOptions options;
  const std::shared_ptr<http::ClusterMemory> memory;
  std::vector<std::unique_ptr<http::HttpClient>> nodes;
  std::size_t next = 0;  // This node is asked next.
  ClusterMapReader reader;
  const ClusterMap& map = reader.map();
  bool mapIsStale = true;
  std::string lastProblem;
  // This continues the current call, and is empty once the call has ended.
  UniqueFunction<void(bool)> nextAttempt;
  StoreRequests requests;
  ClientRules rules;
};

}  // namespace

struct ShardedStoreClient::Parts {
  Parts(std::vector<std::string> addresses, ShardedStoreClientOptions options)
      : client([addresses, options, access = storeAccessOf(options, addresses)] {
          return std::make_unique<OwnersClient>(addresses, options, access);
        }) {}

  PerProcess<OwnersClient> client;
};

ShardedStoreClient::ShardedStoreClient(std::vector<std::string> nodes, ShardedStoreClientOptions options)
    : parts_(std::make_unique<Parts>(std::move(nodes), std::move(options))) {}

ShardedStoreClient::~ShardedStoreClient() = default;

void ShardedStoreClient::set(const std::string& key, const std::string& bytes) {
  parts_->client->call(
      [&](ClientRules::Done done) { parts_->client->rules.write(key, bytes, std::move(done)); });
}

void ShardedStoreClient::remove(const std::string& key) {
  parts_->client->call(
      [&](ClientRules::Done done) { parts_->client->rules.write(key, std::nullopt, std::move(done)); });
}

std::optional<std::string> ShardedStoreClient::get(const std::string& key) {
  return parts_->client->call(
      [&](ClientRules::Done done) { parts_->client->rules.read(key, std::move(done)); });
}

}  // namespace clusterkit
