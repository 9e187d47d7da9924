#include "cli/common/node_access.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <optional>

#include "http/client/checked_access.hpp"
#include "http/client/cluster_memory.hpp"
#include "http/client/node_url.hpp"
#include "net/url.hpp"

namespace clusterkit::cli {
namespace {

constexpr std::string_view kTls = "https://";

// Returns nothing for an invalid address. The client reports the reason when it is created.
std::optional<http::NodeUrl> tryParseUrl(const std::string& address) {
  return http::isAddress(address) ? std::optional(http::parseNodeUrl(address)) : std::nullopt;
}

bool isOverTls(const std::string& address, const http::ClientAccess* access) {
  const auto url = tryParseUrl(address);
  const http::Scheme usual = access != nullptr ? access->scheme : http::Scheme::Plain;
  return url && url->scheme.value_or(usual) == http::Scheme::Tls;
}

// Keeps the address as it was written, because logins are saved under it, but adds the port that a scheme
// implies.
std::string withoutScheme(const std::string& address) {
  const auto url = tryParseUrl(address);
  if (!url) return address;
  const UrlParts written(address);
  return written.server(0) ? std::string(written.authority) + url->path : url->withoutScheme();
}

bool isOnThisMachine(const std::string& address) {
  const auto url = tryParseUrl(address);
  return url && url->server.isLoopback();
}

std::shared_ptr<const http::ClientAccess> checkedOrUsage(const http::ClientAccess& given,
                                                         const std::vector<std::string>& addresses) {
  try {
    return http::checkedAccess(given, addresses);
  } catch (const std::runtime_error& error) {
    throw UsageError(error.what());
  }
}

}  // namespace

std::string loginAddress(const std::string& address, const http::ClientAccess* access) {
  return (isOverTls(address, access) ? std::string(kTls) : "") + withoutScheme(address);
}

std::shared_ptr<const http::ClientAccess> accessOf(const Request& request, const Logins& logins) {
  const std::vector<std::string> addresses =
      request.nodes.empty() ? std::vector{request.address} : request.nodes;
  auto access = checkedOrUsage(request.access, addresses);
  if (!request.access.token.empty() || !request.access.tokenFile.empty()) return access;
  http::ClientAccess known = request.access;
  for (const std::string& address : addresses) {
    known.tokenFile = logins.fileFor(loginAddress(address, access.get())).string();
    if (!known.tokenFile.empty()) return checkedOrUsage(known, addresses);
  }
  return access;
}

bool showsTokenInTheClear(const std::string& address, const http::ClientAccess* access) {
  const bool hasToken = access != nullptr && !(access->token.empty() && access->tokenFile.empty());
  return hasToken && !isOverTls(address, access) && !isOnThisMachine(address);
}

std::unique_ptr<http::HttpClient> clientFor(const std::string& address,
                                            std::shared_ptr<const http::ClientAccess> access,
                                            http::ClientTimeouts timeouts) {
  static std::atomic<bool> hasWarned = false;
  const std::string node = withoutScheme(address);
  if (showsTokenInTheClear(address, access.get()) && !hasWarned.exchange(true))
    say("the token is sent to " + node + " unencrypted, so others may read it; use " + std::string(kTls) +
        node + " once the node has a certificate");
  return std::make_unique<http::HttpClient>(address, timeouts, nullptr, std::move(access));
}

std::unique_ptr<http::HttpClient> clientForAnyOf(const std::vector<std::string>& nodes,
                                                 const std::shared_ptr<const http::ClientAccess>& access) {
  constexpr std::chrono::seconds kProbeTime{2};
  // A typing error is reported even while the first node is up.
  for (const std::string& node : nodes) http::parseNodeUrl(node);
  const std::string *notReady = nullptr, *slow = nullptr;
  http::ClusterMemory* const memory = access ? access->memory.get() : nullptr;
  std::vector<std::string> order = nodes;
  if (memory != nullptr)
    std::stable_partition(order.begin(), order.end(),
                          [memory](const auto& node) { return !memory->silentAt(node); });
  for (const std::string& node : order) {
    auto client = clientFor(node, access, {.connect = kProbeTime, .answer = kProbeTime});
    try {
      const http::ClientAnswer response = client->get("/ready");
      client->setTimeouts({});
      if (response.status < 500) return client;
      // A body that is not JSON comes from a proxy whose node is down.
      if (notReady == nullptr && response.body.starts_with('{')) notReady = &node;
    } catch (const http::ClientError& error) {
      if (memory != nullptr) memory->recordSilence(node);
      if (slow == nullptr && error.reached() == http::ClientError::Reached::Possibly) slow = &node;
    }
  }
  return clientFor(notReady != nullptr ? *notReady : slow != nullptr ? *slow : nodes.front(), access);
}

std::unique_ptr<http::HttpClient> clientAfterInput(const Session& session) {
  return session.nodes.empty() ? nullptr : clientForAnyOf(session.nodes, session.client.access());
}

}  // namespace clusterkit::cli
