#include "http/server/connection_socket.hpp"

#include <sys/sendfile.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "http/server/shared_pages.hpp"

namespace clusterkit::http {
namespace {

using State = ConnectionSocket::State;

// Below this, copying a body behind its head costs less than a segment of its own.
constexpr std::size_t kCopyBelow = 16 * 1024;
constexpr std::size_t kGathered = 64;  // segments in one system call
// An emptied queue keeps capacity for this many segments. Thousands of idle connections must not keep more.
constexpr std::size_t kKeptSegments = 4;

State stateOf(int error) { return error == EAGAIN || error == EWOULDBLOCK ? State::Blocked : State::Failed; }

}  // namespace

ConnectionSocket::Moved ConnectionSocket::readPlain(char* into, std::size_t size) {
  ssize_t received = 0;
  do {
    received = ::recv(descriptor_, into, size, 0);
  } while (received < 0 && errno == EINTR);
  if (received < 0) return {stateOf(errno)};
  return {received == 0 ? State::Ended : State::Ready, static_cast<std::size_t>(received)};
}

// Poco's sendBytes is not used, because it takes one piece at a time.
ConnectionSocket::Moved ConnectionSocket::writePlain(std::span<const iovec> pieces) {
  msghdr message{};
  message.msg_iov = const_cast<iovec*>(pieces.data());
  message.msg_iovlen = pieces.size();
  ssize_t sent = 0;
  do {
    sent = ::sendmsg(descriptor_, &message, MSG_NOSIGNAL);
  } while (sent < 0 && errno == EINTR);
  if (sent < 0) return {stateOf(errno)};
  std::size_t offered = 0;
  for (const iovec& piece : pieces) offered += piece.iov_len;
  const auto left = static_cast<std::size_t>(sent);
  return {left < offered ? State::Blocked : State::Ready, left};
}

ConnectionSocket::Moved ConnectionSocket::writeFile(int file, std::size_t offset, std::size_t bytes) {
  auto from = static_cast<off_t>(offset);
  ssize_t sent = 0;
  do {
    sent = ::sendfile(descriptor_, file, &from, bytes);
  } while (sent < 0 && errno == EINTR);
  if (sent <= 0) return {sent < 0 ? stateOf(errno) : State::Failed};
  const auto left = static_cast<std::size_t>(sent);
  return {left < bytes ? State::Blocked : State::Ready, left};
}

ConnectionSocket::Moved ConnectionSocket::readSealed(char* into, std::size_t size) {
  const bool before = tls_->established();
  const Moved moved = tls_->read(into, size);
  if (!before && tls_->established()) client_ = tls_->client();
  return moved;
}

void ConnectionSocket::secure(std::shared_ptr<const tls::Context> context, std::string_view received) {
  tls_ = std::make_unique<tls::Stream>(std::move(context), descriptor_, received);
}

bool ConnectionSocket::endSending() {
  sayGoodbye();
  return !unsent() && ::shutdown(descriptor_, SHUT_WR) == 0;
}

std::string& OutputQueue::tail() {
  if (segments_.empty() || segments_.back().shared || segments_.back().own.size() >= kCopyBelow)
    segments_.emplace_back();
  return segments_.back().own;
}

void OutputQueue::append(Body body) {
  if (body.view().size() < kCopyBelow) return write(body.view());
  share(std::move(body).share());
}

void OutputQueue::share(Bytes bytes) {
  if (bytes->empty()) return;
  size_ += bytes->size();
  segments_.push_back({{}, std::move(bytes), 0});
}

std::vector<Bytes> OutputQueue::unsent() {
  std::vector<Bytes> parts;
  for (Segment& segment : std::span(segments_).subspan(first_)) {
    if (!segment.shared) segment.shared = std::make_shared<const std::string>(std::exchange(segment.own, {}));
    parts.push_back(segment.shared);
  }
  return parts;
}

ConnectionSocket::Moved OutputQueue::sendNext(ConnectionSocket& socket, const SharedPages* pages) const {
  std::array<iovec, kGathered> pieces{};
  std::size_t count = 0;
  for (std::size_t i = first_; i < segments_.size() && count < kGathered; ++i) {
    const Segment& segment = segments_[i];
    const std::string_view rest = segment.rest();
    const int file =
        pages != nullptr && segment.shared && !socket.secured() ? pages->fileOf(segment.shared) : -1;
    if (file >= 0 && count > 0) break;
    if (file >= 0) {
      // After a failure, a normal write shows whether the client is gone or the system refuses sendfile().
      const ConnectionSocket::Moved moved = socket.writeFile(file, segment.offset, rest.size());
      if (moved.state != State::Failed) return moved;
    }
    if (!rest.empty()) pieces[count++] = {const_cast<char*>(rest.data()), rest.size()};
  }
  return socket.write({pieces.data(), count});
}

OutputQueue::Flush OutputQueue::flush(ConnectionSocket& socket, const SharedPages* pages) {
  while (size_ > 0) {
    const ConnectionSocket::Moved moved = sendNext(socket, pages);
    sentSome(moved.bytes);
    if (moved.state == ConnectionSocket::State::Blocked) return Flush::blocked;
    // The client has reset or closed the connection.
    if (moved.state != ConnectionSocket::State::Ready) return Flush::failed;
  }
  return Flush::done;
}

void OutputQueue::sentSome(std::size_t bytes) {
  sent_ += bytes;
  size_ -= bytes;
  while (bytes > 0) {
    Segment& front = segments_[first_];
    const std::size_t part = std::min(bytes, front.rest().size());
    front.offset += part;
    bytes -= part;
    if (!front.rest().empty()) break;
    front = {};
    ++first_;
  }
  if (size_ == 0) {
    segments_.clear();
    first_ = 0;
    if (segments_.capacity() > kKeptSegments) segments_.shrink_to_fit();
  } else if (first_ > kGathered && first_ > segments_.size() / 2) {
    segments_.erase(segments_.begin(), segments_.begin() + static_cast<std::ptrdiff_t>(first_));
    first_ = 0;
  }
}

}  // namespace clusterkit::http
