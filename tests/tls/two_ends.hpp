// A server's and a client's end over a pair of sockets, served by turns.
#pragma once

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <optional>
#include <stdexcept>
#include <string>

#include "support/test_authority.hpp"
#include "tls/stream.hpp"

namespace clusterkit::tls::test {

using clusterkit::test::Certificate;
using clusterkit::test::TestAuthority;

class SocketPair {
 public:
  SocketPair() {
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends_.data()) != 0)
      throw std::runtime_error("no pair of sockets");
  }
  ~SocketPair() {
    for (const int end : ends_)
      if (end >= 0) ::close(end);
  }
  SocketPair(const SocketPair&) = delete;
  SocketPair& operator=(const SocketPair&) = delete;

  int server() const { return ends_[0]; }
  int client() const { return ends_[1]; }
  void closeClient() { ::close(std::exchange(ends_[1], -1)); }

 private:
  std::array<int, 2> ends_{};
};

inline Files filesOf(const Certificate& own, const std::string& authorities = "") {
  return {own.certificate, own.key, authorities};
}

struct TwoEnds {
  TwoEnds(std::shared_ptr<const Context> ofServer, std::shared_ptr<const Context> ofClient,
          const std::string& host = "localhost")
      : server(std::move(ofServer), sockets.server(), std::string_view()),
        client(std::move(ofClient), sockets.client(), Stream::Host{host}) {}

  // Advances the handshake at both ends in turn. Returns false if it does not complete.
  bool shakeHands() {
    for (int turns = 0; turns < 20; ++turns) {
      const auto a = client.shakeHands();
      const auto b = server.shakeHands();
      if (a == Stream::State::Ready && b == Stream::State::Ready) return true;
    }
    return false;
  }

  SocketPair sockets;
  Stream server, client;
};

inline iovec pieceOf(std::string_view text) { return {const_cast<char*>(text.data()), text.size()}; }

inline Stream::Moved write(Stream& to, std::string_view text) {
  const iovec piece = pieceOf(text);
  return to.write({&piece, 1});
}

// Returns the bytes that have arrived, without waiting.
inline std::string read(Stream& from) {
  std::string buffer(Stream::kRoom, '\0');
  const Stream::Moved moved = from.read(buffer.data(), buffer.size());
  return buffer.substr(0, moved.bytes);
}

}  // namespace clusterkit::tls::test
