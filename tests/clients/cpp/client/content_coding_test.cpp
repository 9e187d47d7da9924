// The decompression of responses.
#include "http/client/content_coding.hpp"

#include <gtest/gtest.h>

#include "clients/cpp/client/gzipped.hpp"

namespace clusterkit::test {
namespace {

TEST(ContentCoding, DecompressesUpToALimitAndRefusesDamagedData) {
  const std::string text(100'000, 'x');
  http::ClientAnswer response{200, {}, gzipped(text)};
  EXPECT_EQ(http::decodedBody(response), response.body);
  response.headers.add("Content-Encoding", "gzip");
  EXPECT_EQ(http::decodedBody(response, text.size()), text);
  EXPECT_THROW(http::decodedBody(response, text.size() - 1), http::ClientError);
  response.body = "not compressed";
  EXPECT_THROW(http::decodedBody(response), http::ClientError);
}

}  // namespace
}  // namespace clusterkit::test
