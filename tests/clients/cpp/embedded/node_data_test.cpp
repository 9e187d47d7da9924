// The key-value store of an embedded node.
#include <future>

#include "library_node.hpp"

namespace clusterkit::test {
namespace {

using namespace std::chrono_literals;

TEST_F(LibraryNode, ChangesAValueOnlyIfItHasTheExpectedVersion) {
  Node node(options());
  node.start();
  ASSERT_TRUE(node.waitReady(20s));
  const DataChange first = node.setDataIf("k", "1", 0);
  EXPECT_TRUE(first.applied);
  EXPECT_EQ(node.getLocalData("k").value_or(DataValue{}).version, first.version);

  const DataChange tooLate = node.setDataIf("k", "2", 0);
  EXPECT_FALSE(tooLate.applied);
  EXPECT_EQ(tooLate.version, first.version) << "the one to try again with";
  const DataChange second = node.setDataIf("k", "2", tooLate.version);
  EXPECT_TRUE(second.applied);
  EXPECT_GT(second.version, first.version);
  EXPECT_EQ(node.getData("k").value_or(DataValue{}).bytes, "2");

  EXPECT_FALSE(node.deleteDataIf("k", first.version).applied);
  EXPECT_TRUE(node.deleteDataIf("k", second.version).applied);
  for (const std::uint64_t version : {std::uint64_t{0}, second.version}) {
    const DataChange gone = node.deleteDataIf("k", version);
    EXPECT_FALSE(gone.applied);
    EXPECT_EQ(gone.version, 0U);
  }
  EXPECT_THAT(errorOf([&] { node.setDataIf("", "v", 0); }),
              testing::HasSubstr("a key must have 1 to 512 bytes"));
}

// While each writer has its turn to lose, none of their additions is lost.
TEST_F(LibraryNode, ManyWritersCountTogetherByTryingAgain) {
  Node node(options());
  node.start();
  ASSERT_TRUE(node.waitReady(20s));
  std::vector<std::future<void>> writers;
  for (int writer = 0; writer < 4; ++writer)
    writers.push_back(std::async(std::launch::async, [&node] {
      for (int counted = 0; counted < 25;) {
        const DataValue now = node.getLocalData("counter").value_or(DataValue{"0", 0});
        const std::string next = std::to_string(std::stoi(now.bytes) + 1);
        if (node.setDataIf("counter", next, now.version).applied) ++counted;
      }
    }));
  for (std::future<void>& writer : writers) writer.get();
  EXPECT_EQ(node.getData("counter").value_or(DataValue{}).bytes, "100");
}

TEST_F(LibraryNode, SaysOfAnAcknowledgedWriteThatItIsApplied) {
  const std::uint16_t port = freePort();
  Node node(real("alone", port));
  node.start();
  ASSERT_TRUE(node.waitReady(20s));
  for (int i = 0; i < 10; ++i) {
    const std::uint64_t index = node.setData("k", "v");
    EXPECT_GE(statusNumber(port, "applied_index"), index);  // the node has entries of its own, too
    EXPECT_GE(statusNumber(port, "commit_index"), index);
  }
}

// Each request comes on a connection of its own, so they go to all threads in turn: whoever is asked must
// know what another one has answered.
TEST_F(LibraryNode, SeveralHttpThreadsServeOneNode) {
  const std::uint16_t port = freePort();
  NodeOptions shared = real("alone", port);
  shared.settings["http.threads"] = "3";
  Node node(shared);
  node.start();
  ASSERT_TRUE(node.waitReady(20s));
  std::vector<std::future<int>> writers;
  for (int writer = 0; writer < 4; ++writer)
    writers.push_back(std::async(std::launch::async, [port, writer] {
      int good = 0;
      for (int i = 0; i < 25; ++i) {
        const std::string target = "/v1/kv/" + std::to_string(writer), value = std::to_string(i);
        const bool written = http(port, {.method = "PUT", .target = target, .body = value}).status == 200;
        good += written && httpGet(port, target + "?consistency=local").body == value;
      }
      return good;
    }));
  for (std::future<int>& writer : writers) EXPECT_EQ(writer.get(), 25);
  EXPECT_EQ(httpGet(port, "/v1/lookup?key=user:123").status, 200);
}

TEST_F(LibraryNode, ReadsEveryAcknowledgedWriteWhenItIsAFollower) {
  Node a(real("a", 0)), b(joining("b", a)), c(joining("c", a));
  ASSERT_TRUE(startAll({&a, &b, &c}));
  for (std::size_t count = 1; count <= 30; ++count) {
    a.setData(std::to_string(count), "v");
    ASSERT_EQ(b.listData("").size(), count);
    ASSERT_EQ(b.listLocalData("").size(), count);
    const std::uint64_t version = a.setData("1", "again");
    ASSERT_EQ(c.getData("1").value_or(DataValue{}).version, version);
  }
}

}  // namespace
}  // namespace clusterkit::test
