// Words and codes that clients look for in what the port answers.
#include "base/json_body.hpp"
#include "consul_fixture.hpp"

namespace clusterkit::consul {
namespace {

using ConsulWords = ConsulTest;

TEST_F(ConsulWords, OpenTofuLearnsThatItsStateIsTooLarge) {
  for (const std::size_t letters : {800'000U, 3'000'000U}) {
    const std::string body =
        R"([{"KV":{"Verb":"cas","Key":"s","Value":")" + std::string(letters, 'A') + "\"}}]";
    const RawResponse response = put("txn", body);
    EXPECT_EQ(response.status, 413);
    EXPECT_THAT(response.body, HasSubstr("is too large"));
  }
}

TEST_F(ConsulWords, AFailedTransactionSaysWhichConditionHasFailed) {
  const std::string ann = newSession();
  put("kv/a?acquire=" + ann, "1");
  for (const auto& [fields, words] : std::map<std::string, std::string>{
           {R"("Verb":"cas","Index":1)", "index is stale"},
           {R"("Verb":"check-index","Index":1)", "failed index check"},
           {R"("Verb":"check-not-exists")", R"(key \"a\" exists)"},
           {R"("Verb":"check-session","Session":"x")", "failed session check"},
           {R"("Verb":"lock","Session":"x")", "invalid session"},
           {R"("Verb":"lock","Session":")" + newSession() + '"', "lock is already held"}})
    EXPECT_THAT(put("txn", R"([{"KV":{"Key":"a",)" + fields + "}}]").body, HasSubstr(words));
}

TEST_F(ConsulWords, ASessionSaysWhatItLacks) {
  put("agent/check/register", R"({"Name":"disk","TTL":"1h"})");
  EXPECT_THAT(put("session/create", R"({"Node":"far"})").body, StartsWith("Missing node registration"));
  EXPECT_EQ(put("session/create", R"({"Checks":["none"]})").body, "Missing check 'none' registration");
  EXPECT_EQ(put("session/create", R"({"Checks":["disk"]})").body, "Check 'disk' is in critical state");
  EXPECT_EQ(put("session/renew/gone").body, "Session id 'gone' not found");
  EXPECT_THAT(put("session/renew/").body, StartsWith("Missing session"));
}

TEST_F(ConsulWords, ALoadBalancerAsksByANameInAnyCaseAndHearsOfAMaintenance) {
  put("agent/service/register", R"({"Name":"Shop"})");
  EXPECT_EQ(request("GET", "agent/health/service/name/shop", "", "Accept: text/plain\r\n").body, "passing");
  put("agent/maintenance?enable=true");
  const RawResponse response = get("agent/health/service/name/SHOP?format=text");
  EXPECT_EQ(response.status, 503);
  EXPECT_EQ(response.body, "maintenance");
}

TEST_F(ConsulWords, NomadFindsAllThatItReadsOfTheAgent) {
  const JsonBody self(bodyOf("agent/self"));
  const JsonBody config = self.requiredObject("Config");
  EXPECT_EQ(config.text("Version"), "1.8.0");
  EXPECT_EQ(config.text("Revision"), "clusterkit-1.0");
  EXPECT_EQ(config.flag("Server"), true);
  EXPECT_EQ(self.requiredObject("DebugConfig").flag("ConnectEnabled"), false);
  EXPECT_EQ(self.requiredObject("DebugConfig").scalar("GRPCPort"), "-1");
  EXPECT_EQ(self.requiredObject("Member").requiredObject("Tags").text("segment"), "");
  EXPECT_EQ(self.requiredObject("Stats").requiredObject("serf_lan").text("members"), "3");
  EXPECT_EQ(fieldIn(bodyOf("agent/members"), "build"), "1.8.0:clusterkit-0.9.0");
}

}  // namespace
}  // namespace clusterkit::consul
