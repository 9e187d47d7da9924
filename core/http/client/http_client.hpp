// A small blocking client of a node's HTTP API: for other nodes, the command line and the client library. One
// connection, kept alive between requests. Any thread, one at a time.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "http/client/client_access.hpp"
#include "http/client/wait_limits.hpp"
#include "http/common/message.hpp"

namespace clusterkit::http {

// Nobody answered: refused, timed out, or no HTTP. `reached`: whether the request may have reached the server.
class ClientError : public std::runtime_error {
 public:
  enum class Reached : std::uint8_t { No, Possibly };
  ClientError(Reached reached, const std::string& message) : std::runtime_error(message), reached_(reached) {}
  Reached reached() const { return reached_; }

 private:
  Reached reached_;
};

struct ClientAnswer {
  int status = 0;
  Headers headers;
  std::string body;

  // In this header; nothing when it is absent, or no number.
  std::optional<std::uint64_t> number(std::string_view header) const;
};

// A server that sends a byte now and then is cut off by `whole`.
struct ClientTimeouts {
  std::chrono::milliseconds connect{2000};  // for each address of the server, not counting the name lookup
  std::chrono::milliseconds answer{15000};  // between bytes
  std::chrono::milliseconds whole{60000};   // from the call to the last byte
};

// Whether a client can be made for it. parseNodeUrl (node_url.hpp) says why not.
bool isAddress(const std::string& text);

class HttpClient {
 public:
  // `address` as parseNodeUrl takes it. A name is looked up anew for each connection, and all its addresses are tried. Throws
  // std::invalid_argument for anything else.
  // Without `access` it is nobody. The files in there are read for each connection, when they have changed.
  explicit HttpClient(const std::string& address, ClientTimeouts timeouts = {},
                      std::shared_ptr<const AbortSwitch> abort = nullptr,
                      std::shared_ptr<const ClientAccess> access = nullptr);
  ~HttpClient();
  HttpClient(const HttpClient&) = delete;
  HttpClient& operator=(const HttpClient&) = delete;

  // `target` is percent-encoded. Throws ClientError. Follows no redirects, repeats nothing by itself but a
  // GET whose kept-alive connection had been closed by the server, and a request whose token has been renewed
  // meanwhile (token_file.hpp).
  ClientAnswer get(const std::string& target, const std::vector<Header>& headers = {});
  // A GET whose body, when the status is 2xx, is given to `into` piece by piece; what that throws ends the
  // request. Nothing is repeated. A body that ends with its connection looks whole when it was cut short.
  using BodySink = std::function<void(std::string_view)>;
  ClientAnswer download(const std::string& target, const BodySink& into);
  ClientAnswer put(const std::string& target, const std::string& body,
                   const std::vector<Header>& headers = {});
  // A body that is not empty is sent as application/json unless a header says otherwise.
  ClientAnswer post(const std::string& target, const std::string& body,
                    const std::vector<Header>& headers = {});
  ClientAnswer patch(const std::string& target, const std::string& body);  // JSON
  ClientAnswer del(const std::string& target, const std::vector<Header>& headers = {});

  void setTimeouts(const ClientTimeouts& timeouts);  // of the requests from now on
  // Replaces the switch that aborts the requests. It may be null.
  void setAbortSwitch(std::shared_ptr<const AbortSwitch> abort);

  const std::string& address() const { return address_; }
  const std::shared_ptr<const ClientAccess>& access() const { return access_; }  // null: none

 private:
  struct Session;  // the server, and the connection to it
  ClientAnswer send(Method method, const std::string& target, const std::string& body,
                    const std::vector<Header>& headers, const BodySink* into = nullptr);

  std::string address_;
  std::shared_ptr<const ClientAccess> access_;
  std::unique_ptr<Session> session_;
};

}  // namespace clusterkit::http
