#include "clients/sharded_service.hpp"

#include <Poco/JSON/Array.h>

#include <algorithm>
#include <fstream>
#include <iostream>
#include <stdexcept>

namespace clusterkit::test {
namespace {

using Poco::JSON::Array;
using Poco::JSON::Object;

Object::Ptr objectOf(const std::map<std::string, std::string>& fields) {
  Object::Ptr object = new Object;
  for (const auto& [name, value] : fields) object->set(name, value);
  return object;
}

// Returns an empty object if the node does not know the key's owners.
Object::Ptr lookUp(const TestNode& node, const std::string& key) {
  const Array::Ptr keys = node.json("/v1/lookup?key=" + key)->getArray("keys");
  return keys.isNull() ? Object::Ptr(new Object) : keys->getObject(0);
}

}  // namespace

void Shards::TearDown() {
  expectCallsWithinLimits(readCalls(journal()));
  for (const auto& [node, program] : programs_) program->kill();
  if (HasFailure()) std::cerr << "--- journal ---\n" << readFile(journal());
}

std::string Shards::serviceAddress(const std::string& node) {
  return "127.0.0.1:700" + node.substr(node.find('-') + 1);
}

void Shards::configure(int partitions, int copies, const Settings& more) {
  copies_ = static_cast<std::size_t>(copies);
  common_ = more;
  // A node that a busy machine delays must not count as down, and only the story may move partitions.
  common_.insert({{"cluster.partition_count", std::to_string(partitions)},
                  {"cluster.replication_factor", std::to_string(copies)},
                  {"health.threshold", "20"},
                  {"rebalance.grace", "1h"}});
}

std::string Shards::addNodeWithoutService(const Settings& settings) {
  Settings all = settings;
  all.insert(common_.begin(), common_.end());
  const TestNode& added = cluster_.add(all);
  for (const char* key : {"node.data_dir", "transport.listen", "cluster.seeds"})
    if (const auto value = added.setting(key)) all[key] = *value;
  settings_[added.id()] = all;
  setRules(added.id(), {});
  return added.id();
}

std::string Shards::addNode() {
  const std::string id = "node-" + std::to_string(cluster_.size() + 1);
  return addNodeWithoutService({{"service.kv.address", serviceAddress(id)}});
}

Object::Ptr Shards::tryToStart(const std::string& id) {
  TestNode& own = node(id);
  Object::Ptr request = objectOf({{"do", "shard"},
                                  {"service", "kv"},
                                  {"id", id},
                                  {"journal", journal().string()},
                                  {"rules", rulesFile(id).string()}});
  request->set("addresses", Array().add(own.address()));
  if (isEmbedded()) {
    if (own.running()) {
      EXPECT_EQ(own.stop(), 0);
    }
    request->set("settings", objectOf(settings_.at(id)));
    request->set("log", (cluster_.folder() / (id + ".log")).string());
  } else {
    if (!own.running()) own.start();
    EXPECT_TRUE(eventually([&] { return own.status(id) == "active"; }));
  }
  programs_[id] = std::make_unique<DriverProcess>(GetParam().command, GetParam().environment);
  return program(id).ask(text(request));
}

void Shards::start(const std::string& node) { EXPECT_EQ(text(tryToStart(node)), kOk); }

OwnersByPartition Shards::startInstances(std::size_t count) {
  start(addNode());
  expectRoutes({"node-1"}, {{"partition-0", {"node-1"}}});  // The cluster tracks the copies from now on.
  for (std::size_t i = 1; i < count; ++i) start(addNode());
  if (!inTime([&] { return isAtRest(count) && hasDroppedAllReleased(); }))
    throw std::runtime_error("the first instances do not come to rest: " + runCli({"check"}).output);
  storyBeganAt_ = static_cast<std::size_t>(std::ranges::count(readFile(journal()), '\n'));
  return owners();
}

bool Shards::hasDroppedAllReleased() {
  const OwnersByPartition now = owners();
  const Array::Ptr events =
      node("node-1").json("/v1/events?since=0&wait=0s&types=partition_released")->getArray("events");
  if (events.isNull()) return false;
  for (unsigned i = 0; i < events->size(); ++i) {
    const Object::Ptr event = events->getObject(i);
    const auto id = event->getValue<std::string>("node"),
               partition = event->getValue<std::string>("partition_id");
    if (std::ranges::count(now.at(partition), id) > 0) continue;
    const RecordedCalls all = readCalls(journal(), {.node = id, .partition = partition});
    if (all.empty() || all.back().callback != "drop" || all.back().isRunning()) return false;
  }
  return true;
}

void Shards::setRules(const std::string& node, const CallRules& rules) {
  const std::filesystem::path next = cluster_.folder() / "next.rules";
  std::ofstream(next) << text(objectOf(rules));
  std::filesystem::rename(next, rulesFile(node));
}

bool Shards::isAtRest(std::size_t nodes) {
  const TestNode& asked = node("node-1");
  const auto isIdle = [&] {
    return asked.get("/v1/rebalance").body.find(R"("state":"idle")") != std::string::npos &&
           asked.get("/partitions").body.find(R"("in_sync")") == std::string::npos;
  };
  if (!isIdle()) return false;
  std::map<std::string, std::size_t> shares;
  const OwnersByPartition all = owners();
  for (const auto& [partition, ids] : all)
    for (const std::string& id : ids) ++shares[id];
  const auto isEven = [&](const auto& share) { return share.second == all.size() * copies_ / nodes; };
  return shares.size() == nodes && std::ranges::all_of(shares, isEven) && isIdle() && owners() == all;
}

Finished Shards::runCli(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), {cliPath(), "--address", node("node-1").address()});
  return runToEnd(arguments);
}

std::string Shards::keyOf(const std::string& partition) {
  const auto isFound = [&] {
    if (keys_.contains(partition)) return true;
    const std::string key = "key-" + std::to_string(nextKey_++);
    keys_.emplace(lookUp(node("node-1"), key)->optValue<std::string>("partition", ""), key);
    return false;
  };
  if (!eventually(isFound)) throw std::runtime_error("no key belongs to " + partition);
  return keys_.at(partition);
}

Object::Ptr Shards::route(const std::string& node, const std::string& partition, bool keep) {
  Object::Ptr request = objectOf({{"do", "shard_route"}, {"key", keyOf(partition)}});
  request->set("keep", keep);
  return program(node).ask(text(request));
}

void Shards::expectRoutes(const std::vector<std::string>& nodes, const OwnersByPartition& expected) {
  for (const auto& entry : expected) {
    const std::string& partition = entry.first;
    const std::vector<std::string>& ids = entry.second;
    for (const std::string& asked : nodes) {
      const bool isLocal = asked == ids.front();
      Array replicas;
      for (std::size_t i = 1; isLocal && i < ids.size(); ++i) replicas.add(serviceAddress(ids[i]));
      Object::Ptr wanted = objectOf({{"partition", partition}, {"primary", serviceAddress(ids.front())}});
      wanted->set("is_local", isLocal).set("replicas", replicas);
      std::string found;
      eventually([&] {
        wanted->set("epoch", lookUp(node("node-1"), keyOf(partition))->get("epoch"));
        found = text(route(asked, partition));
        return found == text(wanted);
      });
      ASSERT_EQ(found, text(wanted)) << "on " << asked;
    }
  }
}

RecordedCalls Shards::calls(const CallFilter& filter) const {
  RecordedCalls all = readCalls(journal(), filter);
  std::erase_if(all, [&](const RecordedCall& call) { return call.beganAt < storyBeganAt_; });
  return all;
}

}  // namespace clusterkit::test
