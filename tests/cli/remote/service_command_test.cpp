// `clusterkit service` registers services, shows them and removes them.
#include <gmock/gmock.h>

#include "cli/command_fixture.hpp"

namespace clusterkit::cli {
namespace {

using testing::HasSubstr;

class ServiceCommand : public test::CommandTest {
 protected:
  ServiceCommand() { cluster_.upgrade(); }
};

TEST_F(ServiceCommand, IgnoresPastedBlanksAroundTagsAndMetadata) {
  run("service register", {"web", "--tag", "v2\u00A0", "--meta", "\u200Brack=7\u00A0"});
  EXPECT_THAT(run("service list", {"web"}, Output::Json),
              testing::AllOf(HasSubstr(R"(["v2"])"), HasSubstr(R"({"rack":"7"})")));
}

TEST_F(ServiceCommand, RegistersListsAndDeregisters) {
  run("service register", {"web", "--id", "web-1", "--port", "8080", "--tag", "eu", "--tag", "v2", "--meta",
                           "rack=7", "--http", "http://127.0.0.1:8080/", "--interval", "5s"});
  run("service register", {"mail", "--host", "::1", "--port", "25", "--node", "node-2"});
  EXPECT_EQ(run("service list", {}),
            "SERVICE  PASSING  WARNING  CRITICAL  TAGS\n"
            "mail     1        0        0         -\n"
            "web      0        0        1         eu,v2\n");
  EXPECT_EQ(run("service list", {"web"}),
            "ID     NODE    ADDRESS         STATUS    TAGS   PROBLEM\n"
            "web-1  node-1  127.0.0.1:8080  critical  eu,v2  check service:web-1 has not passed\n");
  EXPECT_THAT(run("service list", {"mail"}), HasSubstr("mail  node-2  [::1]:25  passing"));
  EXPECT_THAT(run("service list", {"web"}, Output::Json), HasSubstr(R"("interval":"5s")"));
  run("service deregister", {"web", "--id", "web-1"});
  EXPECT_THAT(refusalOf<RequestRefused>("service deregister", {"web", "--id", "web-1"}),
              HasSubstr("not_found"));
}

TEST_F(ServiceCommand, SaysWhatIsWrong) {
  const auto refusal = [this](const Arguments& arguments) {
    return refusalOf<UsageError>("service register", arguments);
  };
  EXPECT_THAT(refusal({"--port", "80"}),
              HasSubstr("NAME is missing; usage: clusterkit service register NAME"));
  EXPECT_THAT(refusal({"web", "--prot", "80"}), HasSubstr("'--prot' is not an option"));
  EXPECT_THAT(refusal({"web", "--port"}), HasSubstr("--port has no value"));
  EXPECT_THAT(refusal({"web", "--port", "http"}), HasSubstr("--port 'http' is not a number"));
  EXPECT_THAT(refusal({"web", "--interval", "1s"}), HasSubstr("--interval needs a check"));
  EXPECT_THAT(refusal({"web", "--ttl", "9s", "--interval", "1s"}), HasSubstr("does not go with --ttl"));
  EXPECT_THAT(refusal({"web", "--http", "http://a/", "--tls"}), HasSubstr("--tls does not go with --http"));
  EXPECT_THAT(refusal({"web", "--grpc", "a:1", "--output-bytes", "all"}), HasSubstr("'all' is not a number"));
  EXPECT_THAT(refusal({"web", "--meta", "rack"}), HasSubstr("expected KEY=VALUE"));
  EXPECT_THAT(refusal({"web", "--ttl", "1s", "--tcp", "a:1"}),
              HasSubstr("one of --http, --tcp, --grpc, --ttl and --script"));
  EXPECT_THAT(refusalOf<RequestRefused>("service register", {"web", "--ttl", "1"}),
              HasSubstr("'1' is not a duration"));
}

}  // namespace
}  // namespace clusterkit::cli
