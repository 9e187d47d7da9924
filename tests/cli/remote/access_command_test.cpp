// `clusterkit token` and `clusterkit access` ask a node who may do what, or change it.
#include <gmock/gmock.h>

#include "cli/command_fixture.hpp"

namespace clusterkit::cli {
namespace {

using testing::HasSubstr;
using testing::MatchesRegex;

class AccessCommand : public test::CommandTest {
 protected:
  AccessCommand() { cluster_.upgrade(); }
};

TEST_F(AccessCommand, MakesListsAndRevokesTokens) {
  EXPECT_THAT(run("token new", {"deploy", "nodes=read", "values:app/=write\u00A0"}),
              MatchesRegex("ck\\.deploy\\.[^ ]+\n"));
  EXPECT_EQ(run("token new", {"Alice B.", "nodes=write", "--certificate"}), "") << "there is no secret";
  EXPECT_EQ(run("token list", {}),
            "TOKEN                 RULES                         ENDS   MADE BY\n"
            "certificate:Alice B.  nodes=write                   never  -\n"
            "deploy                nodes=read values:app/=write  never  -\n");
  EXPECT_THAT(refusalOf<RequestRefused>("token new", {"deploy", "nodes=read"}),
              HasSubstr("there is a token 'deploy' already"));
  EXPECT_THAT(run("token new", {"deploy", "nodes=read", "--replace"}, Output::Json),
              HasSubstr(R"("token":"ck.deploy.)"));
  EXPECT_THAT(run("token revoke", {"deploy"}), HasSubstr(R"({"name":"deploy","index":)"));
  EXPECT_THAT(refusalOf<RequestRefused>("token revoke", {"deploy"}), HasSubstr("there is no token 'deploy'"));
}

TEST_F(AccessCommand, ClosesOnlyWithAnAdministrator) {
  EXPECT_THAT(refusalOf<RequestRefused>("access close", {}), HasSubstr("no token has the rule admin=write"));
  EXPECT_EQ(run("access", {}),
            "ACCESS  TOKENS  ADMINISTERED UNTIL\n"
            "open    0       -\n\n"
            "authentication is disabled; to enable it, create a token with the permission admin=write and "
            "run 'clusterkit access close'\n");
  run("token new", {"root", "admin=write"});
  EXPECT_EQ(run("access close", {}),
            "ACCESS  TOKENS  ADMINISTERED UNTIL\n"
            "closed  1       for ever\n");
  EXPECT_THAT(refusalOf<RequestRefused>("nodes", {}), HasSubstr("authentication is required"));
}

TEST_F(AccessCommand, SaysWhatIsWrong) {
  for (const Arguments& words :
       {Arguments{"deploy", "--certificate"}, Arguments{"deploy", "nodes=read", "--expires"}})
    EXPECT_THAT(refusalOf<UsageError>("token new", words),
                HasSubstr("usage: clusterkit token new NAME RULE..."));
  EXPECT_THAT(refusalOf<RequestRefused>("token new", {"deploy", "nodes=all"}),
              HasSubstr("allowed: read, write"));
}

}  // namespace
}  // namespace clusterkit::cli
