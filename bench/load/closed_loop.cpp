#include "load/closed_loop.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <system_error>

#include "support/loopback.hpp"
#include "tls/stream.hpp"

namespace clusterkit::bench {
namespace {

int check(int result, const char* what) {
  if (result < 0) throw std::system_error(errno, std::generic_category(), what);
  return result;
}

class Descriptor {
 public:
  explicit Descriptor(int number) : number_(number) {}
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;
  ~Descriptor() { ::close(number_); }
  int number() const { return number_; }

 private:
  int number_;
};

class Client {
 public:
  Client(std::uint16_t port, MakeWire makeWire, const Load& load)
      : socket_(check(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), "socket")),
        wire_(makeWire("127.0.0.1:" + std::to_string(port), load.valueBytes)) {
    sockaddr_in to = test::loopback(port);
    check(::connect(socket_.number(), reinterpret_cast<sockaddr*>(&to), sizeof to), "connect");
    const int on = 1;
    check(::setsockopt(socket_.number(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on), "TCP_NODELAY");
    if (load.tls) shakeHands(load.tls);
  }

  int socket() const { return socket_.number(); }
  Round::Clock::time_point asked() const { return asked_; }

  void ask(const Request& request) {
    asked_ = Round::Clock::now();
    wire_->ask(request, out_);
    send();
  }

  // Reads what is there; true when the answer is complete.
  bool hear() {
    const std::string_view bytes = tls_ ? receiveSealed() : receive();
    if (bytes.empty()) return false;
    const bool done = wire_->hear(bytes, out_);
    send();
    return done;
  }

 private:
  using State = tls::Stream::State;

  void shakeHands(std::shared_ptr<const tls::Context> context) {
    tls_ = std::make_unique<tls::Stream>(std::move(context), socket(), tls::Stream::Host{"127.0.0.1"});
    State state;
    while ((state = tls_->shakeHands()) == State::Blocked) {
      pollfd answer{socket(), POLLIN, 0};
      check(::poll(&answer, 1, static_cast<int>(kStall.count())), "poll");
    }
    if (state != State::Ready) throw WireError("TLS: " + tls_->failure().text);
  }

  // What is there; the next call overwrites it.
  static std::array<char, tls::Stream::kRoom>& buffer() {
    static std::array<char, tls::Stream::kRoom> bytes;
    return bytes;
  }
  std::string_view receive() {
    const auto length =
        check(static_cast<int>(::recv(socket(), buffer().data(), buffer().size(), 0)), "recv");
    if (length == 0) throw WireError("the connection was closed");
    return {buffer().data(), static_cast<std::size_t>(length)};
  }
  std::string_view receiveSealed() {
    const tls::Stream::Moved moved = tls_->read(buffer().data(), buffer().size());
    if (moved.state == State::Ended || moved.state == State::Failed)
      throw WireError("the connection was closed");
    return {buffer().data(), moved.bytes};
  }

  // One request fits the socket's buffer many times over, so this does not block.
  void send() {
    if (tls_ && !out_.empty()) {
      const iovec piece{out_.data(), out_.size()};
      if (tls_->write({&piece, 1}).bytes != out_.size()) throw WireError("a request was not taken whole");
      out_.clear();
    }
    for (std::string_view left = out_; !left.empty();)
      left.remove_prefix(static_cast<std::size_t>(
          check(static_cast<int>(::send(socket(), left.data(), left.size(), MSG_NOSIGNAL)), "send")));
    out_.clear();
  }

  Descriptor socket_;
  std::unique_ptr<tls::Stream> tls_;
  std::unique_ptr<Wire> wire_;
  std::string out_;
  Round::Clock::time_point asked_;
};

class ClosedLoop {
 public:
  ClosedLoop(const std::vector<std::uint16_t>& ports, MakeWire makeWire, const Load& load)
      : poll_(check(::epoll_create1(EPOLL_CLOEXEC), "epoll")) {
    for (std::size_t i = 0; i < load.clients; ++i)
      clients_.push_back(std::make_unique<Client>(ports[i % ports.size()], makeWire, load));
    for (const auto& client : clients_) {
      epoll_event event{.events = EPOLLIN, .data = {.ptr = client.get()}};
      check(::epoll_ctl(poll_.number(), EPOLL_CTL_ADD, client->socket(), &event), "epoll_ctl");
    }
  }

  void run(Round& round) {
    for (const auto& client : clients_) client->ask(round.draw());
    while (!round.over())
      hear(kStall, [&round](Client& client) {
        round.answered(client.asked());
        client.ask(round.draw());
      });
  }

  void runOnce(const Request& request, const std::function<void()>& whenAsked) {
    for (const auto& client : clients_) client->ask(request);
    whenAsked();
    for (std::size_t left = clients_.size(); left > 0;) hear(kMaxWatch, [&left](Client&) { --left; });
  }

 private:
  // Reads once from each client that has bytes; `answered` gets those whose answer is complete.
  template <class Answered>
  void hear(std::chrono::milliseconds patience, Answered answered) {
    std::array<epoll_event, 256> events;
    const int ready = ::epoll_wait(poll_.number(), events.data(), static_cast<int>(events.size()),
                                   static_cast<int>(patience.count()));
    if (ready == 0) throw WireError("no answer for " + std::to_string(patience.count()) + " ms");
    if (ready < 0 && errno != EINTR) check(ready, "epoll_wait");
    for (int i = 0; i < ready; ++i) {
      Client& client = *static_cast<Client*>(events[static_cast<std::size_t>(i)].data.ptr);
      if (client.hear()) answered(client);
    }
  }

  Descriptor poll_;
  std::vector<std::unique_ptr<Client>> clients_;
};

}  // namespace

Measured drive(const std::vector<std::uint16_t>& ports, MakeWire makeWire, const Load& load) {
  ClosedLoop clients(ports, makeWire, load);
  Round round(load);
  clients.run(round);
  return round.measured();
}

Round::Clock::time_point askOnce(std::uint16_t port, MakeWire makeWire, const Load& load,
                                 const Request& request, const std::function<void()>& whenAsked) {
  ClosedLoop clients({port}, makeWire, load);
  clients.runOnce(request, whenAsked);
  return Round::Clock::now();
}

}  // namespace clusterkit::bench
