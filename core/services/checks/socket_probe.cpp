// Checks that connect to a service. A TCP check passes once it is connected; HTTP and gRPC checks then run a
// CheckDialog. Nothing here blocks.
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <deque>
#include <optional>
#include <system_error>
#include <utility>

#include "base/lifetime.hpp"
#include "net/connecting.hpp"
#include "net/own_address.hpp"
#include "runtime/timer.hpp"
#include "services/checks/grpc_dialog.hpp"
#include "services/checks/http_dialog.hpp"
#include "services/checks/probe.hpp"
#include "services/spec/check_origin.hpp"
#include "tls/alpn.hpp"
#include "tls/client_contexts.hpp"

namespace clusterkit {
namespace {

constexpr Duration kWaitForOutput = std::chrono::milliseconds(500);
// A timer that fires this late means that the node was paused.
constexpr Duration kStoodStill = std::chrono::milliseconds(50);

std::string textOf(int error) { return std::generic_category().message(error); }

net::SocketAddress loopbackAt(std::uint16_t port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return net::SocketAddress(reinterpret_cast<const sockaddr*>(&address), sizeof address).withPort(port);
}

// Returns null for a TCP check. Throws std::runtime_error if the dialog cannot be created.
std::unique_ptr<CheckDialog> dialogOf(const CheckSpec& check) {
  if (check.kind == CheckKind::Tcp) return nullptr;
  if (check.kind == CheckKind::Http) {
    if (const auto target = parseHttpTarget(check.target))
      return std::make_unique<HttpDialog>(check, *target);
  } else if (const auto target = parseGrpcTarget(check.target)) {
    return grpcDialog(check, *target);
  }
  throw std::runtime_error("'" + shownTarget(check) + "' is not a target");
}

class SocketProbe final : public CheckProbe {
 public:
  SocketProbe(const ProbeTools& tools, const CheckSpec& check, Done done)
      : tools_(tools),
        check_(check),
        done_(std::move(done)),
        deadline_(tools.loop.now() + check.timeout),
        timer_(tools.loop, [this] { atDeadline(); }),
        addressTimer_(tools.loop, [this] { connectNext(where_ + "no response"); }),
        outputTimer_(tools.loop, [this] { fail("the output has no end"); }) {
    timer_.startAt(deadline_);
    // The work starts in a later task, because the caller must hold the probe before it can end.
    tools_.loop.post(lifetime_.guard([this] {
      if (done_) begin();
    }));
  }
  ~SocketProbe() override { close(); }

 private:
  using For = DescriptorWatch::For;
  using State = tls::Stream::State;

  // If the node itself was paused, the service gets some extra time, once.
  void atDeadline() {
    const Duration late = tools_.loop.now() - deadline_;
    if (late >= kStoodStill && !std::exchange(extended_, true))
      return timer_.startAfter(std::min(check_.timeout, kWaitForOutput));
    fail((looksUp_ ? "no address for " + peer_.server.host : "no response") + " within " +
         timeoutText(check_));
  }

  void begin() {
    try {
      dialog_ = dialogOf(check_);
    } catch (const std::runtime_error& error) {
      return cannotSetUp(error);
    }
    if (dialog_) return lookUp(dialog_->peer());
    const auto server = parseAddress(check_.target);
    server ? lookUp({*server, check_.tls, check_.serverName})
           : fail("'" + check_.target + "' is not an address");
  }

  void lookUp(CheckPeer peer) {
    close();
    peer_ = std::move(peer);
    looksUp_ = true;
    const auto found = [this](const HostLookup::Found& host) {
      looksUp_ = false;
      if (!done_) return;
      if (host.shortage) return end(missedRun(host.problem));
      const auto turns = net::byTurns(host.addresses);
      addresses_.assign(turns.begin(), turns.end());
      const net::SocketAddress loopback = loopbackAt(peer_.server.port);
      triesLoopback_ = tools_.isOwnHost && tools_.targets->allow(loopback.host(), loopback) &&
                       std::ranges::count(addresses_, loopback) == 0;
      if (triesLoopback_) {
        published_ = host.addresses;
        addresses_.push_back(loopback);
      }
      const auto isAllowed = [this](const net::SocketAddress& to) { return mayConnect(to); };
      forbidden_ = !triesLoopback_ && !addresses_.empty() && std::ranges::none_of(addresses_, isAllowed);
      connectNext(host.problem);
    };
    tools_.names.find({peer_.server, tools_.pace, lifetime_.watch(), found});
  }

  bool mayConnect(const net::SocketAddress& to) const {
    return isRemote(check_) ? tools_.targets->allowRemote(peer_.server.host, to.host())
                            : tools_.targets->allow(peer_.server.host, to);
  }

  // Tries the next address. If none is left, the check fails with `problem`.
  void connectNext(const std::string& problem) {
    close();
    if (addresses_.empty()) return fail(triesLoopback_ ? earlierProblem_ : problem);
    earlierProblem_ = problem;
    const net::SocketAddress to = addresses_.front();
    addresses_.pop_front();
    where_ = "connect to " + toString(to) + ": ";
    if (!triesLoopback_ && !mayConnect(to))
      return connectNext(where_ + (isRemote(check_) && reachesLoopback(to.host())
                                       ? kLoopbackRefusal
                                       : "the node's configuration does not allow it ([checks] targets)"));
    try {
      socket_ = std::make_unique<net::Socket>(to.family());
    } catch (const std::system_error& error) {
      return notConnected(error.code().value());
    }
    if (::connect(socket_->descriptor(), to.data(), to.size()) != 0 && errno != EINPROGRESS)
      return notConnected(errno);
    if (!await(For::Writing, [this] { connected(); }) || addresses_.empty()) return;
    const Duration share = (deadline_ - tools_.loop.now()) / static_cast<int>(addresses_.size() + 1);
    addressTimer_.startAfter(share);
  }

  void notConnected(int error) {
    isShortage(error) ? end(missedRun(where_ + textOf(error))) : connectNext(where_ + textOf(error));
  }

  void connected() {
    addressTimer_.cancel();
    int refusal = 0;
    socklen_t size = sizeof refusal;
    if (::getsockopt(socket_->descriptor(), SOL_SOCKET, SO_ERROR, &refusal, &size) != 0) refusal = errno;
    if (refusal != 0) return notConnected(refusal);
    try {
      if (triesLoopback_ && addresses_.empty() && std::ranges::any_of(published_, net::isOwnAddress))
        return fail(earlierProblem_ + "; only loopback responds: let the service listen on " +
                    toString(peer_.server) + ", or write address = " +
                    toString(loopbackAt(peer_.server.port)) + " if all its clients are on this machine");
      if (peer_.tls) beginTls();
    } catch (const std::runtime_error& error) {
      return cannotSetUp(error);
    }
    exchange();
  }

  void beginTls() {
    tls_ = std::make_unique<tls::Stream>(
        tls::clientContext({.authorities = tools_.authorities, .anyServer = check_.anyCertificate}),
        socket_->descriptor(),
        tls::Stream::Host{peer_.certificateName.empty() ? peer_.server.host : peer_.certificateName});
    tls::offerProtocol(*tls_, peer_.protocol);
  }

  bool inHandshake() const { return tls_ && !tls_->established(); }

  // Sends and receives as much as is possible without blocking.
  void exchange() {
    if (inHandshake() && !shakeHands()) return;
    if (!inHandshake()) {
      if (!dialog_)
        return end({CheckStatus::Passing, checkOutput(where_ + (tls_ ? "success, with TLS" : "success"))});
      unsent_ += dialog_->takeBytesToSend();
      if (!unsent_.empty()) send();
      if (!receive()) return;
      unsent_ += dialog_->takeBytesToSend();
    }
    const bool writes = (tls_ && tls_->unsent()) || !unsent_.empty();
    await(writes ? For::Writing : For::Reading, [this] { exchange(); });
  }

  // Replaces the previous wait. This function and the next ones return false if the connection has ended.
  bool await(For what, Task ready) {
    tools_.descriptors.unwatch(socket_->descriptor());
    if (tools_.descriptors.watchFor(what, socket_->descriptor(), std::move(ready))) return true;
    return end(missedRun("epoll_ctl: " + textOf(errno))), false;
  }

  bool shakeHands() {
    const State state = tls_->shakeHands();
    if (state == State::Ready || state == State::Blocked) return true;
    fail("TLS: " + (state == State::Ended ? "the service closed the connection" : tls_->failure().text));
    return false;
  }

  // A server may respond and close before it has read everything (RFC 9112, section 9.5). So a failed send is
  // ignored, and receive() decides.
  void send() {
    if (tls_) {
      const iovec rest{unsent_.data(), unsent_.size()};
      const tls::Stream::Moved moved = tls_->write({&rest, 1});
      unsent_.erase(0, moved.state == State::Failed ? unsent_.size() : moved.bytes);
      return;
    }
    const ssize_t sent = ::send(socket_->descriptor(), unsent_.data(), unsent_.size(), MSG_NOSIGNAL);
    if (sent < 0 && (errno == EAGAIN || errno == EINTR)) return;
    unsent_.erase(0, sent < 0 ? unsent_.size() : static_cast<std::size_t>(sent));
  }

  bool receive() {
    char bytes[tls::Stream::kRoom];
    if (tls_) {
      const tls::Stream::Moved moved = tls_->read(bytes, sizeof bytes);
      if (moved.state == State::Blocked) return true;
      if (moved.state == State::Failed) return fail("TLS: " + tls_->failure().text), false;
      // TLS can end together with the last bytes, while the socket stays open.
      return follow(dialog_->take({bytes, moved.bytes}, moved.bytes == 0 || tls_->goodbye()));
    }
    const ssize_t size = ::recv(socket_->descriptor(), bytes, sizeof bytes, 0);
    if (size < 0 && (errno == EAGAIN || errno == EINTR)) return true;
    if (size < 0) return fail("receive: " + textOf(errno)), false;
    return follow(dialog_->take({bytes, static_cast<std::size_t>(size)}, size == 0));
  }

  bool follow(CheckDialog::Step step) {
    if (auto* result = std::get_if<CheckResult>(&step)) return end(std::move(*result)), false;
    if (std::holds_alternative<CheckDialog::Reconnect>(step)) return lookUp(dialog_->peer()), false;
    if (!outputTimer_.pending() && dialog_->resultSoFar()) outputTimer_.startAfter(kWaitForOutput);
    return true;
  }

  void close() {
    addressTimer_.cancel();
    outputTimer_.cancel();
    tls_.reset();
    if (socket_) tools_.descriptors.unwatch(socket_->descriptor());
    socket_.reset();
    unsent_.clear();
  }

  void cannotSetUp(const std::exception& error) {
    end(lacksDescriptors() ? missedRun(error.what()) : failedRun(error.what()));
  }

  // A status that is already certain takes precedence over the problem.
  void fail(const std::string& problem) {
    CheckResult failure = failedRun(problem);
    failure.forbidden = forbidden_;
    end((dialog_ ? dialog_->resultSoFar() : std::nullopt).value_or(std::move(failure)));
  }

  void end(CheckResult result) {
    close();
    timer_.cancel();
    std::exchange(done_, nullptr)(std::move(result));
  }

  const ProbeTools tools_;
  const CheckSpec check_;
  Done done_;  // This is empty once the probe has ended.
  const MonotonicTime deadline_;
  LoopTimer timer_;         // It limits the whole probe.
  LoopTimer addressTimer_;  // It limits the connect to one address, if another address is left.
  LoopTimer outputTimer_;   // It limits the wait for the rest of the output, once the status is known.
  bool extended_ = false;   // The deadline has been extended.
  std::unique_ptr<CheckDialog> dialog_;
  CheckPeer peer_;
  bool looksUp_ = false;
  bool forbidden_ = false;  // The node's configuration allows none of the peer's addresses.
  // The target is the node's own host, which is allowed wherever loopback is. Loopback is then the last
  // address. It only explains a failure, unless no published address belongs to this machine, as behind NAT.
  bool triesLoopback_ = false;
  std::vector<net::SocketAddress> published_;
  std::string earlierProblem_;                // The previous address has failed for this reason.
  std::deque<net::SocketAddress> addresses_;  // still to be tried
  std::string where_;                         // the beginning of a message about the present address
  std::unique_ptr<net::Socket> socket_;
  std::unique_ptr<tls::Stream> tls_;  // The stream runs over socket_.
  std::string unsent_;
  Lifetime lifetime_;
};

}  // namespace

std::unique_ptr<CheckProbe> startSocketProbe(const ProbeTools& tools, const CheckSpec& check,
                                             CheckProbe::Done done) {
  return std::make_unique<SocketProbe>(tools, check, std::move(done));
}

}  // namespace clusterkit
