// Decompresses the body of a response.
#pragma once

#include <Poco/InflatingStream.h>

#include <iterator>
#include <sstream>
#include <string>

namespace clusterkit::http::test {

inline constexpr const char* kAcceptGzip = "Accept-Encoding: gzip\r\n";

inline std::string gunzipped(const std::string& body) {
  std::istringstream bytes(body);
  Poco::InflatingInputStream inflating(bytes, Poco::InflatingStreamBuf::STREAM_GZIP);
  return {std::istreambuf_iterator<char>(inflating), {}};
}

}  // namespace clusterkit::http::test
