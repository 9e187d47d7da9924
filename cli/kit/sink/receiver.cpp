#include "cli/kit/sink/receiver.hpp"

#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <fstream>
#include <list>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.hpp"

namespace clusterkit::kit {
namespace {

constexpr std::size_t kLargestRequest = 16 << 20;

bool isWholeRequest(const std::string& request) {
  const std::size_t end = request.find("\r\n\r\n");
  if (end == std::string::npos) return false;
  const std::string head = lowered(request.substr(0, end));
  if (head.find("\ntransfer-encoding:") != std::string::npos) return request.ends_with("\r\n0\r\n\r\n");
  constexpr std::string_view name = "\ncontent-length:";
  const std::size_t length = head.find(name);
  return length == std::string::npos ||
         request.size() - end - 4 >= std::strtoull(head.c_str() + length + name.size(), nullptr, 10);
}

}  // namespace

Receiver::Receiver(Trial& trial) : file_(trial.newDirectory() / "events"), usesFile_(trial.mentions("file")) {
  trial.define("file", file_.string());
  if (!trial.mentions("url")) return;
  listening_ = net::listenOn({"127.0.0.1", 0}, 64);
  trial.define("url", "http://127.0.0.1:" + std::to_string(listening_.port) + "/events");
  server_ = std::thread([this] { serve(); });
}

Receiver::~Receiver() {
  ending_ = true;
  wake_.raise();
  if (server_.joinable()) server_.join();
}

void Receiver::set(Behavior behavior) {
  behavior_ = behavior;
  wake_.raise();
}

std::string Receiver::taken() const {
  std::ostringstream text;
  if (usesFile_) text << std::ifstream(file_, std::ios::binary).rdbuf();
  const std::lock_guard lock(mutex_);
  return text.str() + taken_;
}

bool Receiver::serveClient(Client& client) {
  std::array<char, 16 << 10> bytes;
  ssize_t count = 0;
  while (client.request.size() < kLargestRequest &&
         (count = ::recv(client.socket.descriptor(), bytes.data(), bytes.size(), 0)) > 0)
    client.request.append(bytes.data(), static_cast<std::size_t>(count));
  const bool gone = count >= 0 || errno != EAGAIN;
  // The mood is read first, because a rule changes it once it sees the request.
  const Behavior behavior = behavior_;
  if (!client.whole && isWholeRequest(client.request)) {
    client.whole = true;
    ++requests_;
  }
  if (!client.whole || behavior == Behavior::Stalls) return !gone;
  if (behavior == Behavior::Accepts) {
    const std::lock_guard lock(mutex_);
    taken_ += client.request;
  }
  const std::string response = std::string("HTTP/1.1 ") +
                               (behavior == Behavior::Accepts ? "200 OK" : "503 Service Unavailable") +
                               "\r\nContent-Length: 0\r\n\r\n";
  client.request.clear();
  client.whole = false;
  return ::send(client.socket.descriptor(), response.data(), response.size(), MSG_NOSIGNAL) > 0 && !gone;
}

void Receiver::serve() {
  std::list<Client> clients;
  const net::Socket& listener = listening_.sockets.front();
  while (!ending_) {
    std::vector<pollfd> waits{{wake_.descriptor(), POLLIN, 0}, {listener.descriptor(), POLLIN, 0}};
    for (const Client& client : clients) waits.push_back({client.socket.descriptor(), POLLIN, 0});
    ::poll(waits.data(), waits.size(), -1);
    wake_.lower();
    while (auto socket = net::acceptFrom(listener)) clients.push_back({std::move(*socket)});
    clients.remove_if([&](Client& client) { return !serveClient(client); });
  }
}

}  // namespace clusterkit::kit
