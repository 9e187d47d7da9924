// GET /v1/snapshot: the whole state, in one piece for whoever reads it, or recognizably cut short.
#include <gmock/gmock.h>

#include "api/admin/routes.hpp"
#include "api/support/api_fixture.hpp"
#include "cluster/codec/snapshot.hpp"
#include "support/eventually.hpp"

namespace clusterkit::http::test {
namespace {

using namespace std::chrono_literals;

class SnapshotTest : public ApiTest {
 protected:
  void fill(int values, std::size_t bytes = 1000) {
    const std::string value(bytes, 'v');
    for (int i = 0; i < values; ++i)
      ASSERT_TRUE(cluster_.apply(SetValue{"key-" + std::to_string(i), value, {}}).applied());
  }
  static std::uint64_t hashOf(const std::string& bytes) {
    const auto read = readSnapshot(bytes);
    if (const auto* error = std::get_if<SnapshotError>(&read)) throw std::runtime_error(error->message);
    return stateHash(std::get<ClusterState>(read));
  }
};

// The content of a chunked body (RFC 9112, section 7.1); nothing when its end is missing.
std::optional<std::string> readChunks(RawClient& client) {
  std::string content, piece;
  while (const auto size = client.receiveUntil("\r\n")) {
    const std::size_t length = std::stoul(*size, nullptr, 16);
    for (piece.clear(); piece.size() < length || !piece.ends_with("\r\n");) {
      const auto some = client.receiveUntil("\r\n");
      if (!some) return std::nullopt;
      piece += *some + "\r\n";
    }
    if (length == 0) return content;
    content.append(piece, 0, length);
  }
  return std::nullopt;
}

TEST_F(SnapshotTest, IsTheStateOfTheMomentHoweverLargeAndWhateverIsWrittenMeanwhile) {
  fill(2000);
  const std::uint64_t before = stateHash(*cluster_.state());
  RawClient client(server_.port());
  client.send(http::test::get("/v1/snapshot"));
  const auto head = client.receiveHead();
  ASSERT_TRUE(head);
  EXPECT_EQ(head->status, 200);
  EXPECT_EQ(head->header("Transfer-Encoding"), "chunked");
  EXPECT_EQ(head->header("Content-Type"), "application/octet-stream");
  EXPECT_EQ(cluster_.barriers(), 1) << "it holds every acknowledged write";
  fill(50);
  const auto body = readChunks(client);
  ASSERT_TRUE(body);
  EXPECT_EQ(hashOf(*body), before);
}

TEST_F(SnapshotTest, OfANodeWithoutALeaderIsAskedForAsLocal) {
  cluster_.fail(Failure{FailureKind::NoLeader, "no quorum"});
  expectError(get("/v1/snapshot"), 503, "no_leader", "n/a");
  RawClient client(server_.port());
  client.send(http::test::get("/v1/snapshot?consistency=local"));
  ASSERT_TRUE(client.receiveHead());
  EXPECT_EQ(hashOf(readChunks(client).value()), stateHash(*cluster_.state()));
}

TEST_F(SnapshotTest, GoesToAnOldClientWithoutChunks) {
  RawClient client(server_.port());
  client.send("GET /v1/snapshot HTTP/1.0\r\n\r\n");
  const auto head = client.receiveHead();
  ASSERT_TRUE(head);
  EXPECT_EQ(head->header("Transfer-Encoding"), "");
  std::string body;
  for (std::string some = client.receiveSome(); !some.empty(); some = client.receiveSome()) body += some;
  EXPECT_EQ(hashOf(body), stateHash(*cluster_.state()));
}

TEST_F(SnapshotTest, IsGivenToFewAtOnceAndThePlaceOfOneThatLeavesIsFree) {
  fill(8000);
  const auto begin = [&] {
    RawClient client = RawClient::unconnected();
    client.setReceiveBuffer(4096);
    client.connect(server_.port());
    client.send(http::test::get("/v1/snapshot"));
    return client;
  };
  // Each thread counts its own, and a new client goes to the one with the fewest.
  const std::size_t places = kMostSnapshots * threadsUnderTest();
  std::vector<RawClient> slow;
  for (std::size_t i = 0; i < places; ++i) {
    slow.push_back(begin());
    ASSERT_EQ(slow.back().receiveHead().value().status, 200);
  }
  expectError(get("/v1/snapshot"), 503, "unavailable", "n/a");
  EXPECT_EQ(get("/v1/kv/key-1").status, 200) << "nobody else is held up";
  slow.pop_back();
  EXPECT_TRUE(clusterkit::test::eventually([&] { return begin().receiveHead().value().status == 200; }));
}

TEST_F(LonelyApiTest, ASnapshotNeedsACluster) { expectError(get("/v1/snapshot"), 503, "not_ready", "n/a"); }

}  // namespace
}  // namespace clusterkit::http::test
