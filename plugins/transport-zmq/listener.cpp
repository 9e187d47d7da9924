#include "listener.hpp"

#include <unistd.h>

#include <cerrno>

#include "dealer.hpp"
#include "net/keepalive.hpp"
#include "security/zap.hpp"

namespace clusterkit::zmq {
namespace {

constexpr int kBacklog = 128;

// A message travels as a command of CURVE (RFC 26), and libzmq measures the command: its name, a nonce, the
// authentication of the box, and flags.
constexpr std::uint64_t curveOverhead = 8 + 8 + 16 + 1;

std::int64_t largestMessage(const Settings& settings, Mechanism mechanism) {
  const std::uint64_t overhead = mechanism == Mechanism::curve ? curveOverhead : 0;
  return static_cast<std::int64_t>(settings.maxMessage + frameHeaderSize + overhead);
}

}  // namespace

Listener::Listener(Wiring& wiring, Mechanism mechanism)
    : wiring_(wiring), mechanism_(mechanism), router_(wiring.context, ZMQ_ROUTER) {
  ++wiring.routers;
  router_.set(::zmq::sockopt::linger, 0);
  router_.set(::zmq::sockopt::router_mandatory, true);
  router_.set(::zmq::sockopt::maxmsgsize, largestMessage(wiring.settings, mechanism));
  router_.set(::zmq::sockopt::handshake_ivl, 2000);
  router_.set(::zmq::sockopt::rcvhwm, 1000);
  router_.set(::zmq::sockopt::sndhwm, 16);  // acknowledgements only: who does not read them gets no more
  router_.set(::zmq::sockopt::tcp_keepalive, 1);
  router_.set(::zmq::sockopt::tcp_keepalive_idle, net::keepalive::idleSeconds);
  router_.set(::zmq::sockopt::tcp_keepalive_intvl, net::keepalive::intervalSeconds);
  router_.set(::zmq::sockopt::tcp_keepalive_cnt, net::keepalive::probes);
  // libzmq takes stray bytes for ZMTP 1.0, and from 4.3.5 on never times such a connection out. A domain makes
  // it refuse that protocol. Without keys, no handler exists that would be asked about the others.
  if (!wiring.settings.keys.present()) router_.set(::zmq::sockopt::zap_domain, "plain");
  if (mechanism == Mechanism::plain) return;
  requireZap(router_);
  router_.set(::zmq::sockopt::curve_server, true);
  router_.set(::zmq::sockopt::curve_secretkey, wiring.settings.keys.secretKey);
}

void Listener::accept(net::Socket listening) {
  router_.set(::zmq::sockopt::use_fd, listening.descriptor());
  router_.bind("tcp://127.0.0.1:0");  // with use_fd no address is used, but one must be there
  listening.release();
}

LocalAddress Listener::acceptLocally() {
  LocalListening listening = listenLocally(kBacklog);
  const pid_t self = ::getpid();
  if (zmq_setsockopt(router_.handle(), ZMQ_IPC_FILTER_PID, &self, sizeof self) != 0)
    throw Error(CK_UNSUPPORTED, "this libzmq cannot tell which process connects", zmq_errno());
  router_.set(::zmq::sockopt::use_fd, listening.socket.descriptor());
  router_.bind("ipc://@clusterkit");  // as above
  listening.socket.release();
  local_ = router_.get(::zmq::sockopt::last_endpoint);
  return listening.address;
}

void Listener::leaveLocal() { router_.unbind(local_); }

std::optional<Listener::Frame> Listener::next() {
  Frame frame;
  if (!router_.recv(frame.route, ::zmq::recv_flags::dontwait)) return std::nullopt;
  bool whole = frame.route.more() && router_.recv(frame.bytes, ::zmq::recv_flags::dontwait);
  if (whole && frame.bytes.more()) {
    // Ours have one part. A message becomes readable only when all of it is here, so this ends.
    whole = false;
    ::zmq::message_t rest;
    while (router_.recv(rest, ::zmq::recv_flags::dontwait) && rest.more()) continue;
  }
  if (!whole) return frame;
  frame.header = decode(static_cast<const std::uint8_t*>(frame.bytes.data()), frame.bytes.size());
  if (mechanism_ == Mechanism::curve) {
    const char* proved = zmq_msg_gets(frame.bytes.handle(), "User-Id");
    if (proved != nullptr) frame.key = proved;
  }
  return frame;
}

void Listener::acknowledge(Frame& hello) {
  const FrameHeader& asked = *hello.header;
  ::zmq::message_t answer(frameHeaderSize);
  encode({FrameKind::helloAck, asked.lane, wiring_.localMember, asked.from, 0, asked.sequence},
         static_cast<std::uint8_t*>(answer.data()));
  try {
    if (router_.send(hello.route, ::zmq::send_flags::sndmore | ::zmq::send_flags::dontwait))
      (void)router_.send(answer, ::zmq::send_flags::dontwait);
  } catch (const ::zmq::error_t& gone) {
    // EHOSTUNREACH: the connection ended meanwhile; whoever asked will ask again.
    if (gone.num() != EHOSTUNREACH) throw;
  }
}

int Listener::descriptor() const { return descriptorOf(router_); }

}  // namespace clusterkit::zmq
