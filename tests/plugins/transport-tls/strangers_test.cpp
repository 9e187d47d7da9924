// Callers that are no nodes, at the port of a transport that the test has started.
#include <list>

#include "callers.hpp"
#include "net/address.hpp"
#include "support/loopback.hpp"
#include "tls_network.hpp"

namespace clusterkit::tls_transport {
namespace {

class Caller {
 public:
  // The caller's address is 127.0.1.`from`. Its port stays in use for a minute after the close, so it must
  // not be at an address where other tests listen.
  explicit Caller(const Node& node, std::uint32_t from = 1)
      : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in own = test::loopback(0);
    own.sin_addr.s_addr = htonl(INADDR_LOOPBACK - 1 + 256 + from);
    const sockaddr_in to = test::loopback(parseAddress(node.endpoint()).value_or(Address{}).port);
    if (::bind(socket_.get(), reinterpret_cast<const sockaddr*>(&own), sizeof own) != 0 ||
        ::connect(socket_.get(), reinterpret_cast<const sockaddr*>(&to), sizeof to) != 0)
      throw std::runtime_error("cannot connect");
  }

  void sendPlain(const std::string& bytes) {
    ::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
  }
  void hangUp() { ::shutdown(socket_.get(), SHUT_WR); }
  bool isCutOff() {
    char bytes[4096];
    const ssize_t size = ::recv(socket_.get(), bytes, sizeof bytes, MSG_DONTWAIT);
    answered_ = answered_ || size > 0;
    return size == 0 || (size < 0 && errno != EAGAIN);
  }
  bool gotResponse() const { return answered_; }  // as far as isCutOff() has read

  // To be called until it is true: the handshake is over, one way or the other.
  bool shakesHands(const std::shared_ptr<const tls::Context>& context) {
    if (!stream_) stream_ = std::make_unique<tls::Stream>(context, socket_.get(), tls::Stream::Host{});
    return stream_->shakeHands() != tls::Stream::State::Blocked;
  }
  void send(std::string frames) {
    const iovec piece{frames.data(), frames.size()};
    ASSERT_EQ(stream_->write({&piece, 1}).bytes, frames.size());
  }

 private:
  OwnedDescriptor socket_;
  std::unique_ptr<tls::Stream> stream_;
  bool answered_ = false;
};

class TlsStrangers : public TlsNetwork {
 protected:
  void SetUp() override { net.connect({&node, &peer}); }
  void TearDown() override {
    EXPECT_TRUE(passes(peer, node) && passes(node, peer));
    EXPECT_EQ(node.host()->fatals(), 0U);
  }
  Caller callerWith(const test::Certificate& files) {
    const auto context = tls::Context::forPeers({files.certificate, files.key, net.authority().file()});
    Caller caller(node);
    EXPECT_TRUE(until([&] { return caller.shakesHands(context); }));
    return caller;
  }
  static std::string headOf(FrameKind kind, char eachSizeByte) {
    return static_cast<char>(kind) + std::string(4, eachSizeByte);
  }

  Node &node = net.start(1, {{"max_message", "64KiB"}}), &peer = net.start(2);
};

TEST_F(TlsStrangers, ACallerWithoutTlsOrWithoutACertificateIsCutOff) {
  Caller plain(node);
  plain.sendPlain("GET / HTTP/1.1\r\n\r\n");
  EXPECT_TRUE(until([&] { return plain.isCutOff(); }));
  Caller anonymous = callerWith({});
  EXPECT_TRUE(until([&] { return anonymous.isCutOff(); }));
  EXPECT_EQ(timesLogged(node, "transport_refused"), 2);
}

TEST_F(TlsStrangers, ACallerThatHasGivenUpBeforeItsTurnCostsNoHandshake) {
  Caller caller(node);
  ASSERT_FALSE(caller.shakesHands(tls::Context::forPeers({"", "", net.authority().file()})));
  caller.hangUp();
  EXPECT_TRUE(until([&] { return caller.isCutOff(); }));
  EXPECT_FALSE(caller.gotResponse());
}

TEST_F(TlsStrangers, ACallerThatDoesNotGreetIsCutOffAfterItsTime) {
  Caller silent(node), certified = callerWith(net.authority().issue("guest"));
  EXPECT_TRUE(soon(node, [&] { return silent.isCutOff() && certified.isCutOff(); }));
}

TEST_F(TlsStrangers, ACallerThatBeginsWithAnythingButASmallGreetingIsCutOff) {
  const test::Certificate guest = net.authority().issue("guest");
  for (const std::string& first :
       {headOf(FrameKind::Hello, '\xff'), headOf(FrameKind::Message, 1), frameOf(FrameKind::Hello),
        frameOf(FrameKind::Hello, {2, 1, 7, CK_LANE_COUNT})}) {
    Caller caller = callerWith(guest);
    caller.send(first);
    EXPECT_TRUE(net.until([&] { return caller.isCutOff(); }));
  }
  EXPECT_THAT(node.received(), IsEmpty());
}

TEST_F(TlsStrangers, AMessageOfAStrangerIsDroppedAtItsHead) {
  Caller caller = callerWith(net.authority().issue("guest"));
  caller.send(frameOf(FrameKind::Hello, {9, 1, 7, CK_LANE_BULK}) + headOf(FrameKind::Message, '\xff'));
  EXPECT_TRUE(until([&] { return node.stats().dropped == 1; }));
}

TEST_F(TlsStrangers, APeersMessageBeyondTheLimitIsDroppedAndTheNextOneArrives) {
  ASSERT_EQ(peer.send(1, std::string(65'537, 'x')), CK_OK);
  ASSERT_EQ(peer.send(1, "small"), CK_OK);
  ASSERT_TRUE(until([&] { return !node.received().empty(); }));
  EXPECT_THAT(node.receivedOn(CK_LANE_LOG), testing::ElementsAre("small"));
  EXPECT_EQ(node.stats(2).dropped, 1U);
}

TEST_F(TlsStrangers, ManyFromOneAddressEvictOnlyEachOther) {
  Caller elsewhere(node, 3);
  const auto before = openDescriptors();
  std::list<Caller> many;
  for (std::size_t i = 0; i < Callers::kMaxUnauthenticated + 50; ++i) many.emplace_back(node, 2);
  Caller& lastEvicted = *std::next(many.begin(), 50);
  ASSERT_TRUE(until([&] { return lastEvicted.isCutOff(); }));
  EXPECT_LE(openDescriptors() - before,
            static_cast<std::ptrdiff_t>(many.size() + Callers::kMaxUnauthenticated));
  const bool timedOut = std::next(many.begin(), 51)->isCutOff();  // on a machine that stood still
  EXPECT_TRUE(timedOut || !elsewhere.isCutOff());
  Node& late = net.start(3);
  late.setPeers({node.asPeer()});
  node.setPeers({peer.asPeer(), late.asPeer()});
  EXPECT_TRUE(passes(late, node));
}

}  // namespace
}  // namespace clusterkit::tls_transport
