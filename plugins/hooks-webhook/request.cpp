#include "request.hpp"

#include <vector>

#include "base/sha256.hpp"
#include "base/text.hpp"
#include "http/common/message.hpp"

namespace clusterkit::webhook {

std::string signatureOf(const std::string& secret, const std::string& timestamp, std::string_view body) {
  return "sha256=" + hexOfBytes(hmac(secret, timestamp + "." + std::string(body)));
}

std::string requestText(const Settings& settings, const std::vector<http::Header>& configured,
                        const std::vector<Event>& events, std::int64_t wallSeconds) {
  const Event& event = events.front();
  const bool isArray = settings.batch > 1;
  std::string body;
  for (const Event& each : events) body.append(body.empty() ? "" : ",").append(each.json());
  if (isArray) body = '[' + body + ']';
  const std::string id = event.id() + (events.size() > 1 ? '-' + events.back().id() : "");
  std::vector<http::Header> headers = {{"Host", settings.target.authority()},
                                       {"User-Agent", "clusterkit/" CLUSTERKIT_VERSION},
                                       {"Content-Type", "application/json"},
                                       {"Content-Length", std::to_string(body.size())},
                                       {"Idempotency-Key", id},
                                       {"X-ClusterKit-Event", isArray ? "batch" : std::string(event.type())},
                                       {"X-ClusterKit-Seq", std::to_string(event.seq())},
                                       {"X-ClusterKit-Attempt", std::to_string(event.attempt())}};
  if (!settings.secret.empty()) {
    const std::string timestamp = std::to_string(wallSeconds);
    headers.push_back({"X-ClusterKit-Timestamp", timestamp});
    headers.push_back({"X-ClusterKit-Signature", signatureOf(settings.secret, timestamp, body)});
  }
  headers.insert(headers.end(), configured.begin(), configured.end());
  return http::requestBytes("POST", settings.target.target, headers, body);
}

}  // namespace clusterkit::webhook
