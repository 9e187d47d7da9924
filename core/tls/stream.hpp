// One TLS connection over a connected socket. It never waits: whoever calls it polls the socket for reading, and for
// writing while unsent(). A write to a connection that has ended raises no SIGPIPE. One thread at a time.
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

class Stream {
 public:
  // A server's end. `descriptor` outlives it; `received` has come from there already.
  Stream(std::shared_ptr<const Context> context, int descriptor, std::string_view received);
  // A client's end, which talks to nobody but this host.
  struct Host {
    std::string name;  // or IP address; empty with Context::forPeers
  };
  Stream(std::shared_ptr<const Context> context, int descriptor, Host host);
  ~Stream();
  Stream(const Stream&) = delete;
  Stream& operator=(const Stream&) = delete;

  enum class State : std::uint8_t {
    Ready,
    Blocked,  // until the socket can be read, or written while unsent()
    Ended,    // by the other side: with a word if goodbye()
    Failed    // for good: see failure()
  };
  struct Moved {
    State state;
    std::size_t bytes = 0;
  };

  // read() does it by the way. write() receives nothing, so whoever writes first calls this until established().
  State shakeHands();
  bool established() const { return established_; }

  // With room for 64 KiB it takes all that has come in one system call, so that the socket tells of the rest.
  static constexpr std::size_t kRoom = 64 * 1024;
  Moved read(char* into, std::size_t size);
  // How many bytes have left, also when it is Blocked then; the rest has to come again.
  Moved write(std::span<const iovec> pieces);

  // What has to be sent beside that: false while the socket does not take it.
  bool flush();
  bool unsent() const { return !pending_.empty(); }
  // Says that nothing more comes; flush() tells whether that is out.
  void end();

  bool goodbye() const { return goodbye_; }
  Failure failure() const;
  ClientIdentity client() const;  // at a server's end, once established()

  // For OpenSSL's side.
  std::size_t take(char* into, std::size_t size);
  void queue(std::string_view sealed);
  void object(std::string reason);  // to the other side's certificate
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
  std::string_view input_;  // received, in the operation under way
  std::string kept_;        // received, for the next one
  bool mayReceive_ = false;
  std::string pending_;       // sealed, not taken by the socket yet
  std::size_t promised_ = 0;  // bytes in there that write() has not yet told of
  bool established_ = false, ended_ = false, goodbye_ = false;
  bool heard_ = false, foreign_ = false;  // the first byte has come; it is of another protocol
  int broken_ = 0;                        // errno of the socket, which takes nothing more
  std::string objection_;
  Failure failure_;
};

}  // namespace clusterkit::tls
