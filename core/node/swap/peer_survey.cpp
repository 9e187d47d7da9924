#include "node/swap/peer_survey.hpp"

#include <algorithm>
#include <cerrno>
#include <future>
#include <set>
#include <system_error>
#include <thread>

#include "base/cluster_generation.hpp"
#include "net/connecting.hpp"
#include "net/listening.hpp"
#include "net/lookup.hpp"

namespace clusterkit {
namespace {

constexpr std::chrono::milliseconds kPortTimeout{1500}, kSurveyPause{200};
// The network of a new pod may need this long to work.
constexpr std::chrono::seconds kSurveyTimeout{3};

// A later enumerator outweighs an earlier one.
enum class Sighting { Silence, NoSuchTransport, RecordedTransport };

// Returns 0 if the address accepts a connection, and otherwise an errno.
int connectErrorOf(const std::string& endpoint) try {
  const auto address = parseAddress(endpoint);
  if (!address) return EINVAL;
  net::Connecting(net::lookUp(*address), kPortTimeout).next([] {});
  return 0;
} catch (const net::ConnectError& error) {
  return error.error();
} catch (const std::runtime_error&) {
  return EHOSTUNREACH;
}

Sighting sightingAt(const std::string& address, const PeerClient& client, const FolderRecord& record) {
  if (const int error = connectErrorOf(address); error != 0 && error != EINVAL)
    return error == ECONNREFUSED ? Sighting::NoSuchTransport : Sighting::Silence;
  // An asker without a cluster is not contacted in return.
  const auto response = client.fetchStatus(address, {address, {}, 0, {}}, nullptr);
  const auto* peer = std::get_if<ScannedPeer>(&response);
  // A node that is busy, or does not trust this one yet, must not be left without the transport.
  if (peer == nullptr) return Sighting::RecordedTransport;
  if (peer->cluster && !sameCluster(peer->cluster, record.cluster)) return Sighting::NoSuchTransport;
  const std::string& transport = peer->plugins.transport;
  return transport.empty() || transport == record.transport ? Sighting::RecordedTransport
                                                            : Sighting::NoSuchTransport;
}

Sighting bestSightingOf(const std::set<std::string>& addresses, const PeerClient& client,
                        const FolderRecord& record) {
  std::vector<std::future<Sighting>> asked;
  asked.reserve(addresses.size());
  for (const std::string& address : addresses)
    asked.push_back(std::async(std::launch::async, [&] {
      const Sighting seen = sightingAt(address, client, record);
      // A seed may be this node itself, whose refusal says nothing about the network.
      const bool isPeer = std::ranges::find(record.peers, address) != record.peers.end();
      return isPeer || seen == Sighting::RecordedTransport ? seen : Sighting::Silence;
    }));
  Sighting best = Sighting::Silence;
  for (auto& response : asked) best = std::max(best, response.get());
  return best;
}

}  // namespace

bool peersMayRunRecordedTransport(const Settings& settings, http::ClientAccess access,
                                  const FolderRecord& record) {
  const PeerClient client(std::move(access), settings.cluster.secrets);
  std::set<std::string> addresses(record.peers.begin(), record.peers.end());
  for (const Address& seed : settings.cluster.seeds) addresses.insert(toString(seed));
  const auto deadline = std::chrono::steady_clock::now() + kSurveyTimeout;
  for (;; std::this_thread::sleep_for(kSurveyPause)) {
    const Sighting best = bestSightingOf(addresses, client, record);
    if (best != Sighting::Silence || record.peers.empty()) return best == Sighting::RecordedTransport;
    if (std::chrono::steady_clock::now() >= deadline) return true;
  }
}

bool isSecondPortClosed(const std::string& first, const std::string& second) {
  return parseAddress(second) && connectErrorOf(first) == 0 && connectErrorOf(second) != 0;
}

// The transport reports any other failure when it starts.
bool isPortTaken(const Address& address) try {
  net::listenOn(address, 1);
  return false;
} catch (const std::system_error& error) {
  return error.code() == std::errc::address_in_use;
} catch (const net::LookupError&) {
  return false;
}

}  // namespace clusterkit
