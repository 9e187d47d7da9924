#include "dns/server.hpp"

#include <netinet/in.h>

#include <array>
#include <cerrno>
#include <system_error>

#include "dns/answers.hpp"
#include "dns/tcp_clients.hpp"

namespace clusterkit::dns {
namespace {

constexpr int kBacklog = 64;
constexpr int kQuestionsPerTurn = 64;  // After this many, other sockets get their turn.
constexpr std::size_t kMaxDatagramBytes = 4096;

// Opens a UDP socket with the address and port of the TCP socket.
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
  // On a host with several addresses, the response must come from the address that the query was sent to.
  const int yes = 1;
  if (bound.ss_family == AF_INET6)
    ::setsockopt(socket.descriptor(), IPPROTO_IPV6, IPV6_RECVPKTINFO, &yes, sizeof yes);
  else
    ::setsockopt(socket.descriptor(), IPPROTO_IP, IP_PKTINFO, &yes, sizeof yes);
  if (::bind(socket.descriptor(), reinterpret_cast<const sockaddr*>(&bound), size) != 0)
    throw std::system_error(errno, std::generic_category());
  return socket;
}

// UdpClient sends a response to the sender of a packet.
struct UdpClient {
  int descriptor = -1;
  sockaddr_storage address{};
  // This holds the query's destination address, which becomes the source address of the response.
  alignas(cmsghdr) std::array<char, 128> control{};
  socklen_t addressBytes = sizeof address;
  std::size_t controlBytes = sizeof control;

  msghdr messageOf(iovec& bytes) {
    return {&address, addressBytes, &bytes, 1, control.data(), controlBytes, 0};
  }

  // A packet that the kernel does not accept is lost like any other, and the client retries.
  void operator()(std::string_view packet) {
    iovec bytes{const_cast<char*>(packet.data()), packet.size()};
    const msghdr message = messageOf(bytes);
    ::sendmsg(descriptor, &message, MSG_NOSIGNAL);
  }
};

}  // namespace

Server::Server(ServerOptions options, Ask ask, ChangedAt changedAt)
    : options_(std::move(options)),
      ask_(std::move(ask)),
      changedAt_(std::move(changedAt)),
      tcp_(net::listenOn(options_.listen, kBacklog)),
      buffer_(kMaxDatagramBytes, '\0') {
  for (const Address& address : options_.alsoListen)
    for (net::Socket& socket : net::listenOn(address, kBacklog).sockets)
      tcp_.sockets.push_back(std::move(socket));
  for (const net::Socket& socket : tcp_.sockets) udp_.push_back(udpBeside(socket));
}

Server::~Server() {
  if (!thread_) return;
  thread_->call([this] {
    DescriptorWatch& descriptors = *thread_->loop().descriptors();
    for (const net::Socket& socket : udp_) descriptors.unwatch(socket.descriptor());
    for (const net::Socket& socket : tcp_.sockets) descriptors.unwatch(socket.descriptor());
    answers_.reset();
    clients_.reset();
  });
  thread_.reset();
}

void Server::start() {
  thread_ = std::make_unique<RunningLoop>(ThreadLoopOptions{.name = "ck-dns"});
  thread_->call([this] {
    ThreadLoop& loop = thread_->loop();
    answers_ = std::make_unique<Answers>(loop, options_, ask_, changedAt_);
    clients_ = std::make_unique<TcpClients>(loop, [this](std::string_view packet, const Send& send) {
      return answers_->answer(packet, false, send);
    });
    for (const net::Socket& socket : udp_)
      loop.descriptors()->watch(socket.descriptor(), [this, &socket] { readFrom(socket); });
    for (const net::Socket& socket : tcp_.sockets)
      loop.descriptors()->watch(socket.descriptor(), [this, &socket] { clients_->accept(socket); });
  });
}

void Server::readFrom(const net::Socket& socket) {
  for (int i = 0; i < kQuestionsPerTurn; ++i) {
    UdpClient client{socket.descriptor()};
    iovec bytes{buffer_.data(), buffer_.size()};
    msghdr message = client.messageOf(bytes);
    const ssize_t got = ::recvmsg(socket.descriptor(), &message, 0);
    if (got < 0) return;
    client.addressBytes = message.msg_namelen;
    client.controlBytes = message.msg_controllen;
    answers_->answer({buffer_.data(), static_cast<std::size_t>(got)}, true, client);
  }
}

}  // namespace clusterkit::dns
