#include "connection.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>

#include <cerrno>
#include <chrono>
#include <system_error>
#include <utility>

#include "net/keepalive.hpp"

namespace clusterkit::tls_transport {
namespace {

// One call moves about this many bytes at most, so that a large message blocks neither the other lanes nor
// the loop.
constexpr std::size_t kMaxAtOnce = 256 * 1024;
// A read that brings less has emptied the socket.
constexpr std::size_t kFullRead = 16 * 1024;
// Only the control lane has heartbeats. On the others, TCP gives up after this long without an
// acknowledgement.
constexpr int kUnacknowledgedMs = 10'000;

Error unreachable(int error) { return {CK_UNAVAILABLE, std::generic_category().message(error), error}; }

net::Socket dial(const net::SocketAddress& to) try {
  net::Socket socket(to.family());
  if (::connect(socket.descriptor(), to.data(), to.size()) != 0 && errno != EINPROGRESS)
    throw unreachable(errno);
  ::setsockopt(socket.descriptor(), IPPROTO_TCP, TCP_USER_TIMEOUT, &kUnacknowledgedMs,
               sizeof kUnacknowledgedMs);
  return socket;
} catch (const std::system_error& error) {
  throw Error(CK_IO, "this node cannot open a socket: " + error.code().message(), error.code().value());
}

}  // namespace

Connection::Connection(Wiring& wiring, net::Socket accepted)
    : wiring_(wiring),
      socket_(std::move(accepted)),
      watch_(wiring.poller, socket_.descriptor(), {}),
      trustedBy_(wiring.credentials.context()),
      stream_(trustedBy_, socket_.descriptor(), std::string_view()),
      began_(wiring.host.now()) {
  net::keepalive::enable(socket_);
}

Connection::Connection(Wiring& wiring, const net::SocketAddress& to)
    : wiring_(wiring),
      socket_(dial(to)),
      watch_(wiring.poller, socket_.descriptor(), {}),
      trustedBy_(wiring.credentials.context()),
      stream_(trustedBy_, socket_.descriptor(), tls::Stream::Host{}),
      began_(wiring.host.now()),
      connecting_(true) {
  net::keepalive::enable(socket_);
  watch_.want(EPOLLOUT);
}

void Connection::finishConnecting() {
  int error = 0;
  socklen_t size = sizeof error;
  if (::getsockopt(socket_.descriptor(), SOL_SOCKET, SO_ERROR, &error, &size) != 0) error = errno;
  if (error != 0) throw unreachable(error);
  connecting_ = false;
}

bool Connection::hungUp() const {
  pollfd wait{socket_.descriptor(), POLLRDHUP, 0};
  return ::poll(&wait, 1, 0) > 0;
}

void Connection::receive(FrameReader::Handler& handler) {
  using State = tls::Stream::State;
  if (connecting_) finishConnecting();
  for (std::size_t total = 0; total < kMaxAtOnce;) {
    const tls::Stream::Moved moved = stream_.read(wiring_.room.data(), wiring_.room.size());
    if (moved.state == State::Failed) fail();
    if (moved.state == State::Ended) throw Error(CK_UNAVAILABLE, "the connection was closed");
    if (shown_.name.empty() && stream_.established()) {
      shown_ = tls::peerIdentity(stream_);
      watch_.establish();
    }
    reader_.feed({wiring_.room.data(), moved.bytes}, handler);
    if (moved.bytes < kFullRead) return;
    total += moved.bytes;
  }
}

void Connection::fail() const {
  const tls::Failure failure = stream_.failure();
  if (failure.what == tls::Failure::What::NoTls)
    throw Error(CK_DENIED, "it speaks no TLS there: it may have another transport than 'tls'");
  throw Error(CK_DENIED, failure.text.empty() ? "it does not read what it asks for" : failure.text);
}

void Connection::stage(std::string frames) {
  if (staged_.empty())
    staged_ = std::move(frames);
  else
    staged_ += frames;
}

void Connection::flush(bool more) {
  using State = tls::Stream::State;
  if (connecting_) return;
  if (staged_.empty()) (void)stream_.flush();
  for (const std::size_t end = written_ + kMaxAtOnce; written_ < staged_.size() && written_ < end;) {
    const iovec rest{staged_.data() + written_, staged_.size() - written_};
    const tls::Stream::Moved moved = stream_.write({&rest, 1});
    if (moved.state == State::Failed) throw Error(CK_UNAVAILABLE, stream_.failure().text);
    written_ += moved.bytes;
    if (moved.state != State::Ready) break;
  }
  if (written_ == staged_.size()) {
    std::string().swap(staged_);
    written_ = 0;
  }
  const bool wantsRoom = more || !staged_.empty() || stream_.unsent();
  watch_.want(wantsRoom ? EPOLLIN | EPOLLOUT : EPOLLIN);
}

void Connection::checkTrust(unsigned& checksLeft) {
  if (shown_.name.empty()) return;
  if (std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()) >= shown_.ends)
    throw Error(CK_DENIED, "the certificate that it showed for this connection has expired");
  if (trustedBy_ == wiring_.credentials.context() || checksLeft == 0) return;
  --checksLeft;
  trustedBy_ = wiring_.credentials.context();
  if (const std::string why = tls::distrustOf(stream_, *trustedBy_); !why.empty())
    throw Error(CK_DENIED, why);
}

}  // namespace clusterkit::tls_transport
