// The data folders and backups of released versions (tests/formats): this version opens each of them and has
// lost nothing.
#include <Poco/Base64Decoder.h>
#include <Poco/URI.h>
#include <sqlite3.h>

#include "cluster/apply/apply.hpp"
#include "cluster/codec/command_codec.hpp"
#include "cluster/codec/snapshot.hpp"
#include "e2e/support/hooked_cluster.hpp"

namespace clusterkit::test {
namespace {

namespace fs = std::filesystem;
using Poco::JSON::Array;
using Poco::JSON::Object;

const fs::path kReleased = CLUSTERKIT_SOURCE_DIR "/tests/formats";

std::vector<std::string> releasedVersions() {
  std::vector<std::string> versions;
  for (const auto& entry : fs::directory_iterator(kReleased))
    if (fs::exists(entry.path() / "expected.json")) versions.push_back(entry.path().filename().string());
  return versions;
}

// Everything that `old` says, `now` says too. It may say more: later versions add fields.
bool saysStill(const Poco::Dynamic::Var& now, const Poco::Dynamic::Var& old) {
  if (old.type() == typeid(Object::Ptr)) {
    if (now.type() != typeid(Object::Ptr)) return false;
    const auto& object = now.extract<Object::Ptr>();
    for (const auto& [name, value] : *old.extract<Object::Ptr>())
      if (!object->has(name) || !saysStill(object->get(name), value)) return false;
    return true;
  }
  if (old.type() == typeid(Array::Ptr)) {
    if (now.type() != typeid(Array::Ptr)) return false;
    const auto &array = *now.extract<Array::Ptr>(), &before = *old.extract<Array::Ptr>();
    return std::equal(array.begin(), array.end(), before.begin(), before.end(), saysStill);
  }
  return now.isEmpty() == old.isEmpty() && (old.isEmpty() || now.toString() == old.toString());
}

std::string shown(const Poco::Dynamic::Var& json) {
  std::ostringstream out;
  Poco::JSON::Stringifier::stringify(json, out);
  return out.str();
}

void unpack(const fs::path& archive, const TestNode& node) {
  fs::create_directory(node.dataDir());
  fs::permissions(node.dataDir(), fs::perms::owner_all);
  const Finished unpacked = runToEnd({"/bin/tar", "--extract", "--file", archive.string(), "--directory",
                                      node.dataDir().string(), "--no-same-owner"});
  ASSERT_EQ(unpacked.exitCode, 0) << unpacked.output;
}

std::string formatOf(const TestNode& node) {
  const Finished facts = runToEnd({cliPath(), "--json", "store", "inspect", node.dataDir().string()});
  return text(Poco::JSON::Parser().parse(facts.output).extract<Object::Ptr>(), "format");
}

class OldData : public testing::TestWithParam<std::string> {
 protected:
  void SetUp() override {
    const fs::path released = kReleased / GetParam();
    old_ = Poco::JSON::Parser().parse(readFile(released / "expected.json")).extract<Object::Ptr>();
    Settings settings;
    for (const auto& [key, value] : *old_->getObject("settings")) settings[key] = value.toString();
    for (const auto& entry : *old_->getArray("sinks")) {
      const auto name = entry.extract<Object::Ptr>()->getValue<std::string>("name");
      hooks_.emplace(name, Hook(cluster_.folder(), name));
      settings.merge(hooks_.at(name).settings(name));
    }
    unpack(released / "data-folder.tar.gz", cluster_.add(settings));
  }

  // A hook that outlives its node would write into a folder that is being removed.
  void TearDown() override {
    if (node().running()) {
      EXPECT_EQ(node().stop(), 0);
    }
  }

  void start() {
    node().start();
    ASSERT_TRUE(eventually([&] { return node().ready(); }));
  }

  TestNode& node() { return cluster_.node(1); }
  Object::Ptr oldSink(const std::string& name) const {
    for (const auto& entry : *old_->getArray("sinks"))
      if (text(entry.extract<Object::Ptr>(), "name") == name) return entry.extract<Object::Ptr>();
    throw std::out_of_range("no sink " + name);
  }
  void expectEveryValue() {
    const Array::Ptr keys = node().json("/v1/kv?limit=1000")->getArray("keys");
    const Array::Ptr before = old_->getArray("values");
    ASSERT_EQ(keys->size(), before->size()) << shown(keys);
    for (unsigned i = 0; i < keys->size(); ++i) {
      Object::Ptr value = keys->getObject(i);
      std::string path, bytes;
      Poco::URI::encode(text(value, "key"), "", path);
      Poco::URI::encode(node().get("/v1/kv/" + path).body, "%", bytes);
      value->set("value", bytes);
      EXPECT_TRUE(saysStill(value, before->get(i))) << shown(value) << "\nbefore: " << shown(before->get(i));
    }
  }

  TestCluster cluster_;
  std::map<std::string, Hook> hooks_;
  Object::Ptr old_;
};

std::string newestSnapshotIn(const fs::path& dataDir) {
  fs::path newest;
  for (const auto& file : fs::directory_iterator(dataDir / "store" / "snapshots"))
    newest = std::max(newest, file.path());
  if (newest.extension() != ".db") return readFile(newest);
  sqlite3* database = nullptr;
  sqlite3_stmt* chunks = nullptr;
  EXPECT_EQ(sqlite3_open_v2(newest.c_str(), &database, SQLITE_OPEN_READONLY, nullptr), SQLITE_OK);
  EXPECT_EQ(sqlite3_prepare_v2(database, "SELECT bytes FROM chunk ORDER BY start", -1, &chunks, nullptr),
            SQLITE_OK);
  std::string bytes;
  while (sqlite3_step(chunks) == SQLITE_ROW)
    bytes.append(static_cast<const char*>(sqlite3_column_blob(chunks, 0)),
                 static_cast<std::size_t>(sqlite3_column_bytes(chunks, 0)));
  sqlite3_finalize(chunks);
  sqlite3_close(database);
  return bytes;
}

// The entry's command; none when it is the consensus' own.
std::optional<Command> commandIn(const Object& entry) {
  if (entry.getValue<std::string>("command").empty()) return std::nullopt;
  std::istringstream text(entry.getValue<std::string>("data"));
  Poco::Base64Decoder decoder(text);
  const std::string bytes{std::istreambuf_iterator<char>(decoder), {}};
  return std::get<Command>(decodeCommand(bytes));
}

TEST_P(OldData, LeadsToTheSameStateByItsSnapshotAndLog) {
  const fs::path directory = node().dataDir();
  StateBuilder builder(std::get<ClusterState>(readSnapshot(newestSnapshotIn(directory))));
  std::istringstream log(runToEnd({cliPath(), "--json", "store", "dump", directory.string()}).output);
  for (std::string line; std::getline(log, line);) {
    const auto entry = Poco::JSON::Parser().parse(line).extract<Object::Ptr>();
    const LogIndex index(entry->getValue<std::uint64_t>("index"));
    const auto command = commandIn(*entry);
    if (command && index > builder.state().appliedIndex)
      builder.apply(index, Term(entry->getValue<std::uint64_t>("term")), *command);
  }
  const Object::Ptr before = old_->getObject("status");
  EXPECT_EQ(std::to_string(builder.state().appliedIndex.value), text(before, "state_hash_index"));
  EXPECT_EQ(hex64(stateHash(builder.state())), text(before, "state_hash"));
}

TEST_P(OldData, MakesTheSameMemberOfTheSameCluster) {
  start();
  const Object::Ptr now = node().json("/v1/status"), before = old_->getObject("status");
  EXPECT_EQ(text(now->getObject("node"), "member"), text(before->getObject("node"), "member"));
  for (const char* fact : {"id", "name", "generation"})
    EXPECT_EQ(text(now->getObject("cluster"), fact), text(before->getObject("cluster"), fact));
  EXPECT_EQ(node().put("after", "the update").status, 200);
}

TEST_P(OldData, HasEveryValueWithItsVersion) {
  start();
  expectEveryValue();
}

TEST_P(OldData, IsMigratedWithoutACommandAlthoughTwoMembersAreAbsent) {
  const std::map<std::string, std::string> formats{{"902bc94", "3"},  {"cc25dd8", "4"},  {"84f50ccd", "5"},
                                                   {"85181fd2", "5"}, {"466b99d2", "5"}, {"a7a08a44", "6"},
                                                   {"bc496a68", "6"}, {"6be6c345", "6"}};
  EXPECT_EQ(formatOf(node()), formats.at(GetParam()));
  start();
  EXPECT_EQ(text(node().json("/v1/upgrade"), "level"), std::to_string(kOldestLiveLevel));
  EXPECT_EQ(node().stop(), 0);
  EXPECT_EQ(formatOf(node()), "6");
  start();
  for (const std::string old : {"node-2", "node-3"}) {
    const HttpAnswer removed = node().send({.method = "DELETE", .target = "/v1/nodes/" + old});
    ASSERT_EQ(removed.status, 200) << removed.body;
  }
  const HttpAnswer finished = node().send({.method = "POST", .target = "/v1/upgrade/finish"});
  ASSERT_EQ(finished.status, 200) << finished.body;
  expectEveryValue();
}

TEST_P(OldData, IsRestoredFromItsBackupWithEveryValue) {
  node().loseData();
  const fs::path backup = kReleased / GetParam() / "backup";
  const Finished restored =
      runToEnd({cliPath(), "snapshot", "restore", backup.string(), node().dataDir().string(), node().id()});
  ASSERT_EQ(restored.exitCode, 0) << restored.output;
  start();
  expectEveryValue();
  EXPECT_EQ(node().put("after", "the restore").status, 200);
}

TEST_P(OldData, HasEveryOwnerEpochNodeAndEvent) {
  start();
  EXPECT_TRUE(saysStill(node().json("/partitions")->get("partitions"), old_->get("partitions")));
  for (const auto& [id, before] : *old_->getObject("nodes"))
    EXPECT_TRUE(saysStill(node().json("/v1/nodes/" + id), before)) << id;
  const Array::Ptr events = old_->getArray("events");
  const std::string all = "/v1/events?since=0&limit=" + std::to_string(events->size());
  EXPECT_TRUE(saysStill(node().json(all)->get("events"), events));
}

TEST_P(OldData, GivesARepeatedRequestItsFirstResponse) {
  start();
  for (const auto& entry : *old_->getArray("requests")) {
    const auto& request = entry.extract<Object::Ptr>();
    SCOPED_TRACE(shown(request));
    const HttpAnswer response = node().send({text(request, "method"),
                                             text(request, "target"),
                                             text(request, "body"),
                                             {{"Idempotency-Key", text(request, "key")}}});
    EXPECT_EQ(response.status, request->getValue<int>("status"));
    EXPECT_TRUE(saysStill(Poco::JSON::Parser().parse(response.body), request->get("answer")))
        << response.body;
  }
}

TEST_P(OldData, LetsEachSinkGoOnBehindItsCursor) {
  start();
  for (const auto& entry : hooks_) {
    const std::string& name = entry.first;
    const auto& hook = entry.second;
    SCOPED_TRACE(name);
    const Object::Ptr before = oldSink(name);
    if (text(before, "state") == "paused") {
      ASSERT_TRUE(eventually([&] { return text(sink(node(), name), "state") == "paused"; }));
      EXPECT_EQ(text(sink(node(), name), "delivered"), text(before, "delivered"));
      EXPECT_TRUE(hook.told().empty());
      ASSERT_EQ(node().send({.method = "POST", .target = "/v1/sinks/" + name + "/resume"}).status, 200);
    }
    const auto first = before->getValue<std::uint64_t>("delivered") + 1;
    ASSERT_TRUE(eventually([&] { return isDone(node(), name, first); }));
    const std::vector<Told> delivered = hook.told();
    ASSERT_FALSE(delivered.empty());
    EXPECT_EQ(delivered.front().seq, first);
    expectNoGap(delivered);
  }
}

INSTANTIATE_TEST_SUITE_P(Released, OldData, testing::ValuesIn(releasedVersions()),
                         [](const auto& version) { return "Of" + version.param; });

TEST(OldLookAlikes, HideNoWriteBeforeOrAfterTheMigration) {
  TestCluster cluster;
  TestNode& node = cluster.add();
  ASSERT_NO_FATAL_FAILURE(unpack(kReleased / "cc25dd8" / "look-alike-folder.tar.gz", node));
  for (const std::string format : {"4", "6", "6"}) {
    EXPECT_EQ(formatOf(node), format);
    const Finished verified = runToEnd({cliPath(), "store", "verify", node.dataDir().string()});
    ASSERT_EQ(verified.exitCode, 0) << verified.output;
    node.start();
    ASSERT_TRUE(eventually([&] { return node.ready(); })) << node.log();
    EXPECT_EQ(node.value("last"), "1");
    EXPECT_TRUE(node.value("filler") == std::string(450'000, '\0'));
    EXPECT_EQ(node.stop(), 0);
  }
}

}  // namespace
}  // namespace clusterkit::test
