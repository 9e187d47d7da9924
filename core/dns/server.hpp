// The DNS server: UDP and TCP on one thread. No client can hold it up: an answer that the kernel does not take at once is
// dropped, and a connection that is slow is closed.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "dns/zone.hpp"
#include "net/listening.hpp"
#include "runtime/thread_loop.hpp"

namespace clusterkit::dns {

class Answers;
class TcpClients;

struct ServerOptions {
  Address listen;
  ZoneOptions zone = {};
  std::vector<Address> recursors = {};  // IP addresses; they are asked for host names of services and nodes
  // On the server's thread, when the recursors begin to fail for a host.
  std::function<void(const std::string& host, const std::string& problem)> onLookupFailure = {};
  // A question waits for three of them. glibc gives up after 5 s.
  Duration recursorTimeout = std::chrono::seconds(1);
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
  void readFrom(const net::Socket& socket);

  const ServerOptions options_;
  const Ask ask_;
  const ChangedAt changedAt_;
  net::Listening tcp_;
  std::vector<net::Socket> udp_;
  std::string buffer_;
  std::unique_ptr<Answers> answers_;
  std::unique_ptr<TcpClients> clients_;
  std::unique_ptr<RunningLoop> thread_;
};

}  // namespace clusterkit::dns
