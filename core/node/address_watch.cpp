#include "node/address_watch.hpp"

#include <utility>
#include <vector>

#include "base/text.hpp"
#include "net/lookup.hpp"

namespace clusterkit {
namespace {

constexpr Duration kInterval = std::chrono::seconds(1), kSlack = std::chrono::milliseconds(300);
constexpr std::size_t kMaxNamesInWarning = 3, kMaxLoggedServices = 100;

constexpr const char* kLoopbackRemedy =
    "leave out the host, as in 'address = :PORT', so that the node's address is published";

std::string someOf(const std::set<std::string>& names) {
  std::vector<std::string> named;
  for (auto name = names.begin(); name != names.end() && named.size() < kMaxNamesInWarning; ++name)
    named.push_back(oneLine(*name));
  const std::size_t more = names.size() - named.size();
  return joined(named) + (more == 0 ? "" : " and " + std::to_string(more) + " more");
}

bool advertisesHostName(const NodeRecord& node) {
  const auto address = parseAddress(node.spec.httpAddress);
  return node.status != NodeStatus::Left && address && !address->isLoopback() &&
         !net::isIpAddress(address->host);
}

}  // namespace

AddressWatch::AddressWatch(EventLoop& loop, const Coordinator& coordinator, StatusTracker& status, Log& log,
                           const Settings& settings)
    : coordinator_(coordinator),
      status_(status),
      log_(log),
      self_(settings.node.id),
      servesOtherMachines_(!settings.http.advertise.value_or(settings.http.listen).isLoopback()),
      lacksRecursors_(settings.dns.listen && settings.dns.recursors.empty()),
      timer_(loop, [this] { examine(); }) {
  if (servesOtherMachines_ || lacksRecursors_) timer_.startAfter(kInterval, kSlack);
}

void AddressWatch::examine() {
  timer_.startAfter(kInterval, kSlack);
  if (!status_.caughtUp()) return;
  if (servesOtherMachines_) noteServices(coordinator_.current());
  if (lacksRecursors_) noteMembers(coordinator_.current());
  std::vector<std::string> warnings{loopbackWarning(), dnsWarning()};
  std::erase(warnings, "");
  if (std::exchange(published_, warnings) == warnings) return;
  status_.notice([&warnings](StatusTracker::Notices& notices) { notices.addressWarnings = warnings; });
}

void AddressWatch::noteServices(const ClusterState& state) {
  state.services.forEachChangeSince(services_, [this](const auto* before, const auto* after) {
    const ServiceRecord& service = *(after != nullptr ? after : before)->value;
    if (service.node != self_ || service.ofNode()) return;
    const Address address{service.spec.address, static_cast<std::uint16_t>(service.spec.port)};
    if (after == nullptr || !address.isLoopback()) {
      onLoopback_.erase(service.spec.id);
      return;
    }
    onLoopback_.insert(service.spec.id);
    if (loggedServices_.size() < kMaxLoggedServices && loggedServices_.insert(service.spec.service).second)
      log_.warn("service_on_loopback", {{"service", service.spec.service},
                                        {"address", toString(address)},
                                        {"effect", "other machines get an address that they cannot use"},
                                        {"advice", kLoopbackRemedy}});
  });
  services_ = state.services;
}

void AddressWatch::noteMembers(const ClusterState& state) {
  state.nodes.forEachChangeSince(nodes_, [this](const auto* before, const auto* after) {
    if (after != nullptr && advertisesHostName(*after->value))
      withHostName_.insert(after->key);
    else
      withHostName_.erase((after != nullptr ? after : before)->key);
  });
  nodes_ = state.nodes;
  if (!withHostName_.empty() && !std::exchange(loggedDns_, true))
    log_.warn("dns_without_recursors", {{"advice", dnsWarning()}});
}

std::string AddressWatch::loopbackWarning() const {
  if (onLoopback_.empty()) return {};
  return "other machines get a loopback address for the service instance" +
         std::string(onLoopback_.size() == 1 ? " " : "s ") + someOf(onLoopback_) + ": " + kLoopbackRemedy;
}

std::string AddressWatch::dnsWarning() const {
  if (withHostName_.empty()) return {};
  return "DNS has no IP address for members that advertise a host name (" + someOf(withHostName_) +
         "), or for their services: set dns.recursors to a resolver that knows these names, or advertise IP "
         "addresses";
}

}  // namespace clusterkit
