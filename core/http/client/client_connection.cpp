#include "http/client/client_connection.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>
#include <system_error>
#include <utility>

#include "os/fork.hpp"

namespace clusterkit::http {
namespace {

using TlsState = tls::Stream::State;

void switchOn(const net::Socket& socket, int tcpOption) {
  const int yes = 1;
  // A failure only costs speed.
  ::setsockopt(socket.descriptor(), IPPROTO_TCP, tcpOption, &yes, sizeof yes);
}

// OpenSSL has process-wide mutexes, which the child of a fork must find unlocked.
template <class Step>
auto inOpenSsl(const Step& step) {
  const ForkGuard guard;
  return step();
}

}  // namespace

ClientConnection::ClientConnection(net::Socket connected, const ResponseParser::Options& options)
    : socket_(std::move(connected)), options_(options), received_(new char[tls::Stream::kRoom]) {
  switchOn(socket_, TCP_NODELAY);
}

ClientConnection::~ClientConnection() {
  if (!tls_) return;
  inOpenSsl([this] {
    tls_->end();
    tls_.reset();
  });
}

void ClientConnection::secure(std::shared_ptr<const tls::Context> context, const std::string& host,
                              const WaitLimits& limits) {
  tls_ = inOpenSsl([&] {
    return std::make_unique<tls::Stream>(std::move(context), socket_.descriptor(), tls::Stream::Host{host});
  });
  const auto shakeHands = [this] { return tls_->shakeHands(); };
  TlsState state = inOpenSsl(shakeHands);
  for (; state == TlsState::Blocked; state = inOpenSsl(shakeHands)) awaitSealed(limits);
  if (state == TlsState::Ready) return;
  if (state == TlsState::Ended)
    throw ExchangeError(Cause::TlsRefused, "it ended the connection during the TLS handshake");
  const tls::Failure failure = tls_->failure();
  throw ExchangeError(failure.what == tls::Failure::What::NoTls ? Cause::NoTls : Cause::TlsRefused,
                      failure.text);
}

const ResponseHead& ClientConnection::request(std::string_view bytes, const WaitLimits& limits) {
  response_ = std::make_unique<ResponseParser>(options_);
  send(bytes, limits);
  // Many servers write head and body apart. Nagle's algorithm holds their second packet until the first is
  // acknowledged, which the kernel would put off by 40 ms.
  switchOn(socket_, TCP_QUICKACK);
  while (!response_->hasHead()) receive(limits);
  return response_->head();
}

void ClientConnection::readBody(const std::function<void(std::string_view)>& into, const WaitLimits& limits) {
  for (std::string& piece = response_->body();; receive(limits)) {
    if (!piece.empty()) into(piece);
    piece.clear();
    if (response_->progress() == Progress::Whole) return;
  }
}

bool ClientConnection::keepsAlive() const {
  return response_ && response_->keepsAlive() && sendError_.empty() && !(tls_ && tls_->goodbye());
}

bool ClientConnection::idle() const {
  pollfd readable{socket_.descriptor(), POLLIN, 0};
  return keepsAlive() && response_->progress() == Progress::Whole && ::poll(&readable, 1, 0) == 0;
}

// A failure is only recorded. A server that refuses a request early closes the connection before it has read
// everything, and its response or TLS alert may still be readable.
void ClientConnection::send(std::string_view bytes, const WaitLimits& limits) {
  while (!bytes.empty() && sendError_.empty()) {
    limits.await(socket_.descriptor(), POLLOUT);
    if (tls_) {
      const iovec piece{const_cast<char*>(bytes.data()), bytes.size()};
      const tls::Stream::Moved moved = inOpenSsl([&] { return tls_->write({&piece, 1}); });
      if (moved.state == TlsState::Failed) sendError_ = tls_->failure().text;
      bytes.remove_prefix(moved.bytes);
      continue;
    }
    const ssize_t sent =
        ::send(socket_.descriptor(), bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent >= 0)
      bytes.remove_prefix(static_cast<std::size_t>(sent));
    else if (errno != EAGAIN && errno != EINTR)
      sendError_ = std::generic_category().message(errno);
  }
}

void ClientConnection::receive(const WaitLimits& limits) {
  if (response_->progress() == Progress::Broken)
    throw ExchangeError(Cause::BadResponse, response_->problem());
  const std::size_t size = tls_ ? receiveSealed(limits) : receivePlain(limits);
  if (size > 0)
    response_->take({received_.get(), size});
  else if (response_->began())
    response_->end();
  else
    broke(sendError_.empty() ? "closed the connection" : sendError_);
}

// Both return 0 at the end of the connection.
std::size_t ClientConnection::receivePlain(const WaitLimits& limits) {
  for (;;) {
    limits.await(socket_.descriptor(), POLLIN);
    const ssize_t size = ::recv(socket_.descriptor(), received_.get(), tls::Stream::kRoom, MSG_DONTWAIT);
    if (size >= 0) return static_cast<std::size_t>(size);
    if (errno != EAGAIN && errno != EINTR) broke(std::generic_category().message(errno));
  }
}

std::size_t ClientConnection::receiveSealed(const WaitLimits& limits) {
  for (limits.check();; awaitSealed(limits)) {
    const tls::Stream::Moved moved =
        inOpenSsl([this] { return tls_->read(received_.get(), tls::Stream::kRoom); });
    if (moved.state == TlsState::Blocked) continue;
    if (moved.state != TlsState::Failed) return moved.bytes;
    // With TLS 1.3 a server judges the client's certificate after the handshake.
    const tls::Failure failure = tls_->failure();
    if (failure.what == tls::Failure::What::Refused) throw ExchangeError(Cause::TlsRefused, failure.text);
    broke(failure.text);
  }
}

void ClientConnection::awaitSealed(const WaitLimits& limits) const {
  limits.await(socket_.descriptor(), tls_->unsent() ? POLLIN | POLLOUT : POLLIN);
}

void ClientConnection::broke(const std::string& why) const {
  throw ExchangeError(response_->began() ? Cause::BadResponse : Cause::NoResponse,
                      why + " " + std::string(response_->position()));
}

}  // namespace clusterkit::http
