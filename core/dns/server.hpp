// The DNS server, for UDP and TCP.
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
  std::vector<Address> recursors = {};  // These IP addresses resolve the host names of services and nodes.
  // This is called on the server's thread when the lookups of a host begin to fail. It may be empty.
  std::function<void(const std::string& host, const std::string& problem)> onLookupFailure = {};
  // This limits one attempt. A query waits for at most three timeouts, and glibc gives up after 5 s.
  Duration recursorTimeout = std::chrono::seconds(1);
  std::vector<Address> alsoListen = {};  // The server listens on these addresses too.
};

// Server runs one thread that no client can block. It drops a response that the kernel does not accept at
// once, and closes a slow connection. Create, start and destroy it from one other thread.
class Server {
 public:
  // Both callbacks run on the server's thread.
  using Ask = std::function<Answer(Zone&, const Question&)>;
  using ChangedAt = std::function<LogIndex()>;  // Returns Zone::changedAt() of the current state.

  // Binds the sockets; queries are served from start() on. Throws std::runtime_error if the host cannot
  // be resolved, and std::system_error if the address cannot be bound.
  Server(ServerOptions options, Ask ask, ChangedAt changedAt);
  ~Server();  // Stops and joins the thread.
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
