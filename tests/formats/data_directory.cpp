#include "formats/data_directory.hpp"

#include <Poco/JSON/Array.h>
#include <Poco/JSON/Parser.h>
#include <Poco/JSON/Stringifier.h>
#include <Poco/URI.h>

#include <fstream>

#include "e2e/support/hooked_cluster.hpp"

namespace clusterkit::formats {
namespace {

using namespace test;
using Poco::JSON::Array;
using Poco::JSON::Object;

const Settings kOfAllNodes{
    {"cluster.name", "orders"},
    {"cluster.partition_count", "8"},
    {"cluster.replication_factor", "2"},
    {"consensus.snapshot_entries", "100"},
    {"consensus.trailing_entries", "5"},
    {"rebalance.grace", "24h"},  // the copies of a node that is down stay where they are
};
// The node that is left. Its scripts are not among them: their paths are of no use to others.
const Settings kOfTheLast{
    {"service.search.address", "127.0.0.1:7000"},
    {"service.search.tags", "fast, new"},
    {"service.orders.address", "127.0.0.1:7001"},
    {"sink.local.plugin", "script"},
    {"sink.local-paused.plugin", "script"},
    {"sink.leader.plugin", "script"},
    {"sink.leader.scope", "leader"},
    {"sink.leader-paused.plugin", "script"},
    {"sink.leader-paused.scope", "leader"},
};
const char* const kSinks[] = {"local", "local-paused", "leader", "leader-paused"};

template <class Condition>
void await(const std::string& what, Condition condition) {
  if (!eventually(condition)) throw std::runtime_error("it does not come about: " + what);
}

// A value may have any bytes, JSON only text.
std::string asText(const std::string& bytes) {
  std::string text;
  Poco::URI::encode(bytes, "%", text);
  return text;
}

class LastOfFour {
 public:
  LastOfFour() {
    Settings scripts;
    for (const char* name : kSinks) {
      hooks_.push_back(std::make_unique<Hook>(cluster_.folder(), name));
      scripts.merge(hooks_.back()->settings(name));
    }
    // Nobody listens at these addresses when the folder is opened again.
    cluster_.add(kOfTheLast + scripts, Format::ini, {"127.82.0.1", {}}).start();
    await("the first node leads", [&] { return node().ready(); });
    for (const char* address : {"127.82.0.2", "127.82.0.3", "127.82.0.4"})
      cluster_.add({}, Format::ini, {address, {}}).start();
    await("four nodes share the partitions",
          [&] { return cluster_.allActive(4) && cluster_.balanced(4, 2) && cluster_.allVote(3); });
  }

  void live() {
    for (const char* value : {"1", "2", "3"}) put("counter", value);
    put("greeting", "hello");
    put("empty", "");
    put("bytes", std::string("\x00\xff\r\n%", 5));
    put("large", std::string(3000, 'x'));
    put("app/k%C3%BCche", "a key with a slash and an umlaut");
    put("deleted", "soon");
    request("DELETE", "/v1/kv/deleted", "", "a deletion");
    request("PUT", "/v1/kv/lock?cas=0", "mine", "a lock");
    request("PUT", "/v1/kv/lock?cas=0", "yours", "a lock that is taken");
    for (const char* name : {"local-paused", "leader-paused"})
      if (post(std::string("/v1/sinks/") + name + "/pause") != 200) throw std::runtime_error("no pause");
    dismissTwo();
    takeASnapshot();
    cluster_.node(2).kill9();
    await("node-2 is down", [&] { return node().status("node-2") == "down"; });
    put("counter", "4");
    put("last", "behind the snapshot");
    request("PUT", "/v1/kv/greeting", "hello again", "behind the snapshot");
    request("DELETE", "/v1/kv/large", "", "a deletion behind the snapshot");
    await("nothing changes any more", [&] { return isAtRest(); });
  }

  // What the node says of itself: {"values": [...], ...}.
  Object expected() {
    Object settings, nodes, all;
    for (const auto& [key, value] : kOfAllNodes + kOfTheLast) settings.set(key, value);
    for (const char* id : {"node-2", "node-3"}) nodes.set(id, node().json(std::string("/v1/nodes/") + id));
    Object::Ptr status = node().json("/v1/status");
    status->remove("plugins");  // with their paths
    all.set("settings", settings);
    all.set("status", status);
    all.set("nodes", nodes);
    all.set("partitions", node().json("/partitions")->get("partitions"));
    all.set("values", values());
    all.set("requests", requests_);
    all.set("sinks", node().json("/v1/sinks")->get("sinks"));
    all.set("events", node().json("/v1/events?since=0&limit=1000")->get("events"));
    return all;
  }

  void saveBackup(const std::filesystem::path& file) {
    const Finished saved =
        runToEnd({cliPath(), "--address", node().address(), "snapshot", "save", file.string()});
    if (saved.exitCode != 0) throw std::runtime_error("no backup is saved: " + saved.output);
  }

  std::filesystem::path stop() {
    if (node().stop() != 0) throw std::runtime_error("the last node does not stop");
    return node().dataDir();
  }

 private:
  TestNode& node() { return cluster_.node(1); }
  int post(const std::string& target) { return node().send({.method = "POST", .target = target}).status; }
  void put(const std::string& key, const std::string& value) {
    if (node().put(key, value).status != 200) throw std::runtime_error("no value is written: " + key);
  }

  // One that can be repeated, and what was answered.
  void request(const std::string& method, const std::string& target, const std::string& body,
               const std::string& key) {
    const HttpAnswer response = node().send({method, target, body, {{"Idempotency-Key", key}}});
    Object::Ptr record = new Object;
    record->set("method", method);
    record->set("target", target);
    record->set("body", body);
    record->set("key", key);
    record->set("status", response.status);
    record->set("answer", Poco::JSON::Parser().parse(response.body));
    requests_->add(record);
  }

  // Only one of two nodes votes, and it must be the node whose directory is kept.
  void dismissTwo() {
    if (node().leader() != "node-1") throw std::runtime_error("another node leads; try again");
    request("DELETE", "/v1/nodes/node-4", "", "a removal");
    await("three nodes share the partitions", [&] { return cluster_.balanced(3, 2); });
    if (post("/v1/nodes/node-3/drain") != 200) throw std::runtime_error("node-3 is not drained");
    await("node-3 has left", [&] { return node().status("node-3") == "left"; });
    await("one of two nodes votes", [&] {
      const Array::Ptr voters = node().json("/v1/status")->getArray("voters");
      return !voters.isNull() && voters->size() == 1 && voters->getElement<std::string>(0) == "node-1";
    });
    await("two nodes share the partitions", [&] { return cluster_.balanced(2, 2); });
    cluster_.node(3).kill9();
  }

  void takeASnapshot() {
    const auto indexOf = [&](const char* name) {
      return node().json("/v1/status")->getValue<std::uint64_t>(name);
    };
    const std::uint64_t present = indexOf("last_index");
    await("a snapshot is taken", [&] {
      put("filler", "x");
      return indexOf("snapshot_index") > present;
    });
  }

  bool isAtRest() {
    const auto before = node().json("/v1/status")->getValue<std::uint64_t>("last_index");
    return isDone(node(), "local") && isDone(node(), "leader") &&
           node().json("/v1/status")->getValue<std::uint64_t>("applied_index") == before;
  }

  Array::Ptr values() {
    Array::Ptr values = node().json("/v1/kv?limit=1000")->getArray("keys");
    for (unsigned i = 0; i < values->size(); ++i) {
      Object::Ptr value = values->getObject(i);
      std::string path;
      Poco::URI::encode(value->getValue<std::string>("key"), "", path);
      value->set("value", asText(node().get("/v1/kv/" + path).body));
    }
    return values;
  }

  TestCluster cluster_{kOfAllNodes};
  std::vector<std::unique_ptr<Hook>> hooks_;
  Array::Ptr requests_ = new Array;
};

// One line for each value, event and so on.
std::string inLines(const Object& all) {
  std::ostringstream out;
  for (const auto& [name, value] : all) {
    out << (out.tellp() == 0 ? "{\n\"" : ",\n\"") << name << "\": ";
    if (!value.isArray()) {
      Poco::JSON::Stringifier::stringify(value, out);
      continue;
    }
    const Array::Ptr list = value.extract<Array::Ptr>();
    for (unsigned i = 0; i < list->size(); ++i) {
      out << (i == 0 ? "[\n  " : ",\n  ");
      Poco::JSON::Stringifier::stringify(list->get(i), out);
    }
    out << "\n]";
  }
  out << "\n}\n";
  return out.str();
}

}  // namespace

void writeDataDirectory(const std::filesystem::path& directory) {
  LastOfFour story;
  story.live();
  story.saveBackup(directory / "backup");
  std::ofstream(directory / "expected.json") << inLines(story.expected());
  // Without the copies of the plugins' files, which a node makes at every start.
  const Finished packed = runToEnd(
      {"/bin/tar", "--create", "--gzip", "--file", (directory / "data-folder.tar.gz").string(), "--directory",
       story.stop().string(), "--owner=0", "--group=0", "--numeric-owner", "--sort=name", "store"});
  if (packed.exitCode != 0) throw std::runtime_error("tar: " + packed.output);
}

}  // namespace clusterkit::formats
