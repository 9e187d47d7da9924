// What a connection reads from and writes to its client by. HTTP loop only.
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

// The client's socket: plain, or with TLS from the first byte on.
class ConnectionSocket {
 public:
  using State = tls::Stream::State;
  using Moved = tls::Stream::Moved;
  static constexpr std::size_t kRoom =
      tls::Stream::kRoom;  // what read() wants, so that poll tells of the rest

  explicit ConnectionSocket(const Poco::Net::StreamSocket& socket)
      : socket_(socket), descriptor_(socket_.impl()->sockfd()) {}

  Moved read(char* into, std::size_t size) { return tls_ ? readSealed(into, size) : readPlain(into, size); }
  // Blocked: the socket takes no more now. `bytes` of the pieces have left.
  Moved write(std::span<const iovec> pieces) { return tls_ ? tls_->write(pieces) : writePlain(pieces); }
  // Likewise a part of a file, only without TLS. The thread must block SIGPIPE.
  Moved writeFile(int file, std::size_t offset, std::size_t bytes);

  // What TLS has to say beside that.
  bool unsent() const { return tls_ && tls_->unsent(); }
  void flush() {
    if (tls_) (void)tls_->flush();
  }
  // Says that nothing more comes. False while that cannot be sent, or the client has gone.
  bool endSending();
  // The same for a connection that is closed at once.
  void sayGoodbye() {
    if (tls_) tls_->end();
  }

  // The client speaks TLS; `received` is what it has said.
  void secure(std::shared_ptr<const tls::Context> context, std::string_view received);
  bool secured() const { return tls_ != nullptr; }
  bool shakesHands() const { return tls_ && !tls_->established(); }
  // From now on it is read only to see its end.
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

// Bytes on their way to the client: small pieces are gathered into one send, shared ones are sent from where
// they are.
class OutputQueue {
 public:
  // Adds bytes that only this client gets.
  void write(std::string_view bytes) {
    writeWith([bytes](std::string& out) { out += bytes; });
  }
  // The same for what is composed in place; `compose` appends to the string it is given.
  template <class Compose>
  void writeWith(Compose compose) {
    std::string& out = tail();
    const std::size_t before = out.size();
    compose(out);
    size_ += out.size() - before;
  }
  // Copies a small body, shares a large one.
  void append(Body body);
  // Never copies: for pieces that many clients get.
  void share(Bytes bytes);

  // All that is not wholly sent, as shared bytes.
  std::vector<Bytes> unsent();

  enum class Flush : std::uint8_t { done, blocked, failed };
  // Sends as much as the socket takes. `failed`: the client is gone. `pages` may be null.
  Flush flush(ConnectionSocket& socket, const SharedPages* pages);

  bool empty() const { return size_ == 0; }
  std::size_t size() const { return size_; }    // bytes not yet sent
  std::uint64_t sent() const { return sent_; }  // bytes since the connection began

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

  std::vector<Segment> segments_;  // those before first_ are out
  std::size_t first_ = 0;
  std::size_t size_ = 0;
  std::uint64_t sent_ = 0;
};

}  // namespace clusterkit::http
