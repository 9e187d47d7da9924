// A client's socket that connects to any of the server's addresses, and whose waits all end: at the request's
// deadline, after too long a silence, or when it is told to. Poco's own timeouts hold between two bytes only,
// so a server that drips could hold a thread for ever.
#pragma once

#include <Poco/Net/HTTPClientSession.h>
#include <Poco/Net/StreamSocket.h>

#include <memory>

#include "http/client/http_client.hpp"
#include "net/address.hpp"
#include "tls/context.hpp"

namespace clusterkit::http {

Poco::Timespan toPoco(std::chrono::milliseconds time);

// There is no TLS connection, or the server does not want this client: it has acted on nothing.
class TlsRefused : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

struct Server {
  Address address;
  Scheme scheme;
  tls::Files files;  // for TLS
};

class BoundedSocket : public Poco::Net::StreamSocket {
 public:
  BoundedSocket(Server server, const ClientTimeouts& timeouts, std::shared_ptr<const AbortSwitch> abort);
  void setTimeouts(const ClientTimeouts& timeouts);  // of the next request
  // A request begins: its time runs from now on.
  void begin();
  // After a failure of Poco's: throws TlsRefused if the server has said that it does not want this client.
  void throwIfRefused() const;
};

// A session on such a socket; it is kept over reconnects. Poco would look the server's name up itself and try
// one address only, so it is given none: the socket knows where to connect to, and requests name their Host.
class BoundedSession : public Poco::Net::HTTPClientSession {
 public:
  explicit BoundedSession(const BoundedSocket& socket) : HTTPClientSession("0.0.0.0") {
    attachSocket(socket);
  }
};

}  // namespace clusterkit::http
