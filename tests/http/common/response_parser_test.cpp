#include "http/common/response_parser.hpp"

#include <gtest/gtest.h>

namespace clusterkit::http {
namespace {

using Progress = ResponseParser::Progress;

// The answer in one piece, and byte by byte.
void expectAnswer(const std::string& bytes, Progress progress, const std::string& body) {
  ResponseParser whole, dripped;
  EXPECT_EQ(whole.take(bytes), progress) << bytes;
  EXPECT_EQ(whole.body(), body);
  Progress last = Progress::Incomplete;
  for (std::size_t i = 0; i < bytes.size() && last == Progress::Incomplete; ++i)
    last = dripped.take(bytes.substr(i, 1));
  EXPECT_EQ(last, progress) << bytes;
  EXPECT_EQ(dripped.body(), body);
}

TEST(ResponseParser, EndsWhereItSaysSo) {
  expectAnswer("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nfine", Progress::Whole, "fine");
  expectAnswer("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4;x=y\r\nfine\r\n3\r\n...\r\n0\r\n\r\n",
               Progress::Whole, "fine...");
  expectAnswer("HTTP/1.1 204 No Content\r\n\r\n", Progress::Whole, "");
  expectAnswer("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 503 Later\r\nContent-Length: 0\r\n\r\n",
               Progress::Whole, "");
  expectAnswer("HTTP/1.0 200\r\n\r\nfine", Progress::Incomplete, "fine");
  expectAnswer("HTTP/1.1 200 OK\r\nContent-Length: x\r\n\r\n", Progress::Broken, "");
  expectAnswer("SSH-2.0-OpenSSH_9.2\r\n", Progress::Broken, "");
}

TEST(ResponseParser, TakesABodyThatLooksLikeItsEndAndAnotherResponseAsABody) {
  const std::string body = "\r\n0\r\n\r\nHTTP/1.1 200 OK\r\n\r\n";
  expectAnswer("HTTP/1.1 503 No\r\nContent-Length: 26\r\n\r\n" + body, Progress::Whole, body);
  expectAnswer("HTTP/1.1 503 No\r\nTransfer-Encoding: chunked\r\n\r\n1a\r\n" + body + "\r\n0\r\n\r\n",
               Progress::Whole, body);
}

TEST(ResponseParser, TakesBlanksBehindTheSizeOfAChunkAndLeavesThoseOfTheBody) {
  expectAnswer(
      "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4  \r\n1 \r\n\r\n2\t\r\nab\r\n0 \r\n\r\n",
      Progress::Whole, "1 \r\nab");
}

TEST(ResponseParser, RefusesBlanksWithinTheSizeOfAChunk) {
  const std::string head = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
  expectAnswer(head + "0 2\r\nab\r\n0\r\n\r\n", Progress::Broken, "");
  expectAnswer(head + "0  2  \r\nab\r\n0\r\n\r\n", Progress::Broken, "");
  expectAnswer(head + "2 ;x=y\r\nab\r\n0\r\n\r\n", Progress::Whole, "ab");
}

TEST(ResponseParser, TakesTheHeadsThatSmallServersWrite) {
  expectAnswer("HTTP/1.1 200 OK\nContent-Length: 4\n\nfine", Progress::Whole, "fine");
  expectAnswer(
      "HTTP/1.1 200 OK\r\nMy Name: \x01\r\n folded\r\nConnection: a b\r\nContent-Length: 4\r\n\r\nfine",
      Progress::Whole, "fine");
  expectAnswer(
      "HTTP/1.1 200 OK\r\nContent-Length: 9\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nfine\r\n0\r\n\r\n",
      Progress::Whole, "fine");
}

TEST(ResponseParser, KnowsWhetherTheEndOfTheConnectionCutsItShort) {
  const auto ended = [](const std::string& bytes) {
    ResponseParser response;
    response.take(bytes);
    return response.end();
  };
  const std::string chunked = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
  EXPECT_EQ(ended("HTTP/1.0 200 OK\r\n\r\nfine"), Progress::Whole);
  EXPECT_EQ(ended(chunked + "4\r\nfine\r\n0\r\n"), Progress::Whole);
  EXPECT_EQ(ended("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nfine"), Progress::Broken);
  for (const char* chunks : {"", "4\r\nfi", "4\r\nfine", "4\r\nfine\r\n", "4\r\nfine\r\n0"})
    EXPECT_EQ(ended(chunked + chunks), Progress::Broken) << chunks;
  EXPECT_EQ(ended("HTTP/1.1 200 OK\r\n"), Progress::Broken);
  EXPECT_EQ(ended(""), Progress::Broken);
}

TEST(ResponseParser, ExpectsNoBodyBehindTheResponseToHead) {
  ResponseParser response({.hasBody = false});
  EXPECT_EQ(response.take("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n"), Progress::Whole);
}

TEST(ResponseParser, DoesNotGatherAChunksLineWithoutEnd) {
  expectAnswer("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1;" + std::string(40'000, 'x') + "\r\n",
               Progress::Broken, "");
}

}  // namespace
}  // namespace clusterkit::http
