#include "request.hpp"

#include <vector>

#include "base/sha256.hpp"
#include "base/text.hpp"
#include "http/common/message.hpp"

namespace clusterkit::webhook {

std::string signatureOf(const std::string& secret, const std::string& timestamp, std::string_view body) {
  return "sha256=" + hexOfBytes(hmac(secret, timestamp + "." + std::string(body)));
}

std::string requestText(const Settings& settings, const Event& event, std::int64_t wallSeconds) {
  const std::string id(std::begin(event.raw().id), std::end(event.raw().id));
  std::vector<http::Header> headers = {{"Host", settings.target.authority()},
                                       {"User-Agent", "clusterkit/" CLUSTERKIT_VERSION},
                                       {"Content-Type", "application/json"},
                                       {"Content-Length", std::to_string(event.json().size())},
                                       {"Idempotency-Key", hexOfBytes(id)},
                                       {"X-ClusterKit-Event", std::string(event.type())},
                                       {"X-ClusterKit-Seq", std::to_string(event.seq())},
                                       {"X-ClusterKit-Attempt", std::to_string(event.attempt())}};
  if (!settings.secret.empty()) {
    const std::string timestamp = std::to_string(wallSeconds);
    headers.push_back({"X-ClusterKit-Timestamp", timestamp});
    headers.push_back({"X-ClusterKit-Signature", signatureOf(settings.secret, timestamp, event.json())});
  }
  headers.insert(headers.end(), settings.headers.begin(), settings.headers.end());
  return http::requestBytes("POST", settings.target.target, headers, event.json());
}

}  // namespace clusterkit::webhook
