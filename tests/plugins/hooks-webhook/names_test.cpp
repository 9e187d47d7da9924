// Receivers that are given by a name with several addresses.
#include "receiver.hpp"
#include "support/full_listener.hpp"
#include "support/name_service.hpp"
#include "webhook_fixture.hpp"

namespace clusterkit::webhook {
namespace {

std::string urlAt(const std::string& host, const Receiver& receiver) {
  return "http://" + host + ":" + std::to_string(receiver.port()) + "/";
}

TEST(WebhookNames, AReceiverIsReachedBehindDeadAddresses) {
  Receiver receiver(Receiver::always(answer(200)));
  const test::FullListener silent("127.0.0.3", receiver.port());
  test::setAddresses("hooks.example", {"127.0.0.2", "127.0.0.3", "127.0.0.1"});
  Webhook webhook(urlAt("hooks.example", receiver), {{"connect_timeout", "30s"}});
  Delivered delivered;
  EXPECT_LT(timeOf([&] { delivered = webhook.deliver(30s); }), 5s);
  EXPECT_EQ(delivered.status, CK_OK) << delivered.text;
}

TEST(WebhookNames, AReceiverThatMovedIsFoundAgain) {
  Receiver receiver(Receiver::always(answer(200)));
  test::setAddresses("moving.example", {"127.0.0.2"});
  Webhook webhook(urlAt("moving.example", receiver));
  EXPECT_THAT(webhook.deliver().text, HasSubstr("Connection refused"));
  test::setAddresses("moving.example", {"127.0.0.1"});
  EXPECT_EQ(webhook.deliver().status, CK_OK);
}

TEST(WebhookNames, ReportsAHostNameThatDoesNotExist) {
  Webhook webhook("http://no-such-host.invalid/");
  const Delivered delivered = webhook.deliver();
  EXPECT_THAT(delivered.text, HasSubstr("cannot look up no-such-host.invalid"));
}

}  // namespace
}  // namespace clusterkit::webhook
