// The HTTP client and server of the stores in embedded_kv.cpp.
#pragma once

#include <Poco/Net/HTTPClientSession.h>
#include <Poco/Net/HTTPRequestHandler.h>
#include <Poco/Net/HTTPRequestHandlerFactory.h>
#include <Poco/Net/HTTPServerRequest.h>
#include <Poco/Net/HTTPServerResponse.h>
#include <Poco/StreamCopier.h>

#include <functional>
#include <stdexcept>
#include <string>
#include <utility>

namespace embedded_kv {

namespace net = Poco::Net;

inline constexpr int kRequestSeconds = 2, kCopySeconds = 120;

struct Request {
  std::string method, path, body = {};
};

struct Reply {
  int status = 200;
  std::string body = {}, location = {};
};

// If it throws std::runtime_error, the response has the status 503.
using Responder = std::function<Reply(const Request&)>;

inline std::pair<std::string, std::string> splitAt(char separator, const std::string& text) {
  const std::size_t at = text.find(separator);
  return {text.substr(0, at), at == std::string::npos ? "" : text.substr(at + 1)};
}

// Returns the body of a successful response, or throws std::runtime_error.
inline std::string call(const std::string& address, const Request& request, int seconds) try {
  net::HTTPClientSession session{net::SocketAddress(address)};
  session.setTimeout(Poco::Timespan(seconds, 0));
  net::HTTPRequest head(request.method, request.path);
  head.setContentLength(std::ssize(request.body));
  session.sendRequest(head) << request.body;
  net::HTTPResponse response;
  std::string body;
  Poco::StreamCopier::copyToString(session.receiveResponse(response), body);
  if (response.getStatus() != net::HTTPResponse::HTTP_OK) throw std::runtime_error(body);
  if (std::ssize(body) != response.getContentLength()) throw std::runtime_error("the response is incomplete");
  return body;
} catch (const Poco::Exception& error) {
  throw std::runtime_error(error.displayText());
}

class Handler final : public net::HTTPRequestHandler {
 public:
  explicit Handler(const Responder& respond) : respond_(respond) {}

  void handleRequest(net::HTTPServerRequest& received, net::HTTPServerResponse& response) override {
    Request request{received.getMethod(), received.getURI()};
    if (received.hasContentLength()) Poco::StreamCopier::copyToString(received.stream(), request.body);
    Reply reply;
    try {
      reply = respond_(request);
    } catch (const std::runtime_error& error) {
      reply = {503, error.what()};
    }
    response.setStatus(static_cast<net::HTTPResponse::HTTPStatus>(reply.status));
    if (!reply.location.empty()) response.set("Location", reply.location);
    response.sendBuffer(reply.body.data(), reply.body.size());
  }

 private:
  const Responder& respond_;
};

class Handlers final : public net::HTTPRequestHandlerFactory {
 public:
  explicit Handlers(Responder respond) : respond_(std::move(respond)) {}
  net::HTTPRequestHandler* createRequestHandler(const net::HTTPServerRequest&) override {
    return new Handler(respond_);
  }

 private:
  const Responder respond_;
};

}  // namespace embedded_kv
