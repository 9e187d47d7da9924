// Which parts of a script's output are masked.
#include "os/script_secrets.hpp"

#include <gmock/gmock.h>

#include "os/secret_mask.hpp"
#include "services/checks/running_checks.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using test::Checks;

TEST(ScriptSecrets, IncludeAPasswordInAnyFormOfArgument) {
  const std::vector<std::vector<std::string>> commands = {{"sesame"},
                                                          {"-a", "sesame"},
                                                          {"-psesame"},
                                                          {"--password=sesame"},
                                                          {"PGPASSWORD=sesame"},
                                                          {"--user", "ann:sesame"},
                                                          {"redis://:sesame@db:6379/0"},
                                                          {"https://db/health?a=1&key=sesame"},
                                                          {"-H", "Authorization: Bearer sesame"},
                                                          {"host=db password=sesame"},
                                                          {"-c", "redis-cli -a 'sesame' ping"},
                                                          {"-c", "sh -c 'curl -u ann:sesame db'"},
                                                          {"-c", "PGPASSWORD=sesame; psql"}};
  for (const std::vector<std::string>& arguments : commands)
    EXPECT_EQ(maskSecrets("bad 'sesame'!", secretsOfScript(arguments)), "bad '***'!") << arguments.back();
  EXPECT_EQ(maskSecrets("/x9Kq/7w+A= is wrong", secretsOfScript({"/x9Kq/7w+A="})), "*** is wrong");
  EXPECT_EQ(maskSecrets("open sesame!", secretsOfScript({"-c", "V='open sesame' x"})), "***!");
  EXPECT_EQ(maskSecrets("ann:sesame!", secretsOfScript({}, {{"URL", "redis://ann:sesame@db"}})), "***!");
}

TEST(ScriptSecrets, LeaveWhatIsEvidentlyNotAPassword) {
  const auto secrets = secretsOfScript({"-c", "echo all is fine", "--verbose", "/etc/hosts", "10.0.0.1:6379",
                                        "--host=db.example", "--port", "5432"},
                                       {{"PATH", "/usr/bin"},
                                        {"PORT", "8080"},
                                        {"N", "1"},
                                        {"DEBUG", "true"},
                                        {"PROXY", "http://localhost:3128"}});
  const std::string output =
      "fine: -c --verbose /etc/hosts 10.0.0.1:6379 db.example:5432 /usr/bin 8080 1 true http.";
  EXPECT_EQ(maskSecrets(output, secrets), output);
}

TEST_F(Checks, MaskTheArgumentsInTheOutputOfAScript) {
  const auto outputOf = [this](const std::string& script, Duration timeout = 30s) {
    CheckSpec spec = shell(script, timeout);
    spec.arguments.push_back("s3cr3t-value");
    return run(spec).output;
  };
  EXPECT_EQ(outputOf("echo bad $0; exit 2"), "bad ***\n");
  EXPECT_EQ(outputOf("echo bad $0; kill -9 $$"), "killed by signal 9: bad ***\n");
  EXPECT_EQ(outputOf("printf %4093s; echo $0; exit 2"), std::string(4093, ' ') + "***");
  EXPECT_TRUE(
      test::eventually([&] { return outputOf("echo bad $0; sleep 60", 100ms).ends_with("ms: bad ***\n"); }));
  EXPECT_THAT(
      run(check(CheckKind::Script, "/no/program -a sesame")).output,
      testing::AllOf(testing::StartsWith("/no/program ***: "), testing::Not(testing::HasSubstr("sesame"))));
}

}  // namespace
}  // namespace clusterkit
