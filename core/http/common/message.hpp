// A parsed request and an answer, as values. No sockets here.
#pragma once

#include <chrono>
#include <clusterkit/types.hpp>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "http/common/errors.hpp"

namespace clusterkit::http {

enum class Method : std::uint8_t { get, head, put, post, del, patch, options, other };

std::string_view nameOf(Method method);

struct Header {
  std::string name;
  std::string value;
};

// In the order they came. Names compare without regard to case.
class Headers {
 public:
  void add(std::string_view name, std::string_view value) {
    list_.push_back({std::string(name), std::string(value)});
  }
  const std::string* find(std::string_view name) const;  // the first one; null when absent
  std::size_t count(std::string_view name) const;
  const std::vector<Header>& all() const { return list_; }
  std::size_t size() const { return list_.size(); }

 private:
  std::vector<Header> list_;
};

struct Request {
  Method method = Method::other;
  std::string path;       // still percent-encoded; starts with '/'
  std::string query;      // still percent-encoded, without '?'
  std::string authority;  // host of a target in absolute form, else empty; counts in place of Host
  Headers headers;
  std::string body;
  std::string remoteAddress;  // numeric, without port
  std::string certificate;    // the name in the client's certificate; empty: it showed none
  bool keepAlive = true;      // what the client allows
  bool http11 = true;
  bool expectContinue = false;
  std::string certificateFault = {};  // why the client's certificate names nobody
  std::chrono::sys_seconds certificateEnds = std::chrono::sys_seconds::max();  // or an authority above it
  std::string localAddress = {};  // This is the node's end of the connection, written like remoteAddress.
  bool tls = false;
};

// Tells whether the client runs on the node's machine: it uses loopback, or the address that it connects to.
bool isFromOwnMachine(const Request& request);

using Bytes = std::shared_ptr<const std::string>;

// Bytes that one answer owns or that many answers share; shared bytes are never copied when they are large.
class Body {
 public:
  Body() = default;
  Body(std::string own) : own_(std::move(own)) {}
  Body(const char* own) : own_(own) {}
  Body(Bytes shared) : shared_(std::move(shared)) {}

  std::string_view view() const { return shared_ ? std::string_view(*shared_) : std::string_view(own_); }
  // Takes the bytes out as a shared value.
  Bytes share() && {
    return shared_ ? std::move(shared_) : std::make_shared<const std::string>(std::move(own_));
  }

 private:
  std::string own_;
  Bytes shared_;
};

inline constexpr std::string_view kJson = "application/json";
inline constexpr std::string_view kPlainText = "text/plain; charset=utf-8";
inline constexpr std::string_view kOctets = "application/octet-stream";
inline constexpr std::string_view kEventStream = "text/event-stream";

inline constexpr const char* kAskerHeader = "X-ClusterKit-Asker";      // which node asks
inline constexpr const char* kVersionHeader = "X-ClusterKit-Version";  // of a value
// Who holds the lock on a value, and the fencing number.
inline constexpr const char* kLockSessionHeader = "X-ClusterKit-Lock-Session";
inline constexpr const char* kLockIndexHeader = "X-ClusterKit-Lock-Index";
inline constexpr const char* kOldestSeqHeader = "X-ClusterKit-Oldest-Seq";  // of the events that are kept

// How far the cluster was when an answer was made; in every answer's headers.
inline constexpr const char* kIndexHeader = "X-ClusterKit-Index";
inline constexpr const char* kEpochHeader = "X-ClusterKit-Epoch";
struct Position {
  LogIndex index;
  Epoch epoch;
};

// What the cluster says is of the moment: no cache may give it to somebody later (RFC 9111, section 5.2.2).
inline constexpr std::string_view kNoStore = "no-store";
inline constexpr std::string_view kRevalidate = "no-cache";  // kept, and asked for anew with its ETag

struct Response {
  int status = 200;
  std::string_view contentType = kJson;  // refers to a literal
  std::string_view cacheControl = kNoStore;
  std::vector<Header> headers;
  Body body;
  std::optional<Position>
      position;        // of the state the answer was read from; otherwise the newest when it is sent
  bool close = false;  // the connection ends with this answer

  // Throws std::invalid_argument for a value with control characters: nothing from outside gets into headers
  // unchecked.
  Response& with(std::string_view name, std::string value);
};

// The body, for JsonBody. Throws RequestError 415 when its Content-Type is neither JSON nor what `curl -d` says.
std::string_view jsonIn(const Request& request);

Response jsonResponse(std::string body);
Response errorResponse(const Error& error);
// How a port writes errors; errorResponse() on that of our own API.
using ErrorWriter = Response (*)(const Error& error);
// As a client of this method is told of it: what only reads has changed nothing.
Error toldTo(Method method, Error error);

// Status line and headers, the empty line included. A stream ends with its connection: so its pieces need no
// frame around them and are the same bytes for all clients.
enum class Framing : std::uint8_t { length, untilClose };
struct HeadOptions {
  Framing framing = Framing::length;
  bool keepAlive = true;
  bool http11 = true;
  Position position;
  std::string_view date;
};
void appendHead(std::string& out, const Response& response, const HeadOptions& options);

// A request as bytes. `headers` are all that it has, Host and Content-Length included.
std::string requestBytes(std::string_view method, std::string_view target, const std::vector<Header>& headers,
                         std::string_view body);

}  // namespace clusterkit::http
