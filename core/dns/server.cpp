#include "dns/server.hpp"

#include <netinet/in.h>

#include <array>
#include <cerrno>
#include <system_error>

#include "dns/ldns.hpp"

namespace clusterkit::dns {
namespace {

constexpr int kBacklog = 64;
constexpr int kQuestionsPerTurn = 64;  // of one socket, then others have their turn
constexpr std::size_t kLongestQuestion = 4096;

// The same address and port as that of TCP.
net::Socket udpBeside(const net::Socket& tcp) {
  sockaddr_storage bound{};
  socklen_t size = sizeof bound;
  if (::getsockname(tcp.descriptor(), reinterpret_cast<sockaddr*>(&bound), &size) != 0)
    throw std::system_error(errno, std::generic_category());
  net::Socket socket =
      net::Socket::owning(::socket(bound.ss_family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  const bool wildcard6 = bound.ss_family == AF_INET6 &&
                         IN6_IS_ADDR_UNSPECIFIED(&reinterpret_cast<sockaddr_in6&>(bound).sin6_addr);
  const int only = wildcard6 ? 0 : 1;
  if (bound.ss_family == AF_INET6)
    ::setsockopt(socket.descriptor(), IPPROTO_IPV6, IPV6_V6ONLY, &only, sizeof only);
  // An answer is to come from the address that was asked, of several.
  const int yes = 1;
  if (bound.ss_family == AF_INET6)
    ::setsockopt(socket.descriptor(), IPPROTO_IPV6, IPV6_RECVPKTINFO, &yes, sizeof yes);
  else
    ::setsockopt(socket.descriptor(), IPPROTO_IP, IP_PKTINFO, &yes, sizeof yes);
  if (::bind(socket.descriptor(), reinterpret_cast<const sockaddr*>(&bound), size) != 0)
    throw std::system_error(errno, std::generic_category());
  return socket;
}

}  // namespace

Server::Server(ServerOptions options, Ask ask, ChangedAt changedAt)
    : options_(std::move(options)),
      ask_(std::move(ask)),
      changedAt_(std::move(changedAt)),
      zone_(options_.zone),
      tcp_((ldns(), net::listenOn(options_.listen, kBacklog))),
      buffer_(kLongestQuestion, '\0') {
  for (const net::Socket& socket : tcp_.sockets) udp_.push_back(udpBeside(socket));
}

Server::~Server() {
  if (!thread_) return;
  thread_->call([this] {
    DescriptorWatch& descriptors = *thread_->loop().descriptors();
    for (const net::Socket& socket : udp_) descriptors.unwatch(socket.descriptor());
    for (const net::Socket& socket : tcp_.sockets) descriptors.unwatch(socket.descriptor());
    clients_.reset();
  });
  thread_.reset();
}

void Server::start() {
  thread_ = std::make_unique<RunningLoop>(ThreadLoopOptions{.name = "ck-dns"});
  thread_->call([this] {
    ThreadLoop& loop = thread_->loop();
    clients_ =
        std::make_unique<TcpClients>(loop, [this](std::string_view packet) { return answer(packet, false); });
    for (const net::Socket& socket : udp_)
      loop.descriptors()->watch(socket.descriptor(), [this, &socket] { readFrom(socket); });
    for (const net::Socket& socket : tcp_.sockets)
      loop.descriptors()->watch(socket.descriptor(), [this, &socket] { clients_->accept(socket); });
  });
}

std::optional<std::string> Server::answer(std::string_view packet, bool udp) {
  return cache_.answer(packet, udp, changedAt_(), [&] {
    return answerPacket(packet, {options_.ttl, kMostBytes, udp},
                        [this](const Question& question) { return ask_(zone_, question); });
  });
}

void Server::readFrom(const net::Socket& socket) {
  for (int i = 0; i < kQuestionsPerTurn; ++i) {
    sockaddr_storage client{};
    alignas(cmsghdr) std::array<char, 128>
        control{};  // the address that was asked; sent back, it is that of the sender
    iovec bytes{buffer_.data(), buffer_.size()};
    msghdr message{&client, sizeof client, &bytes, 1, control.data(), control.size(), 0};
    const ssize_t got = ::recvmsg(socket.descriptor(), &message, 0);
    if (got < 0) return;
    const auto reply = answer({buffer_.data(), static_cast<std::size_t>(got)}, true);
    if (!reply) continue;
    bytes = {const_cast<char*>(reply->data()), reply->size()};
    message.msg_flags = 0;
    // Lost like any packet when the kernel does not take it: the client asks again.
    if (::sendmsg(socket.descriptor(), &message, MSG_NOSIGNAL) < 0 && errno == EAGAIN) return;
  }
}

}  // namespace clusterkit::dns
