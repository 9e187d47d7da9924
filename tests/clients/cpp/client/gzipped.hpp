// Compresses the body of a scripted response.
#pragma once

#include <Poco/DeflatingStream.h>

#include <sstream>
#include <string>

namespace clusterkit::test {

inline std::string gzipped(const std::string& text) {
  std::ostringstream out;
  Poco::DeflatingOutputStream gzip(out, Poco::DeflatingStreamBuf::STREAM_GZIP);
  gzip << text;
  gzip.close();
  return out.str();
}

}  // namespace clusterkit::test
