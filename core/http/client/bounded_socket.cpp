#include "http/client/bounded_socket.hpp"

#include <Poco/Exception.h>
#include <Poco/Net/StreamSocketImpl.h>
#include <poll.h>

#include <algorithm>
#include <cerrno>

#include "net/connecting.hpp"
#include "net/resolver.hpp"
#include "tls/client_contexts.hpp"
#include "tls/stream.hpp"

namespace clusterkit::http {
namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

class BoundedSocketImpl : public Poco::Net::StreamSocketImpl {
 public:
  BoundedSocketImpl(Server server, const ClientTimeouts& timeouts, std::shared_ptr<const AbortSwitch> abort)
      : server_(std::move(server)), timeouts_(timeouts), abort_(std::move(abort)) {}

  void setTimeouts(const ClientTimeouts& timeouts) { timeouts_ = timeouts; }
  void begin() {
    deadline_ = Clock::now() + timeouts_.whole;
    refused_.clear();
  }
  void throwIfRefused() const {
    if (!refused_.empty()) throw TlsRefused(refused_);
  }

  using StreamSocketImpl::connect;
  void connect(const Poco::Net::SocketAddress&, const Poco::Timespan&) override {
    connectPlain();
    if (server_.scheme == Scheme::Plain || shakeHands()) return;
    close();
    connectPlain();
  }
  void close() override {
    if (tls_) tls_->end();
    tls_.reset();
    StreamSocketImpl::close();
  }
  using StreamSocketImpl::receiveBytes;
  int receiveBytes(void* buffer, int length, int flags) override {
    if (tls_) return receiveSealed(static_cast<char*>(buffer), static_cast<std::size_t>(length));
    await(POLLIN);
    return StreamSocketImpl::receiveBytes(buffer, length, flags);
  }
  using StreamSocketImpl::sendBytes;
  int sendBytes(const void* buffer, int length, int flags) override {
    const char* at = static_cast<const char*>(buffer);
    for (int left = length; left > 0;) {
      if (!tls_) await(POLLOUT);
      const int sent = tls_ ? sendSealed(at, left) : SocketImpl::sendBytes(at, left, flags | MSG_DONTWAIT);
      at += sent;
      left -= sent;
    }
    return length;
  }

 private:
  using State = tls::Stream::State;

  void connectPlain() {
    const auto patience = [this] { inTime([this] { (void)timeLeft(); }); };
    net::Connecting connecting(net::Resolver::system().resolve(server_.address, patience), timeouts_.connect);
    reset(connecting.next(patience).release());
  }
  // False when the server speaks no TLS, and need not.
  bool shakeHands() {
    tls_ = std::make_unique<tls::Stream>(tls::clientContext(server_.files), sockfd(),
                                         tls::Stream::Host{server_.address.host});
    for (;;) {
      const State state = tls_->shakeHands();
      if (state == State::Ready) return true;
      if (state == State::Ended) throw TlsRefused("it ended the connection during the TLS handshake");
      if (state == State::Failed) break;
      inTime([this] { awaitSealed(); });
    }
    const tls::Failure failure = tls_->failure();
    if (failure.what == tls::Failure::What::NoTls && server_.scheme == Scheme::TlsOrPlain) return false;
    throw TlsRefused(failure.text);
  }
  // Before a request: what is too late then has sent nothing.
  template <class Wait>
  static void inTime(Wait wait) {
    try {
      wait();
    } catch (const Poco::Exception& over) {
      throw net::ConnectError(ETIMEDOUT, over.displayText());
    }
  }

  int receiveSealed(char* buffer, std::size_t length) {
    for (;;) {
      const tls::Stream::Moved moved = tls_->read(buffer, length);
      if (moved.state == State::Ready) return static_cast<int>(moved.bytes);
      if (moved.state == State::Failed) fail();
      if (moved.state == State::Ended && tls_->goodbye()) return 0;
      if (moved.state == State::Ended) throw Poco::IOException("the connection was cut off");
      awaitSealed();
    }
  }
  int sendSealed(const char* from, int length) {
    const iovec piece{const_cast<char*>(from), static_cast<std::size_t>(length)};
    const tls::Stream::Moved moved = tls_->write({&piece, 1});
    if (moved.state == State::Failed) {
      char unwanted = 0;
      (void)tls_->read(&unwanted, 1);  // why, if the server has said it
      fail();
    }
    if (moved.state == State::Blocked) awaitSealed();
    return static_cast<int>(moved.bytes);
  }
  [[noreturn]] void fail() {
    const tls::Failure failure = tls_->failure();
    if (failure.what == tls::Failure::What::Refused) refused_ = failure.text;
    throw Poco::IOException(failure.text);
  }
  void awaitSealed() { await(tls_->unsent() ? POLLIN | POLLOUT : POLLIN); }

  milliseconds timeLeft() const {
    if (abort_ && abort_->aborted()) throw Poco::IOException("the request was given up");
    const auto left = std::chrono::duration_cast<milliseconds>(deadline_ - Clock::now());
    if (left <= milliseconds::zero()) throw Poco::TimeoutException("no whole answer in time");
    return left;
  }
  void await(short event) {
    const Clock::time_point silence = Clock::now() + timeouts_.answer;
    pollfd waits[] = {{sockfd(), event, 0}, {abort_ ? abort_->descriptor() : -1, POLLIN, 0}};
    while (waits[0].revents == 0) {
      const auto quiet = std::chrono::ceil<milliseconds>(silence - Clock::now());
      const milliseconds left = std::min(timeLeft(), quiet);
      if (left <= milliseconds::zero()) throw Poco::TimeoutException();
      ::poll(waits, 2, static_cast<int>(left.count()));
    }
  }

  const Server server_;
  ClientTimeouts timeouts_;
  const std::shared_ptr<const AbortSwitch> abort_;
  Clock::time_point deadline_{};
  std::unique_ptr<tls::Stream> tls_;  // of this connection, if it has TLS
  std::string refused_;               // why, of the request under way
};

}  // namespace

Poco::Timespan toPoco(milliseconds time) {
  return Poco::Timespan(static_cast<Poco::Timespan::TimeDiff>(time.count()) * Poco::Timespan::MILLISECONDS);
}

BoundedSocket::BoundedSocket(Server server, const ClientTimeouts& timeouts,
                             std::shared_ptr<const AbortSwitch> abort)
    : StreamSocket(new BoundedSocketImpl(std::move(server), timeouts, std::move(abort))) {}

void BoundedSocket::setTimeouts(const ClientTimeouts& timeouts) {
  static_cast<BoundedSocketImpl*>(impl())->setTimeouts(timeouts);
}

void BoundedSocket::begin() { static_cast<BoundedSocketImpl*>(impl())->begin(); }

void BoundedSocket::throwIfRefused() const {
  static_cast<const BoundedSocketImpl*>(impl())->throwIfRefused();
}

}  // namespace clusterkit::http
