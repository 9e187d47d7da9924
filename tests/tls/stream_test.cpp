// Bytes between two ends that know each other.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tls/two_ends.hpp"

namespace clusterkit::tls::test {
namespace {

using State = Stream::State;

class TlsStream : public testing::Test {
 protected:
  TestAuthority authority_;
  TwoEnds ends_{Context::forServer(filesOf(authority_.issue("server")), ClientCertificates::None),
                Context::forClient({.authorities = authority_.file()})};
};

TEST_F(TlsStream, CarriesBytesBothWays) {
  ASSERT_TRUE(ends_.shakeHands()) << ends_.client.failure().text;
  EXPECT_EQ(write(ends_.client, "a question").bytes, 10U);
  EXPECT_EQ(read(ends_.server), "a question");
  EXPECT_EQ(write(ends_.server, "an answer").bytes, 9U);
  EXPECT_EQ(read(ends_.client), "an answer");
  EXPECT_EQ(ends_.server.read(nullptr, 0).state, State::Blocked);
  EXPECT_EQ(ends_.server.client().name, "");
}

TEST_F(TlsStream, ReadsARequestThatCameWithTheEndOfTheHandshake) {
  while (ends_.client.shakeHands() != State::Ready) (void)read(ends_.server);
  EXPECT_FALSE(ends_.server.established());
  write(ends_.client, "early");
  EXPECT_EQ(read(ends_.server), "early");
  EXPECT_TRUE(ends_.server.established());
}

TEST_F(TlsStream, TakesWhatWasReceivedBeforeItBegan) {
  ends_.client.shakeHands();
  std::string hello(4096, '\0');
  hello.resize(static_cast<std::size_t>(::recv(ends_.sockets.server(), hello.data(), hello.size(), 0)));
  Stream late(Context::forServer(filesOf(authority_.issue("server")), ClientCertificates::None),
              ends_.sockets.server(), hello);
  (void)read(late);
  EXPECT_EQ(ends_.client.shakeHands(), State::Ready) << ends_.client.failure().text;
}

TEST_F(TlsStream, GathersSmallPiecesAndReportsHowMuchOfLargeOnesWasSent) {
  ASSERT_TRUE(ends_.shakeHands());
  const std::string large(3'000'000, 'x');
  const std::array pieces{pieceOf("head "), pieceOf("and body "), pieceOf(large)};
  EXPECT_EQ(ends_.server.write(pieces).bytes, 16U * 1024);
  EXPECT_EQ(read(ends_.client).substr(0, 16), "head and body xx");

  // The socket takes less than all of it: the rest is offered again until the client has taken all.
  std::size_t sent = 0, arrived = 0;
  bool blocked = false;
  while (arrived < large.size()) {
    while (sent < large.size()) {
      const Stream::Moved moved = write(ends_.server, std::string_view(large).substr(sent));
      ASSERT_NE(moved.state, State::Failed);
      sent += moved.bytes;
      if (moved.state == State::Blocked) break;
    }
    blocked = blocked || sent < large.size();
    arrived += read(ends_.client).size();
    ASSERT_LE(arrived, sent + 16 * 1024) << "more than was told of, beside the record under way";
  }
  EXPECT_TRUE(blocked);
  EXPECT_EQ(sent, large.size());
  EXPECT_FALSE(ends_.server.unsent());
}

TEST_F(TlsStream, GivesASmallBufferItsPartAndKeepsTheRest) {
  ASSERT_TRUE(ends_.shakeHands());
  write(ends_.server, "first second");
  write(ends_.server, " third");
  std::string all, piece(5, '\0');
  for (Stream::Moved moved; (moved = ends_.client.read(piece.data(), piece.size())).state == State::Ready;)
    all += piece.substr(0, moved.bytes);
  EXPECT_EQ(all, "first second third");
}

TEST_F(TlsStream, DistinguishesAnEndFromABrokenConnection) {
  ASSERT_TRUE(ends_.shakeHands());
  write(ends_.server, "bye");
  ends_.server.end();
  EXPECT_EQ(read(ends_.client), "bye");
  char byte = 0;
  EXPECT_EQ(ends_.client.read(&byte, 1).state, State::Ended);
  EXPECT_TRUE(ends_.client.goodbye());
  // The other direction is open still.
  write(ends_.client, "and an answer");
  EXPECT_EQ(read(ends_.server), "and an answer");

  ends_.sockets.closeClient();
  EXPECT_EQ(ends_.server.read(&byte, 1).state, State::Ended);
  EXPECT_FALSE(ends_.server.goodbye());
}

// The connections of a thread seal into one buffer.
TEST_F(TlsStream, WhatAWriteThatDidNotSucceedHasSealedGoesToNoOtherConnection) {
  ASSERT_TRUE(ends_.shakeHands());
  TwoEnds others{Context::forServer(filesOf(authority_.issue("other")), ClientCertificates::None),
                 Context::forClient({.authorities = authority_.file()})};
  EXPECT_EQ(write(others.client, "before its handshake").state, State::Blocked);
  write(ends_.client, "a question");
  EXPECT_EQ(read(ends_.server), "a question") << ends_.server.failure().text;
  EXPECT_TRUE(others.shakeHands());
}

TEST_F(TlsStream, WritingToNobodyFailsWithoutASignal) {
  ASSERT_TRUE(ends_.shakeHands());
  ends_.sockets.closeClient();
  EXPECT_EQ(write(ends_.server, "anybody?").state, State::Failed);
  EXPECT_THAT(ends_.server.failure().text, testing::HasSubstr("Broken pipe"));
}

}  // namespace
}  // namespace clusterkit::tls::test
