// Large lists are compressed for the clients that accept gzip.
#include "http/server/compression.hpp"

#include <gmock/gmock.h>

#include "api/support/api_fixture.hpp"
#include "base/json_body.hpp"
#include "http/support/answering_server.hpp"
#include "http/support/gunzipped.hpp"
#include "http/support/render_thread.hpp"
#include "support/eventually.hpp"

namespace clusterkit::http::test {
namespace {

class CompressedLists : public ApiTest {
 protected:
  CompressedLists() { cluster_.upgrade(); }

  void expectCompressed(const std::string& target) const {
    SCOPED_TRACE(target);
    const RawResponse compressed = get(target, kAcceptGzip);
    const RawResponse plain = get(target, "Accept-Encoding: br, gzip;q=0\r\n");
    ASSERT_EQ(compressed.header("Content-Encoding"), "gzip");
    EXPECT_EQ(compressed.header("Vary"), "Accept-Encoding");
    EXPECT_EQ(plain.header("Content-Encoding"), "");
    EXPECT_EQ(gunzipped(compressed.body), plain.body);
    RawClient client(server_.port());
    client.send("HEAD " + target + " HTTP/1.1\r\nHost: test\r\n" + kAcceptGzip + "\r\n");
    EXPECT_EQ(client.receiveHead().value_or(RawResponse()).header("Content-Length"),
              std::to_string(compressed.body.size()));
  }
};

TEST_F(CompressedLists, ServicesAndPagesOfKeysAreCompressed) {
  for (int i = 0; i < 100; ++i)
    put("/v1/services/web" + std::to_string(i % 2 * i) + "/" + std::to_string(i), R"({"port":1})");
  for (const char* target : {"/v1/services/web0", "/v1/services/web0?changes=true",
                             "/v1/services?node=node-1", "/v1/prometheus-targets"})
    expectCompressed(target);
  cluster_.apply(SetValue{"a", std::string(kMinGzipBytes, 'x'), {}});
  expectCompressed("/v1/kv?values=true");
  EXPECT_FALSE(hasRenderThread());
  cluster_.apply(SetValue{"b", std::string(kMaxInlineGzipBytes, 'x'), {}});
  expectCompressed("/v1/kv?values=true");
}

TEST_F(CompressedLists, ValuesAndSmallResponsesAreNotCompressed) {
  cluster_.apply(SetValue{"a", std::string(kMinGzipBytes, 'x'), {}});
  for (const char* target : {"/v1/kv/a", "/v1/kv", "/v1/services"})
    EXPECT_EQ(get(target, kAcceptGzip).header("Content-Encoding"), "") << target;
}

TEST_F(CompressedLists, TheOwnResponseOfAWatcherThatHasWaitedIsNotCompressed) {
  const std::string cursor = JsonBody(get("/v1/watch?key=a").body).requiredText("cursor");
  RawClient client(server_.port());
  client.send("GET /v1/watch?key=a&cursor=" + cursor + " HTTP/1.1\r\nHost: test\r\n" + kAcceptGzip + "\r\n");
  ASSERT_TRUE(clusterkit::test::eventually([this] { return server_.stats().waiting == 1; }));
  cluster_.apply(SetValue{"a", std::string(kMinGzipBytes, 'x'), {}});
  EXPECT_GT(client.receive().value().body.size(), kMinGzipBytes);
}

TEST_F(CompressedLists, ACompressedMapHasAWeakEtagThatStillMatches) {
  cluster_.apply(SetGroup{"large", 1000});
  expectCompressed("/v1/groups/large");
  const RawResponse plain = get("/v1/groups/large");
  EXPECT_EQ(plain.header("Vary"), "Accept-Encoding");
  const std::string etag = get("/v1/groups/large", kAcceptGzip).header("ETag");
  EXPECT_EQ(etag, "W/" + plain.header("ETag"));
  EXPECT_EQ(get("/v1/groups/large", kAcceptGzip + ("If-None-Match: " + etag + "\r\n")).status, 304);
}

Request gzipRequest(Method method) {
  Request request;
  request.method = method;
  request.headers.add("Accept-Encoding", "gzip");
  return request;
}

TEST(Compression, ASharedBodyIsCompressedOnceAndForgottenAfterItsEnd) {
  const auto compressor = std::make_shared<Compressor>();
  const auto compressed = [&compressor](const Bytes& plain) {
    Response response;
    response.body = Body(plain);
    EXPECT_TRUE(compressor->tryCompress(gzipRequest(Method::get), response, true));
    return std::move(response.body).share();
  };
  Bytes plain = std::make_shared<const std::string>(kMinSharedGzipBytes, 'x');
  const std::weak_ptr first = compressed(plain);
  EXPECT_EQ(compressed(plain), first.lock());
  plain = std::make_shared<const std::string>(kMinSharedGzipBytes, 'y');
  EXPECT_EQ(gunzipped(*compressed(plain)), *plain);
  EXPECT_TRUE(first.expired());
}

TEST(Compression, LeavesResponsesToWritesAndThoseWithNoTransformAlone) {
  const auto compressor = std::make_shared<Compressor>();
  Response response = jsonResponse(std::string(kMinGzipBytes, 'x'));
  EXPECT_TRUE(compressor->tryCompress(gzipRequest(Method::post), response, false));
  response.cacheControl = kNoStoreNoTransform;
  EXPECT_TRUE(compressor->tryCompress(gzipRequest(Method::get), response, false));
  EXPECT_EQ(response.body.view().size(), kMinGzipBytes);
}

TEST(Compression, AHugeResponseFromTheLoopIsCompressedOnTheRenderThread) {
  const std::string huge(kMaxInlineGzipBytes + 1, 'x');
  const AnsweringServer server([&huge](const Request&) { return jsonResponse(huge); });
  const std::string head = "GET / HTTP/1.1\r\nHost: test\r\n";
  EXPECT_EQ(exchange(server.port(), head + "\r\n").body, huge);
  EXPECT_FALSE(hasRenderThread());
  EXPECT_EQ(gunzipped(exchange(server.port(), head + kAcceptGzip + "\r\n").body), huge);
  EXPECT_TRUE(hasRenderThread());
}

}  // namespace
}  // namespace clusterkit::http::test
