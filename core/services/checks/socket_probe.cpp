// Checks that connect to a service: a TCP check is content with that, an HTTP check asks something. Nothing here waits.
#include <sys/socket.h>

#include <cerrno>
#include <deque>
#include <optional>
#include <system_error>
#include <utility>

#include "base/lifetime.hpp"
#include "net/connecting.hpp"
#include "services/checks/http_probe.hpp"
#include "services/checks/probe.hpp"
#include "tls/client_contexts.hpp"
#include "tls/stream.hpp"

namespace clusterkit {
namespace {

constexpr int kMostRedirects = 5;

std::string textOf(int error) { return std::generic_category().message(error); }

class SocketProbe final : public CheckProbe {
 public:
  SocketProbe(const ProbeTools& tools, const CheckSpec& check, Done done)
      : tools_(tools), check_(check), done_(std::move(done)), deadline_(tools.loop.now() + check.timeout) {
    timer_ = tools_.loop.timerAt(deadline_, [this] {
      timer_ = {};
      fail("no answer within " +
           std::to_string(std::chrono::duration_cast<std::chrono::milliseconds>(check_.timeout).count()) +
           " ms");
    });
    // Whoever starts a probe has to know it before it ends.
    tools_.loop.post([this, alive = lifetime_.watch()] {
      if (!alive.expired()) begin();
    });
  }
  ~SocketProbe() override {
    close();
    if (timer_) tools_.loop.cancel(timer_);
  }

 private:
  using For = DescriptorWatch::For;
  using Progress = http::ResponseParser::Progress;

  void begin() {
    if (check_.kind == CheckKind::Tcp) {
      const auto server = parseAddress(check_.target);
      return server ? lookUp(*server) : fail("'" + check_.target + "' is no address");
    }
    const auto url = parseUrl(check_.target);
    if (!url) return fail("'" + check_.target + "' is no URL");
    ask(*url);
  }

  void ask(const Url& url) {
    url_ = url;
    answer_.emplace(http::ResponseParser::Options{.hasBody = check_.method != "HEAD"});
    unsent_ = checkRequest(check_, url);
    lookUp(url.server);
  }

  void lookUp(const Address& server) {
    server_ = server;
    tools_.names.find(server, deadline_, [this, alive = lifetime_.watch()](const HostLookup::Found& found) {
      if (alive.expired()) return;
      if (found.addresses.empty()) return fail(found.problem);
      const auto turns = net::byTurns(found.addresses);
      addresses_.assign(turns.begin(), turns.end());
      connectNext("");
    });
  }

  // The next address when the one before has refused.
  void connectNext(const std::string& problem) {
    close();
    if (addresses_.empty()) return fail(problem);
    const net::SocketAddress to = addresses_.front();
    addresses_.pop_front();
    const std::string where = "connect to " + toString(to) + ": ";
    if (!tools_.targets->allow(server_.host, to))
      return connectNext(where + "the node's configuration does not allow it ([checks] targets)");
    try {
      socket_.emplace(to.family());
      if (::connect(socket_->descriptor(), to.data(), to.size()) != 0 && errno != EINPROGRESS)
        return connectNext(where + textOf(errno));
      if (!await(For::Writing, [this, where] { connected(where); }))
        return connectNext(where + textOf(errno));
      if (addresses_.empty()) return;
      const Duration share = (deadline_ - tools_.loop.now()) / static_cast<int>(addresses_.size() + 1);
      attempt_ = tools_.loop.timerAfter(share, [this, where] {
        attempt_ = {};
        connectNext(where + "no answer");
      });
    } catch (const std::system_error& error) {
      connectNext(where + textOf(error.code().value()));
    }
  }

  void connected(const std::string& where) {
    endAttempt();
    int refusal = 0;
    socklen_t size = sizeof refusal;
    if (::getsockopt(socket_->descriptor(), SOL_SOCKET, SO_ERROR, &refusal, &size) != 0) refusal = errno;
    if (refusal != 0) return connectNext(where + textOf(refusal));
    if (check_.kind == CheckKind::Tcp) return end({CheckStatus::Passing, checkOutput(where + "success")});
    try {
      if (url_->secure)
        tls_ = std::make_unique<tls::Stream>(
            tls::clientContext({.authorities = tools_.authorities, .anyServer = check_.anyCertificate}),
            socket_->descriptor(),
            tls::Stream::Host{check_.serverName.empty() ? server_.host : check_.serverName});
    } catch (const std::runtime_error& error) {  // a file that cannot be used, or no OpenSSL
      return fail(error.what());
    }
    exchange();
  }

  // Sends and receives what the socket takes and has.
  void exchange() {
    if (inHandshake() && !shakeHands()) return;
    if (!inHandshake() && !unsent_.empty() && !send()) return;
    if (unsent_.empty() && !receive()) return;
    const bool writes = (tls_ && tls_->unsent()) || (!inHandshake() && !unsent_.empty());
    if (!await(writes ? For::Writing : For::Reading, [this] { exchange(); })) fail("wait: " + textOf(errno));
  }

  // In place of the wait before. False: errno says why not.
  bool await(For what, Task ready) {
    tools_.descriptors.unwatch(socket_->descriptor());
    return tools_.descriptors.watchFor(what, socket_->descriptor(), std::move(ready));
  }

  bool inHandshake() const { return tls_ && !tls_->established(); }

  // False, of these three: the probe has ended, and may be gone.
  bool shakeHands() {
    const tls::Stream::State state = tls_->shakeHands();
    if (state == tls::Stream::State::Ready || state == tls::Stream::State::Blocked) return true;
    fail("TLS: " +
         (state == tls::Stream::State::Ended ? "the service closed the connection" : tls_->failure().text));
    return false;
  }

  bool send() {
    if (tls_) {
      const iovec rest{unsent_.data(), unsent_.size()};
      const tls::Stream::Moved moved = tls_->write({&rest, 1});
      unsent_.erase(0, moved.bytes);
      const bool goesOn =
          moved.state == tls::Stream::State::Ready || moved.state == tls::Stream::State::Blocked;
      return goesOn || (fail("TLS: " + tls_->failure().text), false);
    }
    const ssize_t sent = ::send(socket_->descriptor(), unsent_.data(), unsent_.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno != EAGAIN && errno != EINTR) return fail("send: " + textOf(errno)), false;
    unsent_.erase(0, static_cast<std::size_t>(std::max<ssize_t>(sent, 0)));
    return true;
  }

  bool receive() {
    char bytes[tls::Stream::kRoom];
    std::size_t size = 0;
    if (tls_) {
      const tls::Stream::Moved moved = tls_->read(bytes, sizeof bytes);
      if (moved.state == tls::Stream::State::Blocked) return true;
      if (moved.state == tls::Stream::State::Failed) return fail("TLS: " + tls_->failure().text), false;
      size = moved.bytes;
    } else {
      const ssize_t received = ::recv(socket_->descriptor(), bytes, sizeof bytes, 0);
      if (received < 0 && (errno == EAGAIN || errno == EINTR)) return true;
      if (received < 0) return fail("receive: " + textOf(errno)), false;
      size = static_cast<std::size_t>(received);
    }
    answer_->take({bytes, size});
    // TLS can end together with the last bytes, while the socket stays open.
    if (size == 0 || (tls_ && tls_->goodbye())) answer_->end();
    if (canBeJudged(*answer_)) return answered(), false;
    if (answer_->progress() == Progress::Broken)
      return fail("no HTTP answer, or one that was cut short"), false;
    return true;
  }

  void answered() {
    const std::string* location = redirectIn(answer_->head());
    if (location == nullptr) return end(judgeAnswer(*answer_));
    const auto to = redirected(*url_, *location);
    if (!to || !to->sameServer(*url_))
      return fail("HTTP " + std::to_string(answer_->head().status) + " to " + *location +
                  ": a check follows no redirect to another server");
    if (++redirects_ > kMostRedirects) return fail("more than 5 redirects");
    close();
    ask(*to);
  }

  void endAttempt() {
    if (attempt_) tools_.loop.cancel(std::exchange(attempt_, {}));
  }

  void close() {
    endAttempt();
    tls_.reset();
    if (socket_) tools_.descriptors.unwatch(socket_->descriptor());
    socket_.reset();
  }

  void fail(const std::string& problem) { end({CheckStatus::Critical, checkOutput(problem)}); }

  void end(CheckResult result) {
    close();
    const Done done = std::exchange(done_, nullptr);
    if (done) done(std::move(result));  // this probe may be gone now
  }

  const ProbeTools tools_;
  const CheckSpec check_;
  Done done_;
  const MonotonicTime deadline_;
  TimerId timer_;    // for the whole probe
  TimerId attempt_;  // for an address, while there is another one
  Address server_;
  std::deque<net::SocketAddress> addresses_;  // still to be tried
  std::optional<net::Socket> socket_;
  std::unique_ptr<tls::Stream> tls_;  // over it
  std::optional<Url> url_;
  std::optional<http::ResponseParser> answer_;
  std::string unsent_;
  int redirects_ = 0;
  Lifetime lifetime_;
};

}  // namespace

std::unique_ptr<CheckProbe> startSocketProbe(const ProbeTools& tools, const CheckSpec& check,
                                             CheckProbe::Done done) {
  return std::make_unique<SocketProbe>(tools, check, std::move(done));
}

}  // namespace clusterkit
