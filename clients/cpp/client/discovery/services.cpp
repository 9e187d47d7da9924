// Implements the public Services, which registers and looks up services.
#include <clusterkit/services.hpp>

#include <algorithm>
#include <mutex>

#include "clients/cpp/client/discovery/service_requests.hpp"
#include "clients/cpp/client/requests.hpp"
#include "os/random.hpp"

namespace clusterkit {
namespace {

// ClusterWideInstances remembers which instances were registered as cluster-wide, by their paths. Any thread
// may use it, and so may the child of a fork.
class ClusterWideInstances {
 public:
  void add(const std::string& instance) {
    const ForkGuard whole;
    const std::lock_guard guard(mutex_);
    lastUse_[instance] = ++uses_;
    const auto earlier = [](const auto& a, const auto& b) { return a.second < b.second; };
    if (lastUse_.size() > kMaxInstances)
      lastUse_.erase(std::min_element(lastUse_.begin(), lastUse_.end(), earlier));
  }
  void remove(const std::string& instance) {
    const ForkGuard whole;
    const std::lock_guard guard(mutex_);
    lastUse_.erase(instance);
  }
  bool contains(const std::string& instance) {
    const ForkGuard whole;
    const std::lock_guard guard(mutex_);
    const auto found = lastUse_.find(instance);
    if (found != lastUse_.end()) found->second = ++uses_;
    return found != lastUse_.end();
  }

 private:
  // Beyond this number, the least recently used instance is forgotten.
  static constexpr std::size_t kMaxInstances = 10'000;

  std::mutex mutex_;  // The mutex guards the members below.
  std::map<std::string, std::uint64_t> lastUse_;
  std::uint64_t uses_ = 0;
};

}  // namespace

struct Services::Parts {
  Parts(const std::vector<std::string>& addresses, const ClientOptions& chosen)
      : Parts(addresses, chosen, accessOf(chosen, addresses)) {}
  Parts(const std::vector<std::string>& addresses, const ClientOptions& chosen, const Access& access)
      : options(chosen),
        home({addresses.begin(), addresses.begin() + (addresses.empty() ? 0 : 1)}, access,
             Connections::Reach::OnlyGiven),
        all(addresses, access) {}

  http::ClientAnswer change(Connections& nodes, NodeRequest request,
                            std::initializer_list<int> also = {}) const {
    request.headers = {{"Idempotency-Key", hex64(random64()) + hex64(random64())}};
    return ask(nodes, request, std::chrono::steady_clock::now() + options.timeout, also);
  }
  Connections& nodesFor(const std::string& instance) { return clusterWide.contains(instance) ? all : home; }

  const ClientOptions options;
  Connections home;  // This node holds the program's services, except for the cluster-wide ones.
  Connections all;
  ClusterWideInstances clusterWide;
};

Services::Services(std::vector<std::string> addresses, ClientOptions options)
    : parts_(std::make_unique<Parts>(addresses, options)) {}

Services::~Services() = default;

void Services::add(const NewService& service) {
  const std::string instance = instanceTarget(service.name, service.id);
  parts_->change(parts_->home,
                 {.method = http::Method::put, .target = instance, .body = registrationBody(service, false)});
  parts_->clusterWide.remove(instance);
}

void Services::addClusterWide(const NewService& service) {
  const std::string instance = instanceTarget(service.name, service.id);
  try {
    parts_->change(
        hasActiveCheck(service) ? parts_->home : parts_->all,
        {.method = http::Method::put, .target = instance, .body = registrationBody(service, true)});
  } catch (const ClientError& error) {
    if (error.applied() == Applied::Unknown) parts_->clusterWide.add(instance);
    throw;
  }
  parts_->clusterWide.add(instance);
}

bool Services::remove(const std::string& name, const std::string& id) {
  const std::string instance = instanceTarget(name, id);
  const NodeRequest request{.method = http::Method::del, .target = instance};
  return parts_->change(parts_->nodesFor(instance), request, {404}).status != 404;
}

void Services::report(const std::string& name, ServiceStatus status, const std::string& note,
                      const std::string& id) {
  parts_->change(parts_->nodesFor(instanceTarget(name, id)),
                 {.method = http::Method::post, .target = reportTarget(name, id, status, note)});
}

std::vector<Service> Services::find(const std::string& name, const std::vector<std::string>& tags,
                                    Want want) const {
  const http::ClientAnswer response = ask(parts_->all, {.target = listTarget(name, tags, want)},
                                          std::chrono::steady_clock::now() + parts_->options.timeout);
  return read([&response] { return parseInstances(JsonBody(response.body)); });
}

}  // namespace clusterkit
