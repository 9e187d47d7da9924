#include "http/client/http_client.hpp"

#include <Poco/Exception.h>
#include <Poco/Net/HTTPClientSession.h>
#include <Poco/Net/HTTPRequest.h>
#include <Poco/Net/HTTPResponse.h>
#include <Poco/StreamCopier.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <cerrno>
#include <istream>
#include <ostream>
#include <system_error>

#include "http/client/bounded_socket.hpp"
#include "http/client/checked_access.hpp"
#include "http/common/query.hpp"
#include "net/connecting.hpp"
#include "net/lookup.hpp"

namespace clusterkit::http {
namespace {

// More than any answer of the API is; protects the client from a server that never ends.
constexpr std::size_t kLargestAnswer = 64 * 1024 * 1024;

// Takes the scheme away, if there is one.
Scheme takeScheme(std::string& address, Scheme otherwise) {
  for (const auto& [prefix, scheme] :
       {std::pair("http://", Scheme::Plain), std::pair("https://", Scheme::Tls)}) {
    if (!address.starts_with(prefix)) continue;
    address.erase(0, std::string_view(prefix).size());
    return scheme;
  }
  return otherwise;
}

// More than clusterkit::parseAddress takes: a scheme, and IPv6 without brackets.
Server parseServer(std::string address, const ClientAccess& access = {}) {
  const std::string original = address;
  const Scheme scheme = takeScheme(address, access.scheme);
  while (address.ends_with('/')) address.pop_back();
  const std::size_t colon = address.rfind(':');
  const auto port =
      colon == std::string::npos ? std::nullopt : parseDecimal(std::string_view(address).substr(colon + 1));
  if (!port || *port == 0 || *port > 65535 || address.find('/') != std::string::npos) {
    throw std::invalid_argument("'" + original + "' is no address; it should look like 127.0.0.1:8080");
  }
  std::string host = address.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  if (host.empty()) host = "127.0.0.1";
  return {{std::move(host), static_cast<std::uint16_t>(*port)},
          scheme,
          {access.certificate, access.key, access.authorities}};
}

// Empty: the client has none.
std::string tokenOf(const ClientAccess& access) {
  if (access.tokenFile.empty()) return access.token;
  try {
    return readToken(access.tokenFile);
  } catch (const std::runtime_error& error) {
    throw ClientError(ClientError::Reached::No, error.what());
  }
}

void readAll(std::istream& in, const HttpClient::BodySink& into) {
  char buffer[16384];
  while (in.read(buffer, sizeof buffer) || in.gcount() > 0)
    into({buffer, static_cast<std::size_t>(in.gcount())});
}

std::string readAll(std::istream& in) {
  std::string body;
  readAll(in, [&](std::string_view piece) {
    body += piece;
    if (body.size() > kLargestAnswer) throw Poco::IOException("the answer is too large");
  });
  return body;
}

}  // namespace

struct HttpClient::Session {
  Session(const Server& to, const ClientTimeouts& timeouts, std::shared_ptr<const AbortSwitch> abort)
      : server(to.address), socket(to, timeouts, std::move(abort)), http(socket) {}
  const Address server;
  BoundedSocket socket;
  BoundedSession http;
  bool used = false;

  ClientAnswer ask(Poco::Net::HTTPRequest& request, const std::string& body, const BodySink* into) {
    try {
      return exchange(request, body, into);
    } catch (const Poco::Exception&) {
      socket.throwIfRefused();
      throw;
    }
  }

 private:
  ClientAnswer exchange(Poco::Net::HTTPRequest& request, const std::string& body, const BodySink* into) {
    std::ostream& out = http.sendRequest(request);
    out << body;
    out.flush();
    Poco::Net::HTTPResponse response;
    std::istream& in = http.receiveResponse(response);
    ClientAnswer answer;
    answer.status = static_cast<int>(response.getStatus());
    for (const auto& [name, value] : response) answer.headers.add(name, value);
    if (into != nullptr && answer.status / 100 == 2) {
      readAll(in, *into);
      return answer;
    }
    answer.body = readAll(in);
    // Poco ends a body that was cut short like one that was whole.
    const bool hasLength = response.hasContentLength() && request.getMethod() != "HEAD";
    if (hasLength && response.getContentLength64() != static_cast<Poco::Int64>(answer.body.size())) {
      throw Poco::IOException("the answer was cut short");
    }
    used = true;
    return answer;
  }
};

std::optional<std::uint64_t> ClientAnswer::number(std::string_view header) const {
  const std::string* text = headers.find(header);
  return text != nullptr ? parseDecimal(*text) : std::nullopt;
}

AbortSwitch::AbortSwitch() : descriptor_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
  if (descriptor_ < 0) throw std::system_error(errno, std::generic_category(), "eventfd");
}
AbortSwitch::~AbortSwitch() { ::close(descriptor_); }
void AbortSwitch::abort() noexcept {
  aborted_ = true;
  ::eventfd_write(descriptor_, 1);
}

HttpClient::HttpClient(const std::string& address, ClientTimeouts timeouts,
                       std::shared_ptr<const AbortSwitch> abort, std::shared_ptr<const ClientAccess> access)
    : address_(address),
      access_(std::move(access)),
      session_(std::make_unique<Session>(parseServer(address, access_ ? *access_ : ClientAccess{}), timeouts,
                                         std::move(abort))) {
  session_->http.setKeepAlive(true);
  setTimeouts(timeouts);
}

HttpClient::~HttpClient() = default;

void HttpClient::setTimeouts(const ClientTimeouts& timeouts) {
  session_->socket.setTimeouts(timeouts);
  session_->http.setTimeout(toPoco(timeouts.connect), toPoco(timeouts.answer), toPoco(timeouts.answer));
}

bool isAddress(const std::string& text) {
  try {
    parseServer(text);
    return true;
  } catch (const std::invalid_argument&) {
    return false;
  }
}

ClientAnswer HttpClient::get(const std::string& target, const std::vector<Header>& headers) {
  return send(Method::get, target, {}, headers);
}
ClientAnswer HttpClient::download(const std::string& target, const BodySink& into) {
  session_->http.reset();  // a new connection is not closed by the server meanwhile
  session_->used = false;
  try {
    return send(Method::get, target, {}, {}, &into);
  } catch (...) {
    session_->http.reset();  // somewhere in a body
    throw;
  }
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
  Poco::Net::HTTPRequest request(std::string(nameOf(method)), target, Poco::Net::HTTPMessage::HTTP_1_1);
  if (method == Method::put || method == Method::post || method == Method::patch) {
    request.setContentLength64(static_cast<Poco::Int64>(body.size()));
    if (method != Method::put && !body.empty()) request.setContentType(std::string(kJson));
  }
  const std::string token = access_ ? tokenOf(*access_) : "";
  if (!token.empty()) request.set("Authorization", "Bearer " + token);
  for (const Header& header : headers) request.set(header.name, header.value);
  ClientError::Reached reached = ClientError::Reached::No;
  request.setHost(session_->server.host, session_->server.port);
  session_->socket.begin();
  for (;;) {
    try {
      // A connection that was refused or not made in time has carried nothing; any other failure may have.
      if (!session_->http.connected()) reached = ClientError::Reached::No;
      return session_->ask(request, body, into);
    } catch (const TlsRefused& failure) {
      session_->http.reset();
      throw ClientError(ClientError::Reached::No, address_ + ": " + failure.what());
    } catch (const tls::SetupError& failure) {
      session_->http.reset();
      throw ClientError(reached, failure.what());
    } catch (const net::ConnectError& failure) {
      session_->http.reset();
      const bool refused = failure.error() == ECONNREFUSED;
      throw ClientError(reached,
                        address_ + " does not answer: " + (refused ? "connection refused" : failure.what()));
    } catch (const net::LookupError& failure) {
      session_->http.reset();
      throw ClientError(reached, address_ + " does not answer: " + failure.what());
    } catch (const Poco::Exception& failure) {
      session_->http.reset();
      const bool again = method == Method::get && std::exchange(session_->used, false);
      if (again) continue;
      throw ClientError(ClientError::Reached::Possibly,
                        address_ + " does not answer: " + failure.displayText());
    }
  }
}

}  // namespace clusterkit::http
