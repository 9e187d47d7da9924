// The HTTP server: one thread or a few, any number of clients.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "http/server/http_stats.hpp"
#include "http/server/request_handler.hpp"
#include "http/server/server_load.hpp"
#include "http/server/server_options.hpp"

namespace clusterkit::http {

class ChangeFeed;
class HttpLoop;

// The address cannot be listened on; the message names it and says why.
class ListenError : public std::runtime_error {
 public:
  // NotThere: this machine does not have the address, or finds none for the name. That may change.
  enum class Reason : std::uint8_t { AddressInUse, BadAddress, NotThere, Other };
  ListenError(Reason reason, const std::string& message) : std::runtime_error(message), reason_(reason) {}
  Reason reason() const { return reason_; }

 private:
  Reason reason_;
};

class HttpServer {
 public:
  // Listens at once, on all addresses of options.listen, and throws ListenError; clients are answered from start() on. There is a thread for each
  // of `handlers`, which outlive the server: no handler is asked by two threads, so it needs no locks of its
  // own, unless it is given twice.
  HttpServer(ServerOptions options, const std::vector<RequestHandler*>& handlers);
  HttpServer(ServerOptions options, RequestHandler& handler)
      : HttpServer(std::move(options), std::vector{&handler}) {}
  ~HttpServer();  // stops
  HttpServer(const HttpServer&) = delete;
  HttpServer& operator=(const HttpServer&) = delete;

  void start();
  // Refuses new connections at once, lets answers under way finish for up to a second, and returns when
  // the threads have ended. May be called twice; not from one of them.
  void stop();

  // From now on these limits and timeouts count, for the present clients too; options.listen is not looked at. From any
  // thread.
  void limit(const ServerOptions& options);

  // Returns a function that tells the server of a change that long polls and streams may be waiting for.
  // It asks `feed` whom that concerns; without a feed it concerns all. Any thread may call it, even when the
  // server is gone. It wakes no loop whose waiters are not concerned.
  std::function<void()> signaller(std::shared_ptr<ChangeFeed> feed = nullptr) const;

  std::uint16_t port() const { return port_; }
  const HttpStats& stats() const { return stats_; }

 private:
  HttpStats stats_;
  ServerLoad load_;
  std::uint16_t port_ = 0;
  std::vector<std::unique_ptr<HttpLoop>> loops_;  // the first one accepts the clients
  std::vector<std::thread> threads_;
};

}  // namespace clusterkit::http
