#include "http/client/http_client.hpp"

#include <algorithm>
#include <cerrno>
#include <utility>

#include "base/text.hpp"
#include "http/client/client_connection.hpp"
#include "http/client/cluster_memory.hpp"
#include "http/client/content_coding.hpp"
#include "http/client/node_url.hpp"
#include "http/client/token_file.hpp"
#include "http/common/client_headers.hpp"
#include "http/common/query.hpp"
#include "net/connecting.hpp"
#include "net/resolver.hpp"
#include "net/url.hpp"
#include "tls/client_contexts.hpp"

namespace clusterkit::http {
namespace {

// A connection that has waited for longer is not used again: the server may be about to close it.
constexpr std::chrono::seconds kLongestReuse{8};

struct Server {
  Address address;
  Scheme scheme;
  std::string path;
  tls::Files files;  // for TLS
  std::shared_ptr<ClusterMemory> memory;
};

Server parseServer(const std::string& text, const ClientAccess& access) {
  NodeUrl url = parseNodeUrl(text);
  return {std::move(url.server),
          url.scheme.value_or(access.scheme),
          std::move(url.path),
          {access.certificate, access.key, access.authorities},
          access.memory};
}

void addUnlessGiven(std::vector<Header>& headers, const char* name, std::string value) {
  const auto same = [name](const Header& header) { return equalsIgnoreCase(header.name, name); };
  if (std::ranges::none_of(headers, same)) headers.push_back({name, std::move(value)});
}

// Returns true if a proxy that normalizes paths might change this one.
bool mayBeNormalized(const std::string& path) {
  return path.find('%') != std::string::npos || path.find("/.") != std::string::npos ||
         path.find("//") != std::string::npos;
}

// A proxy normalizes a path before it chooses the backend, which would then get the token.
bool leavesPrefix(std::string path) {
  for (std::size_t at = path.find("%2F"); at != std::string::npos; at = path.find("%2F", at))
    path.replace(at, 3, "/");
  int depth = 0;
  for (const std::string& segment : splitTrimmed(path, '/')) {
    if (segment.empty() || segment == ".") continue;
    depth += segment == ".." ? -1 : 1;
    if (depth < 0) return true;
  }
  return false;
}

// Returns a refusal in the form of a node's, so that callers treat it as final.
ClientAnswer refusalOfPath(Method method) {
  const Error error{ErrorCode::invalid, "a name has too many .. segments; a proxy would send it elsewhere",
                    Applied::no};
  ClientAnswer refusal{statusOf(error.code), {}, errorBody(toldTo(method, error))};
  refusal.headers.add(kIndexHeader, "0");
  return refusal;
}

// `reached` holds unless TLS says that the server has acted on nothing.
ClientError clientErrorOf(const ExchangeError& error, const std::string& address,
                          ClientError::Reached reached) {
  if (error.cause() == ExchangeError::Cause::NoTls || error.cause() == ExchangeError::Cause::TlsRefused)
    return {ClientError::Reached::No, address + ": " + error.what()};
  return {reached, address + " does not respond: " + error.what()};
}

}  // namespace

struct HttpClient::Session {
  const Server server;
  ClientTimeouts timeouts;
  std::shared_ptr<const AbortSwitch> abort;
  std::unique_ptr<ClientConnection> kept = {};
  WaitLimits::Clock::time_point keptSince = {};

  // Null when there is none that can be used.
  std::unique_ptr<ClientConnection> takeKept() {
    if (kept && (WaitLimits::Clock::now() - keptSince >= kLongestReuse || !kept->idle())) kept.reset();
    return std::move(kept);
  }

  // Throws ClientError, with `name` for the server.
  std::unique_ptr<ClientConnection> connect(const std::string& name, const WaitLimits& limits) const try {
    std::unique_ptr<ClientConnection> connection = connectPlain(limits);
    if (server.scheme == Scheme::Plain || secure(*connection, name, limits)) return connection;
    connection.reset();
    return connectPlain(limits);
  } catch (const ExchangeError& error) {
    throw clientErrorOf(error, name, ClientError::Reached::No);
  } catch (const tls::SetupError& error) {
    throw ClientError(ClientError::Reached::No, error.what());
  } catch (const net::ConnectError& error) {
    const char* why = error.error() == ECONNREFUSED ? "connection refused" : error.what();
    throw ClientError(ClientError::Reached::No, name + " does not respond: " + why);
  } catch (const net::LookupError& error) {
    throw ClientError(ClientError::Reached::No, name + " does not respond: " + error.what());
  }

  std::unique_ptr<ClientConnection> connectPlain(const WaitLimits& limits) const {
    const auto check = [&limits] { limits.check(); };
    net::Connecting connecting(net::Resolver::system().resolve(server.address, check), timeouts.connect);
    return std::make_unique<ClientConnection>(connecting.next(check));
  }

  // Returns false if the server has not enabled TLS yet, and the scheme allows that. A server that has used
  // TLS before must use it again, because anybody on the network can forge the refusal of a handshake.
  bool secure(ClientConnection& connection, const std::string& name, const WaitLimits& limits) const try {
    connection.secure(tls::clientContext(server.files), server.address.host, limits);
    if (server.scheme == Scheme::TlsOrPlain && server.memory) server.memory->recordTls(name);
    return true;
  } catch (const ExchangeError& error) {
    if (error.cause() != ExchangeError::Cause::NoTls || server.scheme != Scheme::TlsOrPlain) throw;
    if (!server.memory || !server.memory->hasUsedTls(name)) return false;
    throw ExchangeError(error.cause(),
                        "it has stopped using TLS; if that is intended, reload the other nodes");
  }

  ClientAnswer exchange(std::unique_ptr<ClientConnection> connection, const std::string& request,
                        const BodySink* into, const WaitLimits& limits) {
    const ResponseHead& head = connection->request(request, limits);
    ClientAnswer answer{head.status, head.headers, {}};
    const BodySink gather = [&answer](std::string_view piece) {
      if (answer.body.append(piece).size() > kMaxResponseBytes)
        throw ExchangeError(ExchangeError::Cause::BadResponse, "the response is too large");
    };
    connection->readBody(into != nullptr && answer.status / 100 == 2 ? *into : gather, limits);
    if (connection->keepsAlive()) kept = std::move(connection);
    keptSince = WaitLimits::Clock::now();
    return answer;
  }

  // Repeats a GET whose kept connection has been closed. Throws ClientError, with `name` for the server.
  ClientAnswer deliver(const std::string& name, Method method, const std::string& request,
                       const BodySink* into, const WaitLimits& limits) {
    for (;;) {
      std::unique_ptr<ClientConnection> connection = takeKept();
      const bool mayRepeat = connection && method == Method::get;
      if (!connection) connection = connect(name, limits);
      try {
        return exchange(std::move(connection), request, into, limits);
      } catch (const ExchangeError& error) {
        if (!mayRepeat || error.cause() == ExchangeError::Cause::TimedOut)
          throw clientErrorOf(error, name, ClientError::Reached::Possibly);
      }
    }
  }
};

std::optional<std::uint64_t> ClientAnswer::number(std::string_view header) const {
  const std::string* text = headers.find(header);
  return text != nullptr ? parseDecimal(*text) : std::nullopt;
}

HttpClient::HttpClient(const std::string& address, ClientTimeouts timeouts,
                       std::shared_ptr<const AbortSwitch> abort, std::shared_ptr<const ClientAccess> access)
    : address_(address),
      access_(std::move(access)),
      session_(new Session{parseServer(address, access_ ? *access_ : ClientAccess{}), timeouts,
                           std::move(abort)}) {}

HttpClient::~HttpClient() = default;

void HttpClient::setTimeouts(const ClientTimeouts& timeouts) { session_->timeouts = timeouts; }

void HttpClient::setAbortSwitch(std::shared_ptr<const AbortSwitch> abort) {
  session_->abort = std::move(abort);
}

bool isAddress(const std::string& text) {
  try {
    parseNodeUrl(text);
    return true;
  } catch (const std::invalid_argument&) {
    return false;
  }
}

ClientAnswer HttpClient::get(const std::string& target, const std::vector<Header>& headers) {
  return send(Method::get, target, {}, headers);
}
ClientAnswer HttpClient::download(const std::string& target, const BodySink& into) {
  session_->kept.reset();  // a new connection is not closed by the server meanwhile
  return send(Method::get, target, {}, {}, &into);
}
ClientAnswer HttpClient::put(const std::string& target, const std::string& body,
                             const std::vector<Header>& headers) {
  return send(Method::put, target, body, headers);
}
ClientAnswer HttpClient::post(const std::string& target, const std::string& body,
                              const std::vector<Header>& headers) {
  return send(Method::post, target, body, headers);
}
ClientAnswer HttpClient::patch(const std::string& target, const std::string& body) {
  return send(Method::patch, target, body, {});
}
ClientAnswer HttpClient::del(const std::string& target, const std::vector<Header>& headers) {
  return send(Method::del, target, {}, headers);
}

ClientAnswer HttpClient::send(Method method, const std::string& target, const std::string& body,
                              const std::vector<Header>& headers, const BodySink* into) {
  const std::string path = target.substr(0, target.find('?'));
  if (!session_->server.path.empty() && leavesPrefix(path)) return refusalOfPath(method);
  std::vector<Header> all = headers;
  addUnlessGiven(all, "Host",
                 Url{session_->server.scheme == Scheme::Tls, session_->server.address}.authority());
  if (method == Method::put || method == Method::post || method == Method::patch) {
    addUnlessGiven(all, "Content-Length", std::to_string(body.size()));
    if (method != Method::put && !body.empty()) addUnlessGiven(all, "Content-Type", std::string(kJson));
  }
  if (mayBeNormalized(path)) addUnlessGiven(all, kPathHeader, path);
  ClusterMemory* const memory = access_ ? access_->memory.get() : nullptr;
  if (memory != nullptr) memory->addHeaders(all);

  const WaitLimits limits{WaitLimits::Clock::now() + session_->timeouts.whole, "no complete response in time",
                          session_->abort.get(), session_->timeouts.answer};
  const auto sendWith = [&](const std::string& to, const std::string& token) {
    std::vector<Header> sent = all;
    if (!token.empty()) addUnlessGiven(sent, "Authorization", "Bearer " + token);
    const std::string request = requestBytes(nameOf(method), session_->server.path + to, sent, body);
    ClientAnswer answer = session_->deliver(address_, method, request, into, limits);
    if (memory != nullptr) memory->recordResponse(address_, answer);
    return answer;
  };
  if (!access_ || access_->tokenFile.empty()) return sendWith(target, access_ ? access_->token : "");
  return TokenFile::named(access_->tokenFile).exchange(target, limits, sendWith);
}

}  // namespace clusterkit::http
