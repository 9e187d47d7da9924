// The DNS server: UDP and TCP on one thread. No client can hold it up: an answer that the kernel does not take at once is
// dropped, and a connection that is slow is closed.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "dns/packet.hpp"
#include "dns/packet_cache.hpp"
#include "dns/tcp_clients.hpp"
#include "dns/zone.hpp"
#include "net/listening.hpp"
#include "runtime/thread_loop.hpp"

namespace clusterkit::dns {

struct ServerOptions {
  Address listen;
  std::uint32_t ttl = 0;  // seconds that others may keep an answer
  ZoneOptions zone = {};
};

class Server {
 public:
  // Both on the server's thread.
  using Ask = std::function<Answer(Zone&, const Question&)>;
  using ChangedAt = std::function<LogIndex()>;  // Zone::changedAt() of the present state

  // Listens at once. Throws std::runtime_error: the library is missing, or std::system_error: the address.
  Server(ServerOptions options, Ask ask, ChangedAt changedAt);
  ~Server();  // ends the thread
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  void start();
  std::uint16_t port() const { return tcp_.port; }

 private:
  std::optional<std::string> answer(std::string_view packet, bool udp);
  void readFrom(const net::Socket& socket);

  const ServerOptions options_;
  const Ask ask_;
  const ChangedAt changedAt_;
  Zone zone_;
  PacketCache cache_;
  net::Listening tcp_;
  std::vector<net::Socket> udp_;
  std::string buffer_;
  std::unique_ptr<TcpClients> clients_;
  std::unique_ptr<RunningLoop> thread_;
};

}  // namespace clusterkit::dns
