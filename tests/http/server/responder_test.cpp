#include "http/server/responder.hpp"

#include <gtest/gtest.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <thread>

#include "runtime/turn.hpp"

namespace clusterkit::http {
namespace {

class AMailbox : public testing::Test {
 protected:
  ~AMailbox() override {
    mailbox->close();
    ::close(fd);
  }
  void answer(std::uint64_t connection) { mailbox->push({{connection, 1}, WholeAnswer{}}); }
  // Whether the loop was woken since the last question.
  bool wakes() const {
    std::uint64_t count = 0;
    return ::read(fd, &count, sizeof count) == sizeof count;
  }

  const int fd = ::eventfd(0, EFD_NONBLOCK);
  std::shared_ptr<Mailbox> mailbox = std::make_shared<Mailbox>(fd);
};

TEST_F(AMailbox, WakesItsLoopOnceForTheAnswersOfATurn) {
  {
    const Turn turn;
    answer(1);
    answer(2);
    EXPECT_FALSE(wakes());
  }
  EXPECT_TRUE(wakes());
  EXPECT_EQ(mailbox->takeRemote().size(), 2u);
}

TEST_F(AMailbox, AnAnswerDoesNotWaitForAnotherThreadsTurn) {
  const Turn turn;
  answer(1);
  std::thread([this] { answer(2); }).join();
  EXPECT_TRUE(wakes());
  EXPECT_EQ(mailbox->takeRemote().size(), 2u) << "and brings the one that was held back along";
}

}  // namespace
}  // namespace clusterkit::http
