// 409: "I still work on your first request", or "I do not want this".
#include "conflicts.hpp"

#include "receiver.hpp"
#include "webhook_fixture.hpp"

namespace clusterkit::webhook {
namespace {

TEST(WebhookConflicts, AReceiverThatStillWorksOnTheFirstRequestIsAskedAgain) {
  Receiver receiver([](Visitor& visitor) {
    while (const auto request = visitor.read()) {
      const int number = std::stoi(request->headers.at("x-clusterkit-attempt"));
      if (number == 1) return visitor.waitForEnd();  // works for longer than it has
      visitor.send(number == 2 ? answer(409, "Retry-After: 3\r\n") : answer(200));
    }
  });
  Webhook webhook(receiver.url());
  EXPECT_EQ(webhook.deliver(200ms, kBody, 1).status, CK_TIMEOUT);
  const Delivered busy = webhook.deliver(10s, kBody, 2);
  EXPECT_EQ(busy.status, CK_RETRY);
  EXPECT_EQ(busy.retryAfterMs, 3000u);
  EXPECT_THAT(busy.text, HasSubstr("may still work on an earlier request"));
  EXPECT_EQ(webhook.deliver(10s, kBody, 3).status, CK_OK);
}

TEST(WebhookConflicts, ANewEventThatIsRefusedIsRefused) {
  std::atomic<int> requests = 0;
  Receiver receiver([&](Visitor& visitor) {
    while (visitor.read()) visitor.send(answer(++requests == 1 ? 200 : 409));
  });
  Webhook webhook(receiver.url());
  EXPECT_EQ(webhook.deliver(10s, kBody, 1).status, CK_OK);
  EXPECT_EQ(webhook.deliver(10s, kBody, 1).status, CK_INVALID);
}

TEST(WebhookConflicts, NobodyWorksOnOneRequestForEver) {
  const Answer conflict{409, ""}, busy{503, ""};
  const auto limit = static_cast<std::uint64_t>(Conflicts::kMaxRetryTime.count());
  Conflicts conflicts;
  EXPECT_EQ(conflicts.meaningOf(conflict, 7, true, 1000), Conflict::StillWorks);
  EXPECT_EQ(conflicts.meaningOf(conflict, 7, true, 999 + limit), Conflict::StillWorks);
  EXPECT_EQ(conflicts.meaningOf(conflict, 8, true, 999 + limit), Conflict::StillWorks)
      << "each event by itself";
  EXPECT_EQ(conflicts.meaningOf(conflict, 7, true, 1000 + limit), Conflict::Refusal);
  // Another answer ends the wait.
  EXPECT_EQ(conflicts.meaningOf(busy, 8, true, 1000 + limit), Conflict::Refusal);
  EXPECT_EQ(conflicts.meaningOf(conflict, 8, true, 1000 + 2 * limit), Conflict::StillWorks);
}

}  // namespace
}  // namespace clusterkit::webhook
