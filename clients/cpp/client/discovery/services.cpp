// Implements the public Services, which registers and looks up services.
#include <clusterkit/services.hpp>

#include <algorithm>
#include <mutex>
#include <optional>

#include "clients/cpp/client/discovery/service_requests.hpp"
#include "clients/cpp/client/requests.hpp"
#include "http/client/content_coding.hpp"
#include "os/random.hpp"

namespace clusterkit {
namespace {

// ClusterWideInstances maps the path that a call names to the ID of an instance that was registered as
// cluster-wide. Any thread may use it, and so may the child of a fork.
class ClusterWideInstances {
 public:
  void add(const NewService& service, const std::string& id) {
    const ForkGuard whole;
    const std::lock_guard guard(mutex_);
    for (const std::string& named : {id, service.id})
      known_[instanceTarget(service.name, named)] = {id, ++uses_};
    const auto lastUse = [](const auto& entry) { return entry.second.lastUse; };
    while (known_.size() > kMaxInstances) known_.erase(std::ranges::min_element(known_, {}, lastUse));
  }
  void remove(const std::string& path) {
    const ForkGuard whole;
    const std::lock_guard guard(mutex_);
    known_.erase(path);
  }
  std::optional<std::string> idAt(const std::string& path) {
    const ForkGuard whole;
    const std::lock_guard guard(mutex_);
    const auto found = known_.find(path);
    if (found == known_.end()) return std::nullopt;
    found->second.lastUse = ++uses_;
    return found->second.id;
  }

 private:
  // Beyond this number, the least recently used instance is forgotten.
  static constexpr std::size_t kMaxInstances = 10'000;

  struct Known {
    std::string id;
    std::uint64_t lastUse = 0;
  };
  std::mutex mutex_;  // The mutex guards the members below.
  std::map<std::string, Known> known_;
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
  const std::string id = instanceIdOf(service, true), instance = instanceTarget(service.name, id);
  try {
    parts_->change(
        hasActiveCheck(service) ? parts_->home : parts_->all,
        {.method = http::Method::put, .target = instance, .body = registrationBody(service, true)});
  } catch (const ClientError& error) {
    if (error.applied() == Applied::Unknown) parts_->clusterWide.add(service, id);
    throw;
  }
  parts_->clusterWide.add(service, id);
}

bool Services::remove(const std::string& name, const std::string& id) {
  const auto clusterWide = parts_->clusterWide.idAt(instanceTarget(name, id));
  const NodeRequest request{.method = http::Method::del,
                            .target = instanceTarget(name, clusterWide.value_or(id))};
  return parts_->change(clusterWide ? parts_->all : parts_->home, request, {404}).status != 404;
}

void Services::report(const std::string& name, ServiceStatus status, const std::string& note,
                      const std::string& id) {
  const auto clusterWide = parts_->clusterWide.idAt(instanceTarget(name, id));
  parts_->change(
      clusterWide ? parts_->all : parts_->home,
      {.method = http::Method::post, .target = reportTarget(name, clusterWide.value_or(id), status, note)});
}

std::vector<Service> Services::find(const std::string& name, const std::vector<std::string>& tags,
                                    Want want) const {
  const NodeRequest request{.target = listTarget(name, tags, want), .headers = {http::acceptGzip()}};
  return parseInstances(
      ask(parts_->all, request, std::chrono::steady_clock::now() + parts_->options.timeout));
}

}  // namespace clusterkit
