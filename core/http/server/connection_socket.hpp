// The socket of a client connection and its output queue. Use both only on the connection's HTTP loop.
#pragma once

#include <Poco/Net/StreamSocket.h>

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "http/common/message.hpp"
#include "tls/stream.hpp"

namespace clusterkit::http {

class SharedPages;

// ConnectionSocket is a client's non-blocking socket. It is plain, or uses TLS from the first byte on.
class ConnectionSocket {
 public:
  using State = tls::Stream::State;
  using Moved = tls::Stream::Moved;
  // read() needs a buffer of this size, so that no data stays inside TLS where poll cannot see it.
  static constexpr std::size_t kRoom = tls::Stream::kRoom;

  explicit ConnectionSocket(const Poco::Net::StreamSocket& socket)
      : socket_(socket), descriptor_(socket_.impl()->sockfd()) {}

  Moved read(char* into, std::size_t size) { return tls_ ? readSealed(into, size) : readPlain(into, size); }
  // Sends `pieces`, and returns how many bytes were sent. The state Blocked means that the socket is full.
  Moved write(std::span<const iovec> pieces) { return tls_ ? tls_->write(pieces) : writePlain(pieces); }
  // Works like write() for a part of a file, and only without TLS. The thread must block SIGPIPE.
  Moved writeFile(int file, std::size_t offset, std::size_t bytes);

  // Returns true if TLS has buffered bytes of its own, which flush() tries to send.
  bool unsent() const { return tls_ && tls_->unsent(); }
  void flush() {
    if (tls_) (void)tls_->flush();
  }
  // Shuts down the sending direction. Returns false while TLS cannot send its close alert, or if the client
  // has disconnected.
  bool endSending();
  // Sends only the close alert of TLS, for a connection that is closed at once.
  void sayGoodbye() {
    if (tls_) tls_->end();
  }

  // Switches to TLS. `received` holds the bytes of the handshake that were already read.
  void secure(std::shared_ptr<const tls::Context> context, std::string_view received);
  bool secured() const { return tls_ != nullptr; }
  bool shakesHands() const { return tls_ && !tls_->established(); }
  // Drops the TLS state after a failure. The socket is then read only to detect its end.
  void giveUpTls() { tls_.reset(); }
  const tls::ClientIdentity& client() const { return client_; }

  Poco::Net::StreamSocket& raw() { return socket_; }
  const Poco::Net::StreamSocket& raw() const { return socket_; }
  int descriptor() const { return descriptor_; }

 private:
  Moved readSealed(char* into, std::size_t size);
  Moved readPlain(char* into, std::size_t size);
  Moved writePlain(std::span<const iovec> pieces);

  Poco::Net::StreamSocket socket_;
  const int descriptor_;
  std::unique_ptr<tls::Stream> tls_;
  tls::ClientIdentity client_;
};

// OutputQueue holds the bytes that wait to be sent to a client. Small pieces are copied and sent together.
// Shared pieces are sent without a copy.
class OutputQueue {
 public:
  // Adds bytes that only this client gets.
  void write(std::string_view bytes) {
    writeWith([bytes](std::string& out) { out += bytes; });
  }
  // Works like write() for bytes that are composed in place. `compose` appends to the string that it is
  // given.
  template <class Compose>
  void writeWith(Compose compose) {
    std::string& out = tail();
    const std::size_t before = out.size();
    compose(out);
    size_ += out.size() - before;
  }
  // Copies a small body, and shares a large one.
  void append(Body body);
  // Adds bytes without copying them, for pieces that many clients get.
  void share(Bytes bytes);

  // Returns all segments that are not completely sent, and turns them into shared bytes.
  std::vector<Bytes> unsent();

  enum class Flush : std::uint8_t { done, blocked, failed };
  // Sends as much as the socket takes. Returns `failed` if the client has disconnected. `pages` may be null.
  Flush flush(ConnectionSocket& socket, const SharedPages* pages);

  bool empty() const { return size_ == 0; }
  // Returns the number of bytes that are not sent yet.
  std::size_t size() const { return size_; }
  // Returns the number of bytes sent since the connection began.
  std::uint64_t sent() const { return sent_; }

 private:
  struct Segment {
    std::string own;
    Bytes shared;
    std::size_t offset = 0;
    std::string_view rest() const {
      return (shared ? std::string_view(*shared) : std::string_view(own)).substr(offset);
    }
  };
  std::string& tail();
  ConnectionSocket::Moved sendNext(ConnectionSocket& socket, const SharedPages* pages) const;
  void sentSome(std::size_t bytes);

  // The segments before first_ have been sent.
  std::vector<Segment> segments_;
  std::size_t first_ = 0;
  std::size_t size_ = 0;
  std::uint64_t sent_ = 0;
};

}  // namespace clusterkit::http
