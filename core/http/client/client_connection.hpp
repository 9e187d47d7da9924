// One blocking HTTP connection to a server.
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

// ClientConnection sends one request after another, with or without TLS. It neither retries nor reconnects.
// Functions that take WaitLimits throw ExchangeError. Any thread may use it, but only one at a time.
class ClientConnection {
 public:
  explicit ClientConnection(net::Socket connected, const ResponseParser::Options& options = {});
  ~ClientConnection();

  // Performs the TLS handshake. Call it before the first request. `host` is a name or an IP address.
  void secure(std::shared_ptr<const tls::Context> context, const std::string& host, const WaitLimits& limits);

  // Sends the bytes of a request and reads the head of the response, which is valid until the next request.
  const ResponseHead& request(std::string_view bytes, const WaitLimits& limits);
  // Reads the body of the last response, and passes it to `into` piece by piece.
  void readBody(const std::function<void(std::string_view)>& into, const WaitLimits& limits);

  // Returns true if another request may follow once the body has been read.
  bool keepsAlive() const;
  // Returns true if another request can be tried now: the last response is complete, and the server has since
  // neither sent anything nor closed the connection.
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
  // The buffer has tls::Stream::kRoom bytes.
  const std::unique_ptr<char[]> received_;
  std::unique_ptr<tls::Stream> tls_;
  // This is the response to the last request, or null before the first one.
  std::unique_ptr<ResponseParser> response_;
  // This says why a request was not sent completely, and is empty otherwise.
  std::string sendError_;
};

}  // namespace clusterkit::http
