// Compressed responses. A caller that sends acceptGzip() must read the body with decodedBody().
#pragma once

#include <cstddef>
#include <string>

#include "http/client/http_client.hpp"

namespace clusterkit::http {

// No response of the API is larger. The limit protects a client from a body that never ends.
inline constexpr std::size_t kMaxResponseBytes = 64 * 1024 * 1024;

inline Header acceptGzip() { return {"Accept-Encoding", "gzip"}; }

// Returns the body without its content coding. Throws ClientError if the body cannot be decompressed, or if
// that gives more than `maxBytes`.
std::string decodedBody(const ClientAnswer& response, std::size_t maxBytes = kMaxResponseBytes);

}  // namespace clusterkit::http
