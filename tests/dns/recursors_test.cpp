// A server whose answers wait for a recursor, which the test plays.
#include <gmock/gmock.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <atomic>
#include <set>

#include "dns/packet.hpp"
#include "dns/server.hpp"
#include "packets.hpp"
#include "support/eventually.hpp"

namespace clusterkit::dns {
namespace {

// On loopback.
class TestSocket {
 public:
  explicit TestSocket(int type = SOCK_DGRAM)
      : socket_(net::Socket::owning(::socket(AF_INET, type | SOCK_CLOEXEC, 0))) {
    peer_.sin_family = AF_INET;
    peer_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof peer_;
    EXPECT_EQ(::bind(socket_.descriptor(), peer(), size), 0);
    ::getsockname(socket_.descriptor(), peer(), &size);
    address = {"127.0.0.1", ntohs(peer_.sin_port)};
    const timeval timeout{30, 0};
    ::setsockopt(socket_.descriptor(), SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  }
  void connect(std::uint16_t port) {
    peer_.sin_port = htons(port);
    EXPECT_EQ(::connect(socket_.descriptor(), peer(), sizeof peer_), 0);
  }
  // Empty: nothing has come.
  std::string receive(int flags = 0) {
    std::array<char, 4096> bytes{};
    socklen_t size = sizeof peer_;
    const ssize_t got = ::recvfrom(socket_.descriptor(), bytes.data(), bytes.size(), flags, peer(), &size);
    return {bytes.data(), static_cast<std::size_t>(std::max<ssize_t>(got, 0))};
  }
  // To the last sender.
  void send(const std::string& bytes) {
    EXPECT_GT(::sendto(socket_.descriptor(), bytes.data(), bytes.size(), MSG_NOSIGNAL, peer(), sizeof peer_),
              0);
  }

  Address address;

 private:
  sockaddr* peer() { return reinterpret_cast<sockaddr*>(&peer_); }

  net::Socket socket_;
  sockaddr_in peer_{};
};

class DnsRecursors : public testing::Test {
 protected:
  explicit DnsRecursors(Duration timeout = std::chrono::minutes(1))
      : server_({{"127.0.0.1", 0},
                 {},
                 {first_.address, second_.address},
                 [this](const auto&, const auto&) { ++failures_; },
                 timeout},
                zone, [] { return LogIndex(1); }) {
    server_.start();
    client_.connect(server_.port());
  }

  // The name "web" has two addresses; any other has those of the host with its name.
  static Answer zone(Zone&, const Question& asked) {
    static const HostAddresses web{{{10, 0, 0, 1}, {10, 0, 0, 2}}};
    Answer answer;
    if (const HostAddresses* host = asked.name[0] == "web" ? &web : asked.outside(asked.name[0]))
      for (const std::string& address : host->addresses)
        answer.answers.push_back({asked.name, Type::A, address});
    return answer;
  }
  static std::string responseTo(const std::string& packet, Code code, char host, std::uint32_t ttl) {
    const auto reply = answerPacket(packet, true, [&](const Question& asked) {
      Answer answer{code};
      if (code == Code::NoError && asked.type == Type::A)
        answer.answers.push_back({.name = asked.name, .address = {9, 0, 0, host}, .ttl = ttl});
      return answer;
    });
    return reply ? drawPacket(*reply, packet, 0) : "";
  }
  // Until the client has an answer. The last number of the address, or 0.
  int serve(TestSocket& client, Code first, Code second, char host, std::uint32_t ttl = 300) {
    std::string answer;
    EXPECT_TRUE(test::eventually([&] {
      for (const auto& [recursor, code] : {std::pair(&first_, first), std::pair(&second_, second)})
        if (const std::string packet = recursor->receive(MSG_DONTWAIT); !packet.empty())
          recursor->send(responseTo(packet, code, host, ttl));
      answer = client.receive(MSG_DONTWAIT);
      return !answer.empty();
    }));
    if (&client != &client_) answer.erase(0, 2);
    const auto records = parseRecords(answer);
    return records.empty() ? 0 : records[0].data.at(3);
  }
  int lookUp(const std::string& name, Code first, Code second, char host, std::uint32_t ttl = 300) {
    client_.send(header(1, 1) + question(name));
    return serve(client_, first, second, host, ttl);
  }

  TestSocket first_, second_, client_;
  std::atomic<int> failures_ = 0;
  Server server_;
};

TEST_F(DnsRecursors, AreAskedOnceAndTheNextOneWhenOneFails) {
  EXPECT_EQ(lookUp("db", Code::ServFail, Code::NoError, 7), 7);
  EXPECT_EQ(lookUp("db.other", Code::NoError, Code::NoError, 8), 7) << "the address is kept";
  EXPECT_EQ(lookUp("gone", Code::NxDomain, Code::NxDomain, 0), 0);
  EXPECT_EQ(failures_, 0);
}

TEST_F(DnsRecursors, HoldUpNoOtherQuestionAndKeptAnswersChangeTheirOrder) {
  TestSocket waiting(SOCK_STREAM);
  waiting.connect(server_.port());
  const std::string asked = header(1, 1) + question("db");
  waiting.send(std::string{0, static_cast<char>(asked.size())} + asked);
  ASSERT_NE(first_.receive(MSG_PEEK), "");
  std::set<int> firsts;
  for (int i = 0; i < 64 && firsts.size() < 2; ++i) {
    client_.send(header(1, 1) + question("web"));
    firsts.insert(parseRecords(client_.receive()).at(0).data.at(3));
  }
  EXPECT_THAT(firsts, testing::ElementsAre(1, 2));
  EXPECT_EQ(serve(waiting, Code::NoError, Code::NoError, 7), 7);
}

TEST_F(DnsRecursors, AreNotBelievedWithAnotherIdOrName) {
  client_.send(header(1, 1) + question("db"));
  const std::string asked = first_.receive(MSG_PEEK);
  std::string otherId = asked, otherName = asked;
  otherId[0] = static_cast<char>(~asked[0]);
  otherName[13] = 'x';
  for (const std::string& other : {otherId, otherName})
    first_.send(responseTo(other, Code::NoError, 66, 300));
  first_.send("garbage");
  EXPECT_EQ(serve(client_, Code::NoError, Code::NoError, 7), 7);
}

TEST_F(DnsRecursors, AreAskedAgainAfterTheTtlAndTheirLastWordOutlivesAnOutage) {
  EXPECT_EQ(lookUp("db", Code::NoError, Code::NoError, 7, 0), 7);
  EXPECT_TRUE(test::eventually([&] { return lookUp("db", Code::NoError, Code::NoError, 8, 0) == 8; }));
  EXPECT_TRUE(test::eventually([&] {
    EXPECT_EQ(lookUp("db", Code::ServFail, Code::Refused, 0), 8);
    return failures_ == 1;
  }));
}

class SilentRecursors : public DnsRecursors {
 protected:
  SilentRecursors() : DnsRecursors(std::chrono::milliseconds(20)) {}
};

TEST_F(SilentRecursors, DelayAnAnswerButNotTheEndOfTheServer) {
  client_.send(header(1, 1) + question("db"));
  EXPECT_TRUE(parseRecords(client_.receive()).empty());
  EXPECT_TRUE(test::eventually([&] { return failures_ == 1; }));
  client_.send(header(1, 1) + question("other"));
  EXPECT_TRUE(test::eventually([&] { return first_.receive().find("other") != std::string::npos; }));
}

}  // namespace
}  // namespace clusterkit::dns
