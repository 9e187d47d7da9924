// Checks that were registered from another machine.
#include <gmock/gmock.h>

#include "services/checks/http_dialog.hpp"
#include "services/checks/running_checks.hpp"
#include "services/spec/check_origin.hpp"
#include "support/answering_server.hpp"

namespace clusterkit {
namespace {

using test::Checks;

CheckSpec fromOtherMachine(CheckSpec check) {
  check.origin = kRemoteOrigin;
  return check;
}

TEST_F(Checks, AreRefusedForEachSpellingOfLoopbackIfTheyAreRemote) {
  for (const std::string host : {"127.0.0.1", "127.9.8.7", "[::1]", "[0:0::1]", "[::ffff:127.0.0.1]",
                                 "0.0.0.0", "[::]", "[::ffff:0:0]", "localhost", "LocalHost"})
    for (const CheckSpec& local :
         {check(CheckKind::Http, "http://u:p@" + host + ":80/"), check(CheckKind::Tcp, host + ":80"),
          check(CheckKind::Grpc, host + ":80/a")}) {
      EXPECT_FALSE(namesForbiddenLoopback(local, {})) << local.target;
      const CheckSpec remote = fromOtherMachine(local);
      EXPECT_TRUE(namesForbiddenLoopback(remote, {})) << local.target;
      EXPECT_TRUE(namesForbiddenLoopback(remote, {.targets = {"10.0.0.0/8"}})) << local.target;
      EXPECT_FALSE(namesForbiddenLoopback(remote, {.targets = {"0.0.0.0/0", "::/0"}})) << local.target;
    }
  EXPECT_TRUE(namesForbiddenLoopback(fromOtherMachine(check(CheckKind::Tcp, ":80")), {}));
  EXPECT_FALSE(namesForbiddenLoopback(fromOtherMachine(check(CheckKind::Tcp, "128.0.0.1:80")), {}));
}

TEST_F(Checks, ConnectToLoopbackOnlyIfTheTargetsAllowItWhenTheyAreRemote) {
  const test::AnsweringServer server([](const std::string&) { return test::httpOk("fine"); });
  const std::string port = server.address().substr(server.address().rfind(':'));
  // The resolver reads the last host as a number.
  for (const std::string host : {"127.0.0.1", "localhost", "0.0.0.0", "[::ffff:127.0.0.1]", "0x7f000001"}) {
    const CheckResult result = run(fromOtherMachine(check(CheckKind::Http, "http://" + host + port)));
    EXPECT_THAT(result.output, testing::EndsWith(kLoopbackRefusal)) << host;
    EXPECT_TRUE(result.forbidden) << host;
  }
  for (const CheckKind kind : {CheckKind::Tcp, CheckKind::Grpc})
    EXPECT_THAT(run(fromOtherMachine(check(kind, server.address()))).output,
                testing::EndsWith(kLoopbackRefusal));
  rules_.targets = {"localhost"};
  EXPECT_EQ(runWell(fromOtherMachine(check(CheckKind::Http, "http://localhost" + port))).output,
            "HTTP 200 OK: fine");
}

TEST_F(Checks, SayThatTheyAreRemoteAlsoAfterARedirect) {
  const auto marker = testing::HasSubstr("\r\nX-ClusterKit-Remote-Check: true\r\n");
  const CheckSpec local = check(CheckKind::Http, "http://web/");
  const HttpTarget target = parseHttpTarget(local.target).value();
  EXPECT_THAT(HttpDialog(local, target).takeBytesToSend(), testing::Not(marker));
  HttpDialog remote(fromOtherMachine(local), target);
  EXPECT_THAT(remote.takeBytesToSend(), marker);
  remote.take("HTTP/1.1 307 Moved\r\nLocation: http://other/\r\n\r\n", false);
  EXPECT_THAT(remote.takeBytesToSend(), marker);
}

}  // namespace
}  // namespace clusterkit
