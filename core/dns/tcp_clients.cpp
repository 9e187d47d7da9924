#include "dns/tcp_clients.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <vector>

#include "os/open_files.hpp"

namespace clusterkit::dns {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kMaxClients = 256, kLengthBytes = 2, kMaxInput = 16 * 1024;
constexpr Duration kIdle = 10s, kIdleCheckInterval = 2s;
constexpr int kSendBuffer = 256 * 1024;  // A whole response fits into the buffer.

}  // namespace

TcpClients::TcpClients(EventLoop& loop, Answer answer)
    : loop_(loop), answer_(std::move(answer)), idleTimer_(loop, [this] { closeIdle(); }) {
  closeIdle();
}

TcpClients::~TcpClients() {
  for (const auto& [descriptor, client] : clients_) loop_.descriptors()->unwatch(descriptor);
}

void TcpClients::accept(const net::Socket& listening) {
  auto socket = net::acceptFrom(listening);
  if (!socket) return;
  const std::size_t limit =
      mayKeepDescriptor(socket->descriptor(), DescriptorUse::Client) ? kMaxClients : kMinClientsPerListener;
  // Replacing a client here would use one more of the node's reserved descriptors.
  if (clients_.size() > limit) return;
  if (clients_.size() == limit)
    close(std::min_element(clients_.begin(), clients_.end(), [](const auto& a, const auto& b) {
            return a.second.lastAnswer < b.second.lastAnswer;
          })->first);
  const int descriptor = socket->descriptor();
  ::setsockopt(descriptor, SOL_SOCKET, SO_SNDBUF, &kSendBuffer, sizeof kSendBuffer);
  clients_.emplace(descriptor, Client{std::move(*socket), {}, loop_.now(), ++accepted_});
  if (!loop_.descriptors()->watch(descriptor, [this, descriptor] { read(descriptor); }))
    clients_.erase(descriptor);
}

void TcpClients::read(int descriptor) {
  Client& client = clients_.at(descriptor);
  std::array<char, 4096> bytes{};
  const ssize_t got = ::recv(descriptor, bytes.data(), bytes.size(), 0);
  if (got < 0 && errno == EAGAIN) return;
  if (got > 0) client.input.append(bytes.data(), static_cast<std::size_t>(got));
  if (got <= 0 || !serve(client)) close(descriptor);
}

bool TcpClients::serve(Client& client) {
  const Send reply = [this, descriptor = client.socket.descriptor(),
                      serial = client.serial](std::string_view packet) { send(descriptor, serial, packet); };
  std::string_view rest = client.input;
  while (rest.size() >= kLengthBytes) {
    const std::size_t length = static_cast<std::size_t>(static_cast<unsigned char>(rest[0])) << 8 |
                               static_cast<unsigned char>(rest[1]);
    if (length > kMaxInput) return false;
    if (rest.size() < kLengthBytes + length) break;
    if (!answer_(rest.substr(kLengthBytes, length), reply) || client.tooSlow) return false;
    rest.remove_prefix(kLengthBytes + length);
  }
  client.input.erase(0, client.input.size() - rest.size());
  return true;
}

void TcpClients::send(int descriptor, std::uint64_t serial, std::string_view packet) {
  const auto found = clients_.find(descriptor);
  if (found == clients_.end() || found->second.serial != serial) return;
  std::string out{static_cast<char>(packet.size() >> 8), static_cast<char>(packet.size())};
  out += packet;
  found->second.lastAnswer = loop_.now();
  if (::send(descriptor, out.data(), out.size(), MSG_NOSIGNAL) == static_cast<ssize_t>(out.size())) return;
  found->second.tooSlow = true;
  ::shutdown(descriptor, SHUT_RDWR);  // the next read closes it
}

void TcpClients::close(int descriptor) {
  loop_.descriptors()->unwatch(descriptor);
  clients_.erase(descriptor);
}

void TcpClients::closeIdle() {
  std::vector<int> idle;
  for (const auto& [descriptor, client] : clients_)
    if (loop_.now() - client.lastAnswer > kIdle) idle.push_back(descriptor);
  for (const int descriptor : idle) close(descriptor);
  idleTimer_.startAfter(kIdleCheckInterval);
}

}  // namespace clusterkit::dns
