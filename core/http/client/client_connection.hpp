// One blocking connection to a server, plain or with TLS, for one request after another. It repeats nothing and does
// not connect again. Calls that take WaitLimits throw ExchangeError. Any thread, one at a time.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "http/client/wait_limits.hpp"
#include "http/common/response_parser.hpp"
#include "net/socket.hpp"
#include "tls/stream.hpp"

namespace clusterkit::http {

class ClientConnection {
 public:
  explicit ClientConnection(net::Socket connected, const ResponseParser::Options& options = {});
  ~ClientConnection();

  // The TLS handshake, before the first request. `host` is a name or an IP address.
  void secure(std::shared_ptr<const tls::Context> context, const std::string& host, const WaitLimits& limits);

  // Sends the bytes of a request and reads the head of the response, which is valid until the next request.
  const ResponseHead& request(std::string_view bytes, const WaitLimits& limits);
  // Gives the body to `into`, piece by piece.
  void readBody(const std::function<void(std::string_view)>& into, const WaitLimits& limits);

  // Whether another request may follow once the body is read.
  bool keepsAlive() const;
  // The last response is whole and nothing has come since, not even the end: another request can be tried.
  bool idle() const;

 private:
  using Cause = ExchangeError::Cause;
  using Progress = ResponseParser::Progress;

  void send(std::string_view bytes, const WaitLimits& limits);
  void receive(const WaitLimits& limits);
  std::size_t receivePlain(const WaitLimits& limits);
  std::size_t receiveSealed(const WaitLimits& limits);
  void awaitSealed(const WaitLimits& limits) const;
  [[noreturn]] void broke(const std::string& why) const;

  const net::Socket socket_;
  const ResponseParser::Options options_;
  const std::unique_ptr<char[]> received_;  // tls::Stream::kRoom bytes
  std::unique_ptr<tls::Stream> tls_;
  std::unique_ptr<ResponseParser> response_;  // to the last request
  std::string sendError_;                     // why the last request has not left whole
};

}  // namespace clusterkit::http
