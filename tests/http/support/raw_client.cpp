#include "http/support/raw_client.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <strings.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <stdexcept>

#include "http/support/test_tls.hpp"
#include "support/loopback.hpp"

namespace clusterkit::http::test {
namespace {

constexpr int kPatienceMs = 10000;

bool readable(int fd, int timeoutMs) {
  pollfd waiting{fd, POLLIN, 0};
  return ::poll(&waiting, 1, timeoutMs) > 0;
}

}  // namespace

std::string RawResponse::header(std::string_view name) const {
  for (const auto& [key, value] : headers) {
    if (key.size() == name.size() && ::strncasecmp(key.data(), name.data(), name.size()) == 0) return value;
  }
  return {};
}

RawClient::RawClient() : fd_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {}

RawClient::RawClient(std::uint16_t port) : RawClient() { connect(port); }

void RawClient::comeFrom(const std::string& address) {
  sockaddr_in from{};
  from.sin_family = AF_INET;
  if (::inet_pton(AF_INET, address.c_str(), &from.sin_addr) != 1 ||
      ::bind(fd_, reinterpret_cast<const sockaddr*>(&from), sizeof from) != 0) {
    throw std::runtime_error("cannot come from " + address);
  }
}

void RawClient::connect(std::uint16_t port) {
  sockaddr_in address = clusterkit::test::loopback(port);
  if (fd_ < 0 || ::connect(fd_, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0) {
    throw std::runtime_error("nobody listens on port " + std::to_string(port));
  }
  if (allByTls()) speakTls(trustingClient());
}

void RawClient::speakTls(std::shared_ptr<const tls::Context> context) {
  tls_ = std::make_unique<tls::Stream>(std::move(context), fd_, tls::Stream::Host{"127.0.0.1"});
}

bool RawClient::shakeHands() {
  using State = tls::Stream::State;
  State state;
  while ((state = tls_->shakeHands()) == State::Blocked)
    if (!readable(fd_, kPatienceMs)) return false;
  return state == State::Ready;
}

RawClient::~RawClient() {
  if (fd_ >= 0) ::close(fd_);
}

bool RawClient::send(std::string_view bytes) {
  if (tls_) return sendSealed(bytes);
  while (!bytes.empty()) {
    const ssize_t sent = ::send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(sent));
  }
  return true;
}

bool RawClient::sendSealed(std::string_view bytes) {
  using State = tls::Stream::State;
  if (!tls_->established() && !shakeHands()) return false;
  while (!bytes.empty()) {
    const iovec piece{const_cast<char*>(bytes.data()), bytes.size()};
    const tls::Stream::Moved moved = tls_->write({&piece, 1});
    if (moved.state == State::Failed) return false;
    bytes.remove_prefix(moved.bytes);
    pollfd writable{fd_, POLLOUT, 0};
    if (moved.state == State::Blocked) ::poll(&writable, 1, kPatienceMs);
  }
  return true;
}

void RawClient::endSending() {
  if (tls_) tls_->end();
  ::shutdown(fd_, SHUT_WR);
}

void RawClient::reset() {
  const linger hard{1, 0};
  ::setsockopt(fd_, SOL_SOCKET, SO_LINGER, &hard, sizeof hard);
  ::close(std::exchange(fd_, -1));
}

void RawClient::setReceiveBuffer(int bytes) {
  ::setsockopt(fd_, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof bytes);
}

std::optional<bool> RawClient::fillSealed(std::chrono::milliseconds time) {
  using State = tls::Stream::State;
  std::string buffer(tls::Stream::kRoom, '\0');
  const auto until = std::chrono::steady_clock::now() + time;
  for (;;) {
    const tls::Stream::Moved moved = tls_->read(buffer.data(), buffer.size());
    input_.append(buffer, 0, moved.bytes);
    if (moved.state != State::Blocked) return moved.state == State::Ready;
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - std::chrono::steady_clock::now());
    if (!readable(fd_, static_cast<int>(std::max(left.count(), decltype(left.count()){}))))
      return std::nullopt;
  }
}

bool RawClient::fill() {
  if (tls_) return fillSealed(std::chrono::milliseconds(kPatienceMs)).value_or(false);
  std::array<char, 65536> buffer;
  if (!readable(fd_, kPatienceMs)) return false;
  const ssize_t got = ::recv(fd_, buffer.data(), buffer.size(), 0);
  if (got <= 0) return false;
  input_.append(buffer.data(), static_cast<std::size_t>(got));
  return true;
}

std::string RawClient::receiveSome() {
  if (input_.empty()) fill();
  return std::exchange(input_, {});
}

std::optional<RawResponse> RawClient::receive(Body body) {
  auto response = receiveHead();
  const bool bodiless =
      !response || response->status == 100 || response->status == 204 || response->status == 304;
  if (body == Body::None || bodiless) return response;
  return receiveBody(std::move(*response));
}

std::optional<RawResponse> RawClient::receiveHead() {
  while (input_.find("\r\n\r\n") == std::string::npos) {
    if (!fill()) return std::nullopt;
  }
  RawResponse response;
  const std::size_t headEnd = input_.find("\r\n\r\n") + 2;
  const std::string head = input_.substr(0, headEnd);
  input_.erase(0, headEnd + 2);
  response.status = std::stoi(head.substr(9, 3));
  std::size_t line = head.find("\r\n") + 2;
  while (line < head.size()) {
    const std::size_t end = head.find("\r\n", line);
    const std::size_t colon = head.find(": ", line);
    response.headers.emplace_back(head.substr(line, colon - line), head.substr(colon + 2, end - colon - 2));
    line = end + 2;
  }
  return response;
}

std::optional<RawResponse> RawClient::receiveBody(RawResponse response) {
  const std::size_t size = std::stoul(response.header("Content-Length"));
  while (input_.size() < size) {
    if (!fill()) return std::nullopt;
  }
  response.body = input_.substr(0, size);
  input_.erase(0, size);
  return response;
}

std::optional<std::string> RawClient::receiveUntil(std::string_view mark) {
  std::size_t found = 0;
  while ((found = input_.find(mark)) == std::string::npos) {
    if (!fill()) return std::nullopt;
  }
  std::string before = input_.substr(0, found);
  input_.erase(0, found + mark.size());
  return before;
}

bool RawClient::hasInput() const { return !input_.empty() || readable(fd_, 0); }

bool RawClient::endsWithin(std::chrono::milliseconds time) {
  if (!input_.empty()) return false;
  if (tls_) return fillSealed(time) == false;
  if (!readable(fd_, static_cast<int>(time.count()))) return false;
  char byte = 0;
  return ::recv(fd_, &byte, 1, 0) <= 0;
}

RawResponse exchange(std::uint16_t port, std::string_view request) {
  RawClient client(port);
  client.send(request);
  return client.receive().value_or(RawResponse{});
}

}  // namespace clusterkit::http::test
