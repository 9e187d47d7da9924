#include "dns/server.hpp"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <vector>

#include "os/open_files.hpp"

namespace clusterkit::dns {
namespace {

class DnsServer : public testing::Test {
 protected:
  DnsServer() { server_.start(); }

  static Answer one(Zone&, const Question& asked) {
    return {Code::NoError, {{asked.name, Type::A, std::string{10, 0, 0, 7}}}};
  }
  net::Socket connect(int type) const {
    net::Socket socket = net::Socket::owning(::socket(AF_INET, type | SOCK_CLOEXEC, 0));
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(server_.port());
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    EXPECT_EQ(::connect(socket.descriptor(), reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
    const timeval timeout{10, 0};
    ::setsockopt(socket.descriptor(), SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
    return socket;
  }
  static std::string receive(const net::Socket& socket, std::size_t bytes) {
    std::string got;
    std::array<char, 4096> buffer{};
    while (got.size() < bytes) {
      const ssize_t more = ::recv(socket.descriptor(), buffer.data(), buffer.size(), 0);
      if (more <= 0) break;
      got.append(buffer.data(), static_cast<std::size_t>(more));
    }
    return got;
  }
  static void send(const net::Socket& socket, const std::string& bytes) {
    ASSERT_EQ(::send(socket.descriptor(), bytes.data(), bytes.size(), MSG_NOSIGNAL),
              static_cast<ssize_t>(bytes.size()));
  }

  const std::string question_ =
      std::string{0, 7, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0} + wireName({"a", "consul"}) + std::string{0, 1, 0, 1};
  const std::string framed_ = std::string{0, static_cast<char>(question_.size())} + question_;
  Server server_{{Address{"127.0.0.1", 0}}, one, [] { return LogIndex(1); }};
};

TEST_F(DnsServer, AnswersOverUdpAndTcp) {
  const net::Socket udp = connect(SOCK_DGRAM);
  send(udp, "x");
  send(udp, question_);
  const std::string answer = receive(udp, 1);
  EXPECT_EQ(answer.substr(0, 2), question_.substr(0, 2));
  const net::Socket tcp = connect(SOCK_STREAM);
  send(tcp, framed_ + framed_.substr(0, 5));
  EXPECT_EQ(receive(tcp, answer.size() + 2).substr(2), answer);
  send(tcp, framed_.substr(5));
  EXPECT_EQ(receive(tcp, answer.size() + 2).substr(2), answer);
}

TEST_F(DnsServer, ClosesAConnectionThatSendsNoQuestions) {
  const net::Socket tcp = connect(SOCK_STREAM);
  send(tcp, "GET / HTTP/1.1\r\n\r\n");
  EXPECT_EQ(receive(tcp, 1), "");
}

TEST_F(DnsServer, ManyConnectionsMakeRoomForNewOnes) {
  std::vector<net::Socket> silent;
  for (int i = 0; i < 300; ++i) silent.push_back(connect(SOCK_STREAM));
  const net::Socket tcp = connect(SOCK_STREAM);
  send(tcp, framed_);
  EXPECT_NE(receive(tcp, 3), "");
}

TEST_F(DnsServer, KeepsFewTcpClientsWhenOnlyReservedDescriptorsAreFree) {
  std::vector<net::Socket> others, clients;
  while (others.empty() || others.back().descriptor() < 200) others.push_back(connect(SOCK_DGRAM));
  rlimit usual{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &usual), 0);
  const rlimit low{256, usual.rlim_max};
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &low), 0);
  for (std::size_t i = 0; i <= kMinClientsPerListener; ++i) {
    clients.push_back(connect(SOCK_STREAM));
    send(clients.back(), framed_);
    EXPECT_NE(receive(clients.back(), 2), "");
  }
  EXPECT_EQ(::setrlimit(RLIMIT_NOFILE, &usual), 0);
  char byte = 0;
  EXPECT_EQ(::recv(clients.front().descriptor(), &byte, 1, MSG_DONTWAIT), 0) << "the oldest client is closed";
}

}  // namespace
}  // namespace clusterkit::dns
