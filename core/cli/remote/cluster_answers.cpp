#include "cli/remote/cluster_answers.hpp"

#include <Poco/DateTimeFormat.h>
#include <Poco/DateTimeParser.h>
#include <Poco/Exception.h>
#include <Poco/JSON/Array.h>
#include <Poco/JSON/Object.h>
#include <Poco/JSON/Parser.h>

#include <algorithm>
#include <future>

#include "cli/common/commands.hpp"
#include "cli/common/node_access.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

using Poco::JSON::Array;
using Poco::JSON::Object;
using std::chrono::duration_cast;
using std::chrono::milliseconds;
using Access = std::shared_ptr<const http::ClientAccess>;

constexpr http::ClientTimeouts kNodePatience{milliseconds(2000), milliseconds(5000), milliseconds(5000)};
constexpr std::size_t kAtOnce = 32;

Object::Ptr objectIn(const std::string& body) {
  return Poco::JSON::Parser().parse(body).extract<Object::Ptr>();
}

// Null where the node does not have it: an older version, or one without a cluster.
Object::Ptr askIfThere(http::HttpClient& client, const std::string& target) {
  const http::ClientAnswer answer = client.get(target);
  if (answer.status == 401 || answer.status == 403)
    checked(answer);  // throws: it is there, but not for this token
  return answer.status == 200 ? objectIn(answer.body) : Object::Ptr();
}

std::vector<std::string> texts(const Array::Ptr& array) {
  std::vector<std::string> out;
  for (unsigned i = 0; !array.isNull() && i < array->size(); ++i) out.push_back(array->get(i).toString());
  return out;
}

void forEach(const Object::Ptr& in, const char* name, const auto& use) {
  const Array::Ptr array = in.isNull() ? Array::Ptr() : in->getArray(name);
  for (unsigned i = 0; !array.isNull() && i < array->size(); ++i) use(array->getObject(i));
}

// How far a clock is ahead of ours, when it said `time` between these two moments.
std::optional<milliseconds> aheadOfUs(const std::string& time, WallTime before, WallTime after) {
  Poco::DateTime parsed;
  int zone = 0;
  if (!Poco::DateTimeParser::tryParse(Poco::DateTimeFormat::ISO8601_FRAC_FORMAT, time, parsed, zone))
    return std::nullopt;
  const std::chrono::microseconds theirs(parsed.timestamp().epochMicroseconds());
  return duration_cast<milliseconds>(theirs - (before + (after - before) / 2).time_since_epoch());
}

void readStatus(const Object& status, WallTime before, WallTime after, NodeAnswer& node) {
  node.problem = status.optValue<std::string>("problem", "");
  node.warnings = texts(status.getArray("warnings"));
  node.appliedIndex = status.optValue<std::uint64_t>("applied_index", 0);
  node.answerTime = duration_cast<milliseconds>(after - before);
  node.clock = aheadOfUs(status.optValue<std::string>("time", ""), before, after);
  if (const Object::Ptr disk = status.getObject("disk"); !disk.isNull())
    node.disk = DiskAnswer{disk->getValue<std::uint64_t>("free"), disk->getValue<std::uint64_t>("size"),
                           disk->getValue<bool>("full")};
}

void askNode(NodeAnswer& node, const Access& access) {
  try {
    const auto client = clientFor(node.address, access, kNodePatience);
    const WallTime before = std::chrono::system_clock::now();
    const http::ClientAnswer answer = client->get("/v1/status");
    const WallTime after = std::chrono::system_clock::now();
    readStatus(*objectIn(checked(answer)), before, after, node);
    forEach(askIfThere(*client, "/v1/sinks"), "sinks", [&node](const Object::Ptr& sink) {
      node.sinks.push_back({sink->getValue<std::string>("name"), sink->getValue<std::string>("state"),
                            sink->getValue<std::string>("last_error"), sink->getValue<std::uint64_t>("lag")});
    });
  } catch (const Poco::Exception& error) {
    node.silence = "its answer cannot be read: " + error.displayText();
  } catch (const std::exception& error) {
    node.silence = error.what();
  }
}

void askAll(std::vector<NodeAnswer>& nodes, const Access& access) {
  for (std::size_t first = 0; first < nodes.size(); first += kAtOnce) {
    std::vector<std::future<void>> asked;
    for (std::size_t i = first; i < std::min(first + kAtOnce, nodes.size()); ++i)
      asked.push_back(std::async(std::launch::async, askNode, std::ref(nodes[i]), access));
    for (std::future<void>& one : asked) one.get();
  }
}

void readConsensus(const Object& status, ClusterAnswer& cluster) {
  const Object::Ptr leader = status.getObject("leader");
  cluster.leader = leader.isNull() ? "" : leader->getValue<std::string>("id");
  cluster.term = status.getValue<std::uint64_t>("term");
  cluster.commitIndex = status.getValue<std::uint64_t>("commit_index");
  cluster.voters = texts(status.getArray("voters"));
}

void readPartitions(http::HttpClient& client, ClusterAnswer& cluster) {
  forEach(askIfThere(client, "/partitions"), "partitions", [&cluster](const Object::Ptr& partition) {
    const std::string state = partition->getValue<std::string>("state");
    ++cluster.partitions;
    cluster.offline += state == "offline" || state == "unassigned" ? 1 : 0;
    cluster.withFewCopies += state == "under_replicated" ? 1 : 0;
    if (partition->has("whole") && partition->getArray("whole")->size() == 0)
      ++cluster.withoutWhole;
    else
      for (std::string& id : texts(partition->getArray("waits_for"))) cluster.awaited.insert(std::move(id));
  });
  if (const Object::Ptr stores = askIfThere(client, "/v1/stores"); !stores.isNull())
    cluster.storeProblems = texts(stores->getArray("problems"));
  if (const Object::Ptr settings = askIfThere(client, "/v1/cluster/settings"); !settings.isNull())
    cluster.replicationFactor = settings->getValue<std::uint64_t>("replication_factor");
  if (const Object::Ptr rebalance = askIfThere(client, "/v1/rebalance"); !rebalance.isNull())
    cluster.rebalance = rebalance->getValue<std::string>("state");
}

void readFollowedService(http::HttpClient& client, ClusterAnswer& cluster) {
  const Object::Ptr settings = askIfThere(client, "/v1/rebalance/settings");
  if (!settings.isNull()) cluster.followed = settings->optValue<std::string>("follow", "");
  if (cluster.followed.empty()) return;
  const Object::Ptr service = askIfThere(client, "/v1/services/" + http::percentEncode(cluster.followed));
  forEach(service, "instances", [&cluster](const Object::Ptr& instance) {
    if (instance->getValue<std::string>("status") == "critical")
      cluster.failingAt.insert(instance->getValue<std::string>("node"));
  });
}

void readVersions(http::HttpClient& client, ClusterAnswer& cluster) {
  const Object::Ptr upgrade = askIfThere(client, "/v1/upgrade");
  if (upgrade.isNull()) return;
  cluster.level = upgrade->getValue<std::uint64_t>("level");
  cluster.newestLevel = upgrade->getValue<std::uint64_t>("newest");
  forEach(upgrade, "nodes", [&cluster](const Object::Ptr& node) {
    if (node->getValue<std::uint64_t>("level") < cluster.newestLevel)
      cluster.notUpgraded.push_back(node->getValue<std::string>("id"));
  });
}

// What all nodes agree on, from one of them.
void readCluster(http::HttpClient& client, ClusterAnswer& cluster) {
  readConsensus(*objectIn(checked(client.get("/v1/status"))), cluster);
  readPartitions(client, cluster);
  readFollowedService(client, cluster);
  readVersions(client, cluster);
}

// False when there is no good answer; askAll() will say so.
bool tryCluster(const std::string& address, const Access& access, ClusterAnswer& cluster) {
  ClusterAnswer told = cluster;
  try {
    readCluster(*clientFor(address, access, kNodePatience), told);
  } catch (const std::exception&) {
    return false;
  }
  cluster = std::move(told);
  return true;
}

}  // namespace

ClusterAnswer askCluster(http::HttpClient& client) {
  client.setTimeouts(kNodePatience);
  const Object::Ptr status = objectIn(checked(client.get("/v1/status")));
  ClusterAnswer cluster;
  forEach(askIfThere(client, "/nodes?limit=1000"), "nodes", [&cluster](const Object::Ptr& node) {
    NodeAnswer& listed = cluster.nodes.emplace_back();
    listed.id = node->getValue<std::string>("id");
    listed.address = node->getValue<std::string>("ip");
    listed.status = node->getValue<std::string>("status");
  });
  if (cluster.nodes.empty()) {
    NodeAnswer& alone = cluster.nodes.emplace_back();
    alone.id = status->getObject("node")->getValue<std::string>("id");
    alone.address = client.address();
  }
  readConsensus(*status, cluster);
  // The leader knows best, and its index comes before those of the others: who has less is behind.
  const auto leader = std::find_if(cluster.nodes.begin(), cluster.nodes.end(),
                                   [&](const NodeAnswer& node) { return node.id == cluster.leader; });
  if (leader == cluster.nodes.end() || !tryCluster(leader->address, client.access(), cluster))
    readCluster(client, cluster);
  askAll(cluster.nodes, client.access());
  return cluster;
}

}  // namespace clusterkit::cli
