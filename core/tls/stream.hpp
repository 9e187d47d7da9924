// One TLS connection over a connected socket.
#pragma once

#include <sys/uio.h>

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "tls/client_identity.hpp"
#include "tls/context.hpp"
#include "tls/failure.hpp"

struct ssl_st;

namespace clusterkit::tls {

// Stream never blocks. The caller polls the socket for reading, and also for writing while unsent() is true.
// A write to a closed connection raises no SIGPIPE. The descriptor must outlive the stream. Use it from one
// thread at a time.
class Stream {
 public:
  // Creates a server's end. `received` holds bytes that were already read from the socket.
  Stream(std::shared_ptr<const Context> context, int descriptor, std::string_view received);
  // Host is the server that a client's end expects. The certificate is verified against it.
  struct Host {
    std::string name;  // This is a host name or an IP address. It is empty with Context::forPeers().
  };
  Stream(std::shared_ptr<const Context> context, int descriptor, Host host);
  ~Stream();
  Stream(const Stream&) = delete;
  Stream& operator=(const Stream&) = delete;

  enum class State : std::uint8_t {
    Ready,
    Blocked,  // Call again when the socket is readable, or writable if unsent() is true.
    Ended,    // The other side has closed the connection, with close_notify if goodbye() is true.
    Failed    // The connection has failed permanently; see failure().
  };
  struct Moved {
    State state;
    std::size_t bytes = 0;
  };

  // Advances the handshake, which read() also does implicitly. write() never receives, so a side that writes
  // first must call this until established() is true.
  State shakeHands();
  bool established() const { return established_; }

  // With a buffer of kRoom bytes, read() returns everything that one system call has received. No data then
  // stays inside the stream, so polling the socket is enough.
  static constexpr std::size_t kRoom = 64 * 1024;
  Moved read(char* into, std::size_t size);
  // Returns how many bytes were sent, even if the state is Blocked. The caller must pass the rest again.
  Moved write(std::span<const iovec> pieces);

  // Sends buffered records. Returns false if the socket did not accept all of them.
  bool flush();
  bool unsent() const { return !pending_.empty(); }
  // Sends close_notify. flush() tells whether it has been sent completely.
  void end();

  // Returns true if the other side has sent close_notify.
  bool goodbye() const { return goodbye_; }
  Failure failure() const;
  // Returns the client's identity. Call it on a server's end, once established() is true.
  ClientIdentity client() const;

  // The remaining functions are for OpenSSL's callbacks and the rest of this directory.
  std::size_t take(char* into, std::size_t size);
  void queue(std::string_view sealed);
  void object(std::string reason);  // Records the first reason to reject the other side's certificate.
  const std::string& host() const { return host_.name; }
  const Context& context() const { return *context_; }
  const ssl_st* raw() const { return ssl_; }

 private:
  Stream(std::shared_ptr<const Context> context, Host host, int descriptor);
  bool receive();
  void keepRest();
  State stateAfter(int result);
  bool failed() const { return failure_.what != Failure::What::None; }

  const std::shared_ptr<const Context> context_;
  const int descriptor_;
  const Host host_;
  ssl_st* ssl_ = nullptr;
  std::string_view input_;  // These received bytes remain for the current operation.
  std::string kept_;        // These received bytes remain for the next operation.
  bool mayReceive_ = false;
  std::string pending_;       // The socket has not accepted these encrypted bytes yet.
  std::size_t promised_ = 0;  // write() has encrypted this many bytes, but not yet reported them as sent.
  bool established_ = false, ended_ = false, goodbye_ = false;
  bool heard_ = false, foreign_ = false;  // The first byte has arrived; that byte was not TLS.
  int broken_ = 0;                        // This is the errno of a failed send, or 0.
  std::string objection_;
  Failure failure_;
};

}  // namespace clusterkit::tls
