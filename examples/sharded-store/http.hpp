// A minimal HTTP client and server on Poco, through which the servers reach each other.
#pragma once
#include <Poco/Net/HTTPClientSession.h>
#include <Poco/Net/HTTPRequestHandler.h>
#include <Poco/Net/HTTPRequestHandlerFactory.h>
#include <Poco/Net/HTTPServer.h>
#include <Poco/Net/HTTPServerRequest.h>
#include <Poco/Net/HTTPServerResponse.h>
#include <Poco/StreamCopier.h>
#include <functional>
#include <string>

using namespace Poco::Net;

inline std::string fetch(const std::string& address, const std::string& path) {
  HTTPClientSession session{SocketAddress(address)};
  session.setTimeout(Poco::Timespan(5, 0));  // A source that hangs must not block a copy for long.
  HTTPRequest request(HTTPRequest::HTTP_GET, path, HTTPMessage::HTTP_1_1);
  session.sendRequest(request);
  HTTPResponse response;
  std::string body;
  Poco::StreamCopier::copyToString(session.receiveResponse(response), body);
  return body;
}

// Returns the response body, and may set the status.
using Respond = std::function<std::string(HTTPServerRequest&, const std::string& body, HTTPServerResponse&)>;

struct Handler : HTTPRequestHandler {
  explicit Handler(const Respond& respond) : respond(respond) {}
  void handleRequest(HTTPServerRequest& request, HTTPServerResponse& response) override {
    std::string body, text;
    Poco::StreamCopier::copyToString(request.stream(), body);
    try {
      text = respond(request, body, response);
    } catch (const std::exception& error) {
      response.setStatusAndReason(HTTPResponse::HTTP_SERVICE_UNAVAILABLE);
      text = std::string(error.what()) + "\n";
    }
    response.sendBuffer(text.data(), text.size());
  }
  const Respond respond;
};

struct Handlers : HTTPRequestHandlerFactory {
  explicit Handlers(const Respond& respond) : respond(respond) {}
  HTTPRequestHandler* createRequestHandler(const HTTPServerRequest&) override { return new Handler(respond); }
  const Respond respond;
};

// Serves requests on its own thread pool.
class Server {
 public:
  Server(const std::string& address, const Respond& respond)
      : server_(new Handlers(respond), threads_, ServerSocket(SocketAddress(address)), new HTTPServerParams) {
    server_.start();
  }
  // Closes all connections, and waits for the requests in progress.
  ~Server() {
    server_.stopAll(true);
    threads_.joinAll();
  }

 private:
  Poco::ThreadPool threads_{2, 200};
  HTTPServer server_;
};
