#include "tls/stream.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <new>
#include <system_error>
#include <utility>

#include "tls/certificate.hpp"
#include "tls/openssl.hpp"
#include "tls/tickets.hpp"

namespace clusterkit::tls {
namespace {

constexpr std::size_t kRecord = 16 * 1024;  // This is the largest plaintext of one TLS record.
constexpr std::size_t kMaxUnsent = 16 * kRecord;
// Together with a partial earlier record, this stays below kRoom.
constexpr std::size_t kReceive = 32 * 1024;

Stream& streamOf(BIO* bio) { return *static_cast<Stream*>(BIO_get_data(bio)); }

int onRead(BIO* bio, char* into, int size) {
  BIO_clear_flags(bio, BIO_FLAGS_RWS | BIO_FLAGS_SHOULD_RETRY);
  const std::size_t taken = streamOf(bio).take(into, static_cast<std::size_t>(size));
  if (taken > 0) return static_cast<int>(taken);
  BIO_set_flags(bio, BIO_FLAGS_READ | BIO_FLAGS_SHOULD_RETRY);
  return -1;
}

int onWrite(BIO* bio, const char* from, int size) {
  streamOf(bio).queue({from, static_cast<std::size_t>(size)});
  return size;
}

long onControl(BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1 : 0; }

BIO_METHOD* method() {
  static BIO_METHOD* const made = [] {
    BIO_METHOD* fresh = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "clusterkit");
    BIO_meth_set_read(fresh, onRead);
    BIO_meth_set_write(fresh, onWrite);
    BIO_meth_set_ctrl(fresh, onControl);
    return fresh;
  }();
  return made;
}

// SSL_get_error() attributes any error in the thread's queue to the last call, and an embedding program may
// have left some there. Checking the queue is cheaper than clearing it.
void clearForeignErrors() {
  if (ERR_peek_error() != 0) ERR_clear_error();
}

// The buffers belong to the thread, so idle connections need none.
std::string& received() {
  thread_local std::string buffer(kReceive, '\0');
  return buffer;
}
std::string& sealed() {
  thread_local std::string buffer;
  return buffer;
}

// Returns the data for one record: a single piece without a copy, or several small pieces joined.
std::string_view gathered(std::span<const iovec> pieces) {
  thread_local std::string buffer;
  const std::string_view first(static_cast<const char*>(pieces[0].iov_base), pieces[0].iov_len);
  if (pieces.size() == 1 || first.size() >= kRecord) return first.substr(0, kRecord);
  buffer.clear();
  for (const iovec& piece : pieces) {
    buffer.append(static_cast<const char*>(piece.iov_base), std::min(piece.iov_len, kRecord - buffer.size()));
    if (buffer.size() == kRecord) break;
  }
  return buffer;
}

}  // namespace

Stream::Stream(std::shared_ptr<const Context> context, Host host, int descriptor)
    : context_(std::move(context)), descriptor_(descriptor), host_(std::move(host)) {
  ssl_ = SSL_new(context_->raw());
  BIO* bio = ssl_ != nullptr ? BIO_new(method()) : nullptr;
  if (bio == nullptr) {
    SSL_free(ssl_);
    throw std::bad_alloc();
  }
  BIO_set_data(bio, this);
  BIO_set_init(bio, 1);
  SSL_set_bio(ssl_, bio, bio);
  SSL_set_ex_data(ssl_, 0, this);
}

Stream::Stream(std::shared_ptr<const Context> context, int descriptor, std::string_view received)
    : Stream(std::move(context), Host{}, descriptor) {
  kept_ = received;
  SSL_set_accept_state(ssl_);
}

Stream::Stream(std::shared_ptr<const Context> context, int descriptor, Host host)
    : Stream(std::move(context), std::move(host), descriptor) {
  const std::string& name = host_.name;
  SSL_set_connect_state(ssl_);
  if (name.empty() && context_->ofPeers()) return;
  X509_VERIFY_PARAM* wanted = SSL_get0_param(ssl_);
  if (X509_VERIFY_PARAM_set1_ip_asc(wanted, name.c_str()) == 1) return;
  ERR_clear_error();
  X509_VERIFY_PARAM_set1_host(wanted, name.data(), name.size());
  // An IP address is not sent as a server name (RFC 6066, section 3).
  SSL_ctrl(ssl_, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, const_cast<char*>(name.c_str()));
}

Stream::~Stream() { SSL_free(ssl_); }

Stream::State Stream::shakeHands() {
  mayReceive_ = true;
  input_ = kept_;
  clearForeignErrors();
  const int result = SSL_do_handshake(ssl_);
  const State state = result == 1 ? State::Ready : stateAfter(result);
  established_ = state == State::Ready;
  keepRest();
  (void)flush();
  return state;
}

Stream::Moved Stream::read(char* into, std::size_t size) {
  clearForeignErrors();
  mayReceive_ = true;
  input_ = kept_;
  Moved moved{State::Blocked};
  while (moved.bytes < size) {
    const int result = SSL_read(ssl_, into + moved.bytes, static_cast<int>(size - moved.bytes));
    if (result <= 0) {
      moved.state = stateAfter(result);
      break;
    }
    moved.bytes += static_cast<std::size_t>(result);
    if (input_.empty() && SSL_pending(ssl_) == 0) break;
  }
  keepRest();
  if (!established_) established_ = SSL_is_init_finished(ssl_) == 1;
  if (moved.bytes > 0) moved.state = State::Ready;  // an end or a failure shows again at the next call
  // A peer that keeps provoking alerts without reading them is disconnected.
  if (!flush() && pending_.size() > kMaxUnsent) return {State::Failed};
  return moved;
}

Stream::Moved Stream::write(std::span<const iovec> pieces) {
  if (promised_ == 0 && flush()) {
    const std::string_view plain = gathered(pieces);
    clearForeignErrors();
    const int result = SSL_write(ssl_, plain.data(), static_cast<int>(plain.size()));
    if (result <= 0) {
      const bool blocked = stateAfter(result) == State::Blocked;
      (void)flush();  // an alert must not stay in the buffer that this thread's connections share
      return {blocked ? State::Blocked : State::Failed};
    }
    promised_ = static_cast<std::size_t>(result);
  }
  (void)flush();
  if (broken_ != 0) return {State::Failed};
  // Any plaintext beyond the size of the pending bytes has certainly been sent.
  const std::size_t left = std::min(promised_, pending_.size());
  const std::size_t sent = std::exchange(promised_, left) - left;
  return {unsent() ? State::Blocked : State::Ready, sent};
}

bool Stream::flush() {
  std::string& fresh = sealed();
  if (fresh.empty() && pending_.empty()) return true;
  if (!pending_.empty()) pending_ += fresh;
  std::string& out = pending_.empty() ? fresh : pending_;
  std::size_t done = 0;
  while (done < out.size()) {
    const ssize_t sent =
        ::send(descriptor_, out.data() + done, out.size() - done, MSG_NOSIGNAL | MSG_DONTWAIT);
    if (sent < 0 && errno == EINTR) continue;
    if (sent < 0 && errno != EAGAIN && errno != EWOULDBLOCK) broken_ = errno;
    if (sent <= 0) break;
    done += static_cast<std::size_t>(sent);
  }
  if (&out == &pending_)
    pending_.erase(0, done);
  else
    pending_.assign(fresh, done);
  fresh.clear();
  if (pending_.empty()) std::string().swap(pending_);
  return pending_.empty();
}

// An alert from the other side takes precedence over the socket's error.
Failure Stream::failure() const {
  return failed() || broken_ == 0 ? failure_
                                  : Failure{Failure::What::Other, std::generic_category().message(broken_)};
}

void Stream::end() {
  if (!established_ || failed() || broken_ != 0) return;
  if (SSL_shutdown(ssl_) < 0) ERR_clear_error();
  (void)flush();
}

ClientIdentity Stream::client() const {
  const X509* shown = SSL_get0_peer_certificate(ssl_);
  if (shown == nullptr) return {};
  return {holderOf(shown).value_or(""), whyAmbiguous(shown), endOfClient(ssl_)};
}

Stream::State Stream::stateAfter(int result) {
  if (failed()) return State::Failed;
  const int error = SSL_get_error(ssl_, result);
  if (error == SSL_ERROR_ZERO_RETURN) {
    ended_ = goodbye_ = true;
    return State::Ended;
  }
  if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE)
    return ended_ ? State::Ended : State::Blocked;
  failure_ = failureOf(objection_);
  if (foreign_) failure_ = {Failure::What::NoTls, "it speaks no TLS there"};
  return State::Failed;
}

std::size_t Stream::take(char* into, std::size_t size) {
  if (input_.empty() && !receive()) return 0;
  const std::size_t taken = std::min(size, input_.size());
  std::memcpy(into, input_.data(), taken);
  input_.remove_prefix(taken);
  return taken;
}

// Reads from the socket at most once per operation.
bool Stream::receive() {
  if (!std::exchange(mayReceive_, false) || ended_) return false;
  std::string& buffer = received();
  ssize_t size = 0;
  do {
    size = ::recv(descriptor_, buffer.data(), buffer.size(), MSG_DONTWAIT);
  } while (size < 0 && errno == EINTR);
  // A connection that was reset has ended, too.
  ended_ = size == 0 || (size < 0 && errno != EAGAIN && errno != EWOULDBLOCK);
  if (size <= 0) return false;
  input_ = {buffer.data(), static_cast<std::size_t>(size)};
  // The kinds of records have the numbers 20 to 23 (RFC 8446, section 5.1).
  if (!std::exchange(heard_, true)) foreign_ = input_.front() < 20 || input_.front() > 23;
  return true;
}

void Stream::keepRest() {
  if (input_.empty() && kept_.empty()) return;
  kept_ = std::string(input_);
  input_ = {};
}

void Stream::queue(std::string_view bytes) { sealed() += bytes; }

void Stream::object(std::string reason) {
  if (objection_.empty()) objection_ = std::move(reason);
}

}  // namespace clusterkit::tls
