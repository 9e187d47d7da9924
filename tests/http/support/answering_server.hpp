// A server that answers each request as a test says, and remembers what was asked.
#pragma once

#include <functional>
#include <mutex>
#include <string>
#include <vector>

#include "http/server/http_server.hpp"
#include "http/support/test_server.hpp"

namespace clusterkit::http::test {

class AnsweringServer final : public RequestHandler {
 public:
  using Answers = std::function<Response(const Request&)>;
  explicit AnsweringServer(Answers responses) : responses_(std::move(responses)) { server_.start(); }

  std::uint16_t port() const { return server_.port(); }
  std::string address() const { return "127.0.0.1:" + std::to_string(server_.port()); }
  std::vector<Request> asked() const {
    const std::lock_guard lock(mutex_);
    return asked_;
  }

  std::variant<BodyLimit, Response> admit(const Request&) override { return BodyLimit{kStoreLimit}; }
  void handle(const Request& request, Responder& responder) override {
    const std::lock_guard lock(mutex_);
    asked_.push_back(request);
    responder.respond(responses_(request));
  }
  Position position() const override { return {LogIndex(42), Epoch(7)}; }

 private:
  const Answers responses_;
  mutable std::mutex mutex_;
  std::vector<Request> asked_;
  HttpServer server_{onFreePort(), {this}};  // It is destroyed first.
};

// Returns an error of the API with any status. `code` is also its message.
inline Response refusal(int status, const std::string& code) {
  Response response = jsonResponse(R"({"error":{"code":")" + code + R"(","message":")" + code +
                                   R"(","outcome":"not_applied"}})");
  response.status = status;
  return response;
}

// Returns the Authorization header, such as "Bearer …", or an empty string if there is none.
inline std::string shownBy(const Request& request) {
  const std::string* shown = request.headers.find("Authorization");
  return shown != nullptr ? *shown : "";
}

}  // namespace clusterkit::http::test
