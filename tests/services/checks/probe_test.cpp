// Checks with real sockets and processes.
#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

#include "net/listening.hpp"
#include "services/checks/running_checks.hpp"
#include "support/answering_server.hpp"
#include "support/dripping_server.hpp"
#include "support/eventually.hpp"
#include "support/process.hpp"
#include "support/test_authority.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using test::Checks;
using testing::HasSubstr;
using testing::StartsWith;

std::string redirectTo(const std::string& place) {
  return "HTTP/1.1 302 Found\r\nLocation: " + place + "\r\nContent-Length: 0\r\n\r\n";
}

TEST_F(Checks, AnHttpCheckGoesByTheStatus) {
  const test::AnsweringServer server([](const std::string& line) {
    return line == "GET /health HTTP/1.1" ? test::httpOk("fine")
                                          : "HTTP/1.1 503 Not Now\r\nContent-Length: 4\r\n\r\nbusy";
  });
  const CheckResult well = runWell(check(CheckKind::Http, "http://" + server.address() + "/health"));
  EXPECT_EQ(well.status, CheckStatus::Passing);
  EXPECT_EQ(well.output, "HTTP 200 OK: fine");
  EXPECT_EQ(run(check(CheckKind::Http, "http://" + server.address())).output, "HTTP 503 Not Now: busy");
}

TEST_F(Checks, HidesAQueryThatTheServerRepeats) {
  const test::AnsweringServer server([](const std::string& line) {
    return line.starts_with("GET /away") ? redirectTo("ftp://web/?token=abc") : test::httpOk(line);
  });
  const std::string url = "http://" + server.address();
  EXPECT_EQ(runWell(check(CheckKind::Http, url + "/?token=abc")).output, "HTTP 200 OK: GET /*** HTTP/1.1");
  EXPECT_THAT(run(check(CheckKind::Http, url + "/away?token=abc")).output, HasSubstr("ftp://web/?***: "));
}

// The kernel refuses a TCP connection to a multicast address without sending anything.
TEST_F(Checks, AcceptsLoopbackOnlyIfThePublishedHostIsNotOnThisMachine) {
  const test::AnsweringServer server([](const std::string&) { return test::httpOk(""); });
  const std::string port = server.address().substr(server.address().rfind(':'));
  const CheckSpec behindNat = check(CheckKind::Tcp, "239.0.0.1" + port);
  EXPECT_EQ(run(behindNat).status, CheckStatus::Critical);
  rules_.ownHostChecks = {behindNat.id};
  EXPECT_EQ(runWell(behindNat).status, CheckStatus::Passing);
  EXPECT_THAT(run(check(CheckKind::Tcp, "127.0.0.7" + port)).output, HasSubstr("only loopback responds"));
}

TEST_F(Checks, ARedirectIsFollowedWhereChecksMayConnect) {
  const test::AnsweringServer other([](const std::string&) { return test::httpOk("somebody else"); });
  const test::AnsweringServer server([&other](const std::string& line) {
    if (line.starts_with("GET /moved")) return redirectTo("/health");
    if (line.starts_with("GET /round")) return redirectTo("/round");
    if (line.starts_with("GET /forbidden")) return redirectTo("http://127.0.0.2:1/");
    return line.starts_with("GET /away") ? redirectTo("http://" + other.address() + "/")
                                         : test::httpOk("fine");
  });
  const std::string url = "http://" + server.address();
  EXPECT_EQ(runWell(check(CheckKind::Http, url + "/moved")).output, "HTTP 200 OK: fine");
  EXPECT_EQ(runWell(check(CheckKind::Http, url + "/away")).output, "HTTP 200 OK: somebody else");
  EXPECT_EQ(run(check(CheckKind::Http, url + "/round")).output, "more than 10 redirects");
  rules_.targets = {"127.0.0.1"};
  EXPECT_THAT(run(check(CheckKind::Http, url + "/forbidden")).output, HasSubstr("[checks] targets"));
}

TEST_F(Checks, AResponseThatNeverEndsIsCutOffByTheDeadline) {
  const test::DrippingServer server(1ms);
  const CheckResult result =
      run(check(CheckKind::Http, "http://127.0.0.1:" + std::to_string(server.port()), 100ms));
  EXPECT_EQ(result.output, "no response within 100 ms");
  const test::AnsweringServer endless(
      [](const std::string&) { return "HTTP/1.1 200 OK\r\n\r\n" + std::string(100'000, 'x'); });
  EXPECT_EQ(runWell(check(CheckKind::Http, "http://" + endless.address())).output.size(), kMaxCheckOutput);
}

TEST_F(Checks, ATcpCheckWantsAConnection) {
  test::AnsweringServer server([](const std::string&) { return ""; });
  const std::string address = server.address();
  EXPECT_EQ(runWell(check(CheckKind::Tcp, address)).status, CheckStatus::Passing);
  EXPECT_EQ(runWell(check(CheckKind::Tcp, "localhost" + address.substr(address.find(':')))).status,
            CheckStatus::Passing);
  server.stop();
  EXPECT_THAT(run(check(CheckKind::Tcp, address)).output, HasSubstr("Connection refused"));
}

TEST_F(Checks, ABodyThatStandsStillDoesNotUseUpTheTimeout) {
  const net::Listening listening = net::listenOn({"127.0.0.1", 0}, 1);
  CheckSpec spec = check(CheckKind::Http, "http://127.0.0.1:" + std::to_string(listening.port), 1h);
  spec.interval = 1s;
  put(spec, CheckStatus::Critical);
  int client = -1;
  ASSERT_TRUE(test::eventually(
      [&] { return (client = ::accept(listening.sockets.front().descriptor(), nullptr, nullptr)) >= 0; }));
  const OwnedDescriptor open(client);
  const std::string_view begun = "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nfi";
  ASSERT_GT(::send(client, begun.data(), begun.size(), MSG_NOSIGNAL), 0);
  EXPECT_EQ(awaitNews().output, "HTTP 200 OK: fi");
}

TEST_F(Checks, ATargetMayBeForbidden) {
  const test::AnsweringServer server([](const std::string&) { return test::httpOk("fine"); });
  rules_.targets = {"127.0.0.2"};
  EXPECT_THAT(run(check(CheckKind::Http, "http://" + server.address())).output,
              HasSubstr("[checks] targets"));
}

TEST_F(Checks, AScriptGoesByItsExitCode) {
  CheckSpec script = check(CheckKind::Script, "/bin/sh");
  const auto runs = [&script](const std::string& text) {
    script.arguments = {"-c", text};
    return script;
  };
  EXPECT_EQ(runWell(runs("echo fine; echo too >&2")).output, "fine\ntoo\n");
  EXPECT_EQ(run(runs("exit 1")).status, CheckStatus::Warning);
  EXPECT_EQ(run(runs("exit 2")).output, "exit code 2");
  EXPECT_EQ(run(runs("kill -9 $$")).output, "killed by signal 9");
  EXPECT_THAT(run(check(CheckKind::Script, "/no/such/program")).output, HasSubstr("No such file"));
}

TEST_F(Checks, AScriptThatHangsIsKilledWithItsChildren) {
  const std::filesystem::path file =
      std::filesystem::temp_directory_path() / ("check-" + std::to_string(::getpid()));
  CheckSpec script = check(CheckKind::Script, "/bin/sh", 1000ms);
  script.arguments = {"-c", "sleep 1000 & echo $! > " + file.string() + "; wait"};
  pid_t child = 0;
  for (int attempt = 0; attempt < 10 && child == 0;
       ++attempt) {  // a busy disk can hold the script up for its whole time
    EXPECT_THAT(run(script).output, StartsWith("still running after 1000 ms"));
    std::ifstream(file) >> child;
  }
  std::filesystem::remove(file);
  ASSERT_GT(child, 0);
  EXPECT_TRUE(test::eventually([child] {
    std::string state;
    std::ifstream status("/proc/" + std::to_string(child) + "/stat");
    status >> state >> state >> state;
    return !status || state == "Z";  // nobody may be there to wait for it
  }));
}

TEST_F(Checks, ScriptsRunOnlyWhereTheyAreAllowed) {
  const CheckSpec script = check(CheckKind::Script, "/bin/true");
  EXPECT_THAT(run(script, CheckStatus::Passing, false).output,
              HasSubstr("[checks] registered_scripts = true"));
  rules_.scripts = false;
  EXPECT_THAT(run(script).output, HasSubstr("[checks] scripts = true"));
}

TEST_F(Checks, ACheckWithTlsWantsAKnownAuthorityAndTheRightName) {
  const test::TestAuthority authority;
  const test::Certificate own = authority.issue("web", {.commonName = "web", .hosts = "DNS:web.example"});
  const std::string address = "127.0.0.1:" + std::to_string(test::freePort());
  const test::Process server({{"/usr/bin/openssl", "s_server", "-www", "-accept", address, "-cert",
                               own.certificate, "-key", own.key},
                              authority.folder() / "log",
                              {}});
  CheckSpec spec = check(CheckKind::Http, "https://" + address + "/");
  const auto found = [&] { return run(spec, CheckStatus::Warning); };
  spec.anyCertificate = true;
  ASSERT_TRUE(test::eventually([&] { return found().status == CheckStatus::Passing; })) << found().output;

  spec.anyCertificate = false;
  spec.serverName = "web.example";
  EXPECT_THAT(found().output, StartsWith("TLS: ")) << "the CA is unknown";
  rules_.authorities = authority.file();
  EXPECT_THAT(found().output, StartsWith("HTTP 200"));
  spec.serverName.clear();
  EXPECT_THAT(found().output, StartsWith("TLS: ")) << "the certificate does not name the address";

  spec = check(CheckKind::Tcp, address);
  spec.tls = true;
  EXPECT_THAT(found().output, StartsWith("TLS: "));
  spec.serverName = "web.example";
  EXPECT_THAT(found().output, HasSubstr("success, with TLS"));
}

}  // namespace
}  // namespace clusterkit
