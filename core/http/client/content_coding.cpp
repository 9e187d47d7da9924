#include "http/client/content_coding.hpp"

#include <Poco/InflatingStream.h>
#include <Poco/MemoryStream.h>

#include <array>

#include "base/text.hpp"

namespace clusterkit::http {

std::string decodedBody(const ClientAnswer& response, std::size_t maxBytes) {
  const std::string* coding = response.headers.find("Content-Encoding");
  if (coding == nullptr || !equalsIgnoreCase(*coding, "gzip")) return response.body;
  Poco::MemoryInputStream compressed(response.body.data(),
                                     static_cast<std::streamsize>(response.body.size()));
  Poco::InflatingInputStream gzip(compressed, Poco::InflatingStreamBuf::STREAM_GZIP);
  std::string body;
  for (std::array<char, 16 * 1024> piece; gzip;) {
    gzip.read(piece.data(), piece.size());
    if (body.append(piece.data(), static_cast<std::size_t>(gzip.gcount())).size() > maxBytes)
      throw ClientError(ClientError::Reached::Possibly, "the decompressed response is too large");
  }
  if (gzip.bad()) throw ClientError(ClientError::Reached::Possibly, "the response is not valid gzip");
  return body;
}

}  // namespace clusterkit::http
