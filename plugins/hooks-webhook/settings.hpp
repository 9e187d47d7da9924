// The checked section of one webhook.
#pragma once

#include <chrono>
#include <clusterkit/sink.hpp>
#include <set>
#include <string>
#include <vector>

#include "http/common/message.hpp"
#include "net/url.hpp"
#include "tls/context.hpp"

namespace clusterkit::webhook {

struct Settings {
  Url target;
  std::string secret;  // empty: no signature
  std::vector<http::Header> headers;
  std::chrono::nanoseconds connectTimeout;
  tls::Files tls;
  std::string headersFile = {};
  std::uint32_t batch = 1;
  std::set<int> retryStatuses = {};
};

inline constexpr ck_option kOptions[] = {
    requiredOption("url", CK_TYPE_SECRET,
                   "Where each event is POSTed as JSON: http:// or https://, no user, no fragment"),
    option("secret", CK_TYPE_SECRET, nullptr,
           "Key of the signature in X-ClusterKit-Signature; not set: no signature"),
    option("headers", CK_TYPE_LIST, "",
           "More request headers, each \"Name: value\", such as \"Authorization: Bearer ...\""),
    watchedFileOption("headers_file", "File with more headers, one per line; read for each request"),
    option("batch", CK_TYPE_INT, "1",
           "Events per request, with concurrency = 1; above 1, the body is a JSON array", 1,
           CK_SINK_MAX_BATCH),
    option("retry_statuses", CK_TYPE_LIST, "",
           "Further HTTP statuses from 300 to 599 that are always retried like 503, such as 302, 405"),
    option("connect_timeout", CK_TYPE_DURATION, "5s",
           "Timeout for the DNS lookup, and for connecting including the TLS handshake", 1'000'000,
           600'000'000'000),
    option("ca_file", CK_TYPE_PATH, nullptr, "PEM file with the CAs to trust; the system's CAs if not set"),
    choiceOption("verify", "full|none", "full",
                 "Verify the receiver's certificate and name; none: skip verification, for tests only"),
    option("cert_file", CK_TYPE_PATH, nullptr,
           "PEM file with this node's own certificate, for receivers that ask for one"),
    option("key_file", CK_TYPE_PATH, nullptr,
           "PEM file with the private key of cert_file, without a passphrase"),
    endOfOptions};

// Throws clusterkit::Error(CK_INVALID) with one line that names the key and what is allowed, never a secret.
Settings readSettings(const Config& config);
// Returns `headers` and the present content of `headers_file`. It blocks, and throws like readSettings().
std::vector<http::Header> currentHeaders(const Settings& settings);

}  // namespace clusterkit::webhook
