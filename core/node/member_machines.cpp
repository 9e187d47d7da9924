#include "node/member_machines.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "net/resolver.hpp"

namespace clusterkit {
namespace {

constexpr Duration kFirstPause = std::chrono::seconds(1), kLongestPause = std::chrono::minutes(1);

// A listener on [::] sees an IPv4 client as "::ffff:10.0.0.1", and a link-local one with its zone.
std::string_view plainAddress(std::string_view address) {
  constexpr std::string_view kMapped = "::ffff:";
  if (address.starts_with(kMapped) && address.contains('.')) address.remove_prefix(kMapped.size());
  return address.substr(0, address.find('%'));
}

std::vector<std::string> advertisedHostsOf(const NodeSpec& node) {
  std::vector<std::string> hosts;
  for (const auto& address : {parseAddress(node.httpAddress), parseAddress(node.transportAddress)})
    if (address && !std::ranges::contains(hosts, address->host)) hosts.push_back(address->host);
  return hosts;
}

}  // namespace

std::vector<std::string> MemberMachines::lookUpBySystem(const std::string& host,
                                                        const std::atomic<bool>& isStopped) try {
  const auto cancellation = [&isStopped] {
    if (isStopped) throw net::LookupError("the node is stopping");
  };
  std::vector<std::string> addresses;
  for (const net::SocketAddress& found : net::Resolver::system().resolve({host, 1}, cancellation))
    addresses.emplace_back(plainAddress(found.host()));
  return addresses;
} catch (const net::LookupError&) {
  return {};  // The transport reports names that do not resolve.
}

MemberMachines::MemberMachines(EventLoop& loop, Workers& workers, const std::vector<Address>& seeds,
                               LookUp lookUp)
    : workers_(workers),
      lookUp_(std::move(lookUp)),
      mailbox_(loop),
      nextRound_(loop, [this] { lookUpNames(); }) {
  Hosts hosts;
  for (const Address& seed : seeds) hosts[seed.host];
  follow(std::move(hosts));
}

http::Machine MemberMachines::machineOf(std::string_view address) const {
  const auto addresses = addresses_.read();
  if (addresses->all.contains(plainAddress(address))) return http::Machine::Member;
  return addresses->isComplete ? http::Machine::Stranger : http::Machine::Unknown;
}

std::optional<std::vector<std::string>> MemberMachines::addressesOf(const NodeSpec& node) const {
  std::vector<std::string> addresses;
  for (const std::string& name : advertisedHostsOf(node)) {
    const auto host = hosts_.find(name);
    if (host == hosts_.end() || !host->second.isCurrent) return std::nullopt;
    addresses.append_range(host->second.addresses);
  }
  return addresses;
}

std::vector<std::string> MemberMachines::sample(std::size_t maxHosts) const {
  const std::size_t step = std::max<std::size_t>(1, (hosts_.size() + maxHosts - 1) / maxHosts);
  std::vector<std::string> addresses;
  for (const Host& host : hosts_ | std::views::values | std::views::stride(step))
    addresses.append_range(host.addresses);
  return addresses;
}

void MemberMachines::onState(const ClusterState& state, Events) {
  if (!state.exists()) return;
  const std::uint64_t hash =
      state.accessProtected ? mixBits(state.nodes.hash()) ^ state.sourceAddresses.hash() : 0;
  if (std::exchange(membersHash_, hash) == hash) return;
  sources_ = state.sourceAddresses;
  Hosts hosts;
  if (state.accessProtected) {
    for (const auto& entry : state.nodes) {
      for (const std::string& name : advertisedHostsOf(entry.value->spec)) {
        Host& host = hosts[name];
        if (isLive(entry.value->status)) host.boots.insert(entry.value->spec.boot);
      }
    }
  }
  follow(std::move(hosts));
}

void MemberMachines::follow(Hosts hosts) {
  bool needsLookup = false;
  for (auto& [name, host] : hosts) {
    if (const auto known = hosts_.find(name); known != hosts_.end()) {
      host.addresses = std::move(known->second.addresses);
      host.isCurrent = known->second.isCurrent && known->second.boots == host.boots;
    }
    if (net::isIpAddress(name)) {
      if (host.addresses.empty())
        host.addresses = lookUpBySystem(name, *isStopped_);  // This only normalizes the text.
      host.isCurrent = true;
    }
    needsLookup = needsLookup || !host.isCurrent;
  }
  hosts_ = std::move(hosts);
  publish();
  if (!needsLookup) return;
  pause_ = kFirstPause;
  lookUpNames();
}

void MemberMachines::lookUpNames() {
  if (isLookingUp_) return;
  std::vector<std::pair<std::string, Host>> names;
  for (const auto& [name, host] : hosts_)
    if (!net::isIpAddress(name)) names.emplace_back(name, host);
  if (names.empty()) return;
  // The name of a member that is down may take seconds to fail, so it comes last.
  std::ranges::stable_sort(names, {}, [](const auto& entry) {
    return std::pair(entry.second.boots.empty(), entry.second.isCurrent);
  });
  isLookingUp_ =
      workers_.tryRun([this, names, lookUp = lookUp_, isStopped = isStopped_, loop = mailbox_.sender()] {
        for (const auto& entry : names) {
          if (*isStopped) return;
          loop.post([this, entry, found = lookUp(entry.first, *isStopped)] {
            takeResult(entry.first, entry.second, found);
          });
        }
        loop.post([this] { endRound(); });
      });
  if (!isLookingUp_) nextRound_.startAfter(kFirstPause);
}

void MemberMachines::takeResult(const std::string& name, const Host& asked,
                                std::vector<std::string> addresses) {
  const auto found = hosts_.find(name);
  if (found == hosts_.end()) return;
  Host& host = found->second;
  // A live member keeps its address while the name server fails. That of a stopped container may be reused.
  if (addresses.empty() && !host.boots.empty()) addresses = host.addresses;
  const bool isCurrent = host.boots == asked.boots;
  if (addresses == host.addresses && isCurrent == host.isCurrent) return;
  host.addresses = std::move(addresses);
  host.isCurrent = isCurrent;
  publish();
}

void MemberMachines::endRound() {
  isLookingUp_ = false;
  if (!std::ranges::all_of(hosts_, [](const auto& entry) { return entry.second.isCurrent; }))
    return lookUpNames();
  nextRound_.startAfter(pause_);
  pause_ = std::min(2 * pause_, kLongestPause);
}

void MemberMachines::publish() {
  auto addresses = std::make_unique<Addresses>();
  for (const auto& [name, host] : hosts_) {
    addresses->all.insert_range(host.addresses);
    addresses->isComplete = addresses->isComplete && (host.isCurrent || host.boots.empty());
  }
  for (const auto& entry : sources_) addresses->all.insert_range(entry.value.addresses);
  addresses_.publish(std::move(addresses));
  listener_();
}

}  // namespace clusterkit
