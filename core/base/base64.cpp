#include "base/base64.hpp"

#include <Poco/Base64Decoder.h>
#include <Poco/Base64Encoder.h>
#include <Poco/Exception.h>

#include <iterator>
#include <sstream>

namespace clusterkit {

std::string toBase64(std::string_view bytes) {
  std::ostringstream out;
  Poco::Base64Encoder encoder(out);
  encoder.rdbuf()->setLineLength(0);
  encoder.write(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  encoder.close();
  return std::move(out).str();
}

std::optional<std::string> fromBase64(std::string_view text) {
  std::istringstream in{std::string(text)};
  Poco::Base64Decoder decoder(in);
  try {
    // libFuzzer has its own copy of the string constructor for these iterators, which leaks if they throw.
    std::string bytes;
    for (std::istreambuf_iterator<char> at(decoder), end; at != end; ++at) bytes += *at;
    return bytes;
  } catch (const Poco::DataFormatException&) {
    return std::nullopt;
  }
}

}  // namespace clusterkit
