// A loopback server that sends the test's response to each request, and closes the connection. It keeps its
// port after it has stopped, so connections are refused and no other process can respond there.
#pragma once

#include <sys/socket.h>
#include <unistd.h>

#include <functional>
#include <stdexcept>
#include <string>
#include <thread>

#include "support/loopback.hpp"

namespace clusterkit::test {

class AnsweringServer {
 public:
  // `respond` gets the first line of a request.
  explicit AnsweringServer(std::function<std::string(const std::string&)> respond)
      : respond_(std::move(respond)), reserved_(bindTo(0)), port_(portOf(reserved_)) {
    start();
  }
  ~AnsweringServer() {
    stop();
    ::close(reserved_);
  }
  AnsweringServer(const AnsweringServer&) = delete;
  AnsweringServer& operator=(const AnsweringServer&) = delete;

  std::string address() const { return "127.0.0.1:" + std::to_string(port_); }
  void start() {
    listener_ = bindTo(port_);
    if (::listen(listener_, 16) != 0) throw std::runtime_error("cannot listen");
    thread_ = std::thread([this] { serve(); });
  }
  void stop() {
    if (!thread_.joinable()) return;
    ::shutdown(listener_, SHUT_RDWR);  // ends accept()
    thread_.join();
    ::close(listener_);
  }

 private:
  static int bindTo(std::uint16_t port) {
    const int descriptor = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    const sockaddr_in address = loopback(port);
    const int yes = 1;
    ::setsockopt(descriptor, SOL_SOCKET, SO_REUSEPORT, &yes, sizeof yes);
    if (::bind(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
      throw std::runtime_error("no port of the loopback is free");
    return descriptor;
  }
  static std::uint16_t portOf(int descriptor) {
    sockaddr_in address{};
    socklen_t size = sizeof address;
    ::getsockname(descriptor, reinterpret_cast<sockaddr*>(&address), &size);
    return ntohs(address.sin_port);
  }
  void serve() {
    for (int client = 0; (client = ::accept(listener_, nullptr, nullptr)) >= 0; ::close(client)) {
      std::string request;
      char bytes[4096];
      ssize_t size = 0;
      while (request.find("\r\n\r\n") == std::string::npos &&
             (size = ::recv(client, bytes, sizeof bytes, 0)) > 0)
        request.append(bytes, static_cast<std::size_t>(size));
      if (size <= 0) continue;
      const std::string response = respond_(request.substr(0, request.find("\r\n")));
      ::send(client, response.data(), response.size(), MSG_NOSIGNAL);
    }
  }

  const std::function<std::string(const std::string&)> respond_;
  const int reserved_;  // bound, and never listening
  const std::uint16_t port_;
  int listener_ = -1;
  std::thread thread_;
};

// Returns a 200 response with this body.
inline std::string httpOk(const std::string& body) {
  return "HTTP/1.1 200 OK\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
}

}  // namespace clusterkit::test
