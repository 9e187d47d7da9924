#include "services/checks/host_lookup.hpp"

#include <pthread.h>

#include <system_error>
#include <thread>

namespace clusterkit {
namespace {

HostLookup::Found foundBy(const HostLookup::Lookup& lookup, const Address& server) {
  try {
    return {lookup(server)};
  } catch (const std::exception& error) {
    // When it cannot open a descriptor, the C library reports that the name does not exist.
    if (lacksDescriptors()) return {{}, "no descriptor is left to look up " + server.host, true};
    return {{}, error.what()};
  }
}

}  // namespace

void HostLookup::find(Request request) {
  const Address server = request.server;
  if (net::isIpAddress(server.host)) return request.done(foundBy(net::lookUp, server));
  if (server.host == "localhost") {  // The name service is not asked (RFC 6761, section 6.3).
    Found both = foundBy(net::lookUp, {"127.0.0.1", server.port});
    for (const net::SocketAddress& address : foundBy(net::lookUp, {"::1", server.port}).addresses)
      both.addresses.push_back(address);
    return request.done(std::move(both));
  }
  if (const auto running = waiting_.find(server.host); running != waiting_.end()) {
    std::erase_if(running->second, [](const Request& earlier) { return earlier.asker.expired(); });
    return running->second.push_back(std::move(request));
  }
  if (waiting_.size() >= shareOf(room_, request.pace))
    return request.done({{}, std::to_string(waiting_.size()) + " names wait for the name service", true});
  try {
    std::thread([this, server, lookup = lookup_, back = mailbox_.sender()] {
      pthread_setname_np(pthread_self(), "ck-check-name");
      back.post(
          [this, host = server.host, found = foundBy(lookup, server)] { completeRequests(host, found); });
    }).detach();
  } catch (const std::system_error& error) {
    return request.done({{}, "no thread to look up " + server.host + ": " + error.code().message(), true});
  }
  waiting_[server.host].push_back(std::move(request));
}

void HostLookup::completeRequests(const std::string& host, const Found& found) {
  const auto entry = waiting_.extract(host);
  for (const Request& request : entry.mapped()) {
    if (request.asker.expired()) continue;
    Found own = found;
    for (net::SocketAddress& address : own.addresses) address = address.withPort(request.server.port);
    request.done(std::move(own));
  }
}

}  // namespace clusterkit
