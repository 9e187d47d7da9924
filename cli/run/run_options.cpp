#include "cli/run/run_options.hpp"

#include <algorithm>

#include "base/units.hpp"
#include "cli/common/answers.hpp"
#include "http/client/node_url.hpp"

namespace clusterkit::cli {

Duration parseTime(const Arguments& arguments, const std::string& flag, Duration time) {
  for (const std::string& text : arguments.values(flag)) {
    const auto given = parseDuration(text);
    if (!given) throw UsageError(flag + " '" + text + "': expected a time such as 30s or 2m");
    time = *given;
  }
  return time;
}

bool usesTls(const http::ClientAccess& access) { return access.scheme == http::Scheme::Tls; }

bool mayFollowMembers(const http::ClientAccess& access, const KnownNodes& nodes) {
  return usesTls(access) || nodes.whyNoOthers.empty();
}

KnownNodes nodesOf(const Session& session) {
  http::HttpClient& client = session.client;
  const http::ClientAnswer response = client.get("/nodes?limit=1000");
  std::vector<std::string> addresses{client.address()};
  const auto add = [&addresses](const std::string& address) {
    if (std::ranges::find(addresses, address) == addresses.end() && http::isAddress(address))
      addresses.push_back(address);
  };
  for (const std::string& node : session.nodes) add(node);
  if (response.status != 200 && addresses.size() > 1) return {addresses};
  if (response.status == 401 || response.status == 403)
    return {addresses, "that needs a token with the permission nodes=read"};
  if (response.status != 200) return {addresses, "status " + std::to_string(response.status)};
  const std::string scheme = http::namesTls(client.address()) ? "https://" : "";
  for (const JsonBody& node : listIn(answerIn(response.body), "nodes")) add(scheme + cell(node, "ip"));
  return {addresses};
}

}  // namespace clusterkit::cli
