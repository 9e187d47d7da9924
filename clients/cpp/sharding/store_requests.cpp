#include "clients/cpp/sharding/store_requests.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// An owner that takes longer than this is asked again. The cluster decides whether it is still up.
constexpr http::ClientTimeouts kTimeouts{.connect = 1000ms, .answer = 3000ms, .whole = 5000ms};

// The token is not sent, because it is meant for the nodes, and a service may belong to anybody.
std::shared_ptr<const http::ClientAccess> accessToStores(const StoreOptions& options) {
  if (!options.https) return nullptr;
  return std::make_shared<const http::ClientAccess>(http::ClientAccess{.scheme = http::Scheme::Tls,
                                                                       .authorities = options.authorities,
                                                                       .certificate = options.certificate,
                                                                       .key = options.key});
}

}  // namespace

StoreRequests::StoreRequests(const StoreOptions& options)
    : options_(options), access_(accessToStores(options)) {}

StoreRequests::~StoreRequests() {
  abort_->abort();
  for (auto& [node, lane] : lanes_) lane->workers.finish();
}

void StoreRequests::send(const ClusterNode& to, std::string request, Replied replied) {
  Lane* lane = nullptr;
  {
    const std::lock_guard lock(mutex_);
    auto& found = lanes_[to.id];
    if (!found) found = std::make_unique<Lane>();
    lane = found.get();
  }
  auto shared = std::make_shared<Replied>(std::move(replied));
  const bool taken = lane->workers.tryRun(
      [this, lane, to, request = std::move(request), shared] { (*shared)(ask(*lane, to, request)); });
  if (!taken) (*shared)(std::nullopt);
}

std::optional<std::string> StoreRequests::ask(Lane& lane, const ClusterNode& to,
                                              const std::string& request) const {
  try {
    if (options_.send) return options_.send(to, request);
    const auto service = to.services.find(options_.service);
    if (service != to.services.end()) return post(lane, service->second, request);
  } catch (const std::exception&) {
    // The store did not respond, or its address is malformed. The caller gets no reply, and asks again.
  }
  return std::nullopt;
}

std::optional<std::string> StoreRequests::post(Lane& lane, const std::string& address,
                                               const std::string& request) const {
  std::unique_ptr<http::HttpClient> client;
  {
    const std::lock_guard lock(lane.mutex);
    if (!lane.idle.empty()) {
      client = std::move(lane.idle.back());
      lane.idle.pop_back();
    }
  }
  if (!client || client->address() != address)
    client = std::make_unique<http::HttpClient>(address, kTimeouts, abort_, access_);
  http::ClientAnswer response =
      client->post(options_.path, request, {{"Content-Type", "application/octet-stream"}});
  const std::lock_guard lock(lane.mutex);
  lane.idle.push_back(std::move(client));
  return response.status == 200 ? std::optional(std::move(response.body)) : std::nullopt;
}

}  // namespace clusterkit
