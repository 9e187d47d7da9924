// No check delays or fails another one, and none leaves a process.
#include <signal.h>
#include <sys/resource.h>

#include <filesystem>
#include <fstream>
#include <future>

#include "os/open_files.hpp"
#include "services/checks/running_checks.hpp"
#include "support/answering_server.hpp"
#include "support/full_listener.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::test {
namespace {

bool hasEnded(pid_t process) {
  std::string state;
  std::ifstream status("/proc/" + std::to_string(process) + "/stat");
  status >> state >> state >> state;
  return !status || state == "Z";  // nobody may be there to wait for it
}

pid_t awaitNumberIn(const std::filesystem::path& file) {
  pid_t process = 0;
  EXPECT_TRUE(eventually([&] { return static_cast<bool>(std::ifstream(file) >> process); }));
  return process;
}

TEST_F(Checks, SixHundredThatHangDelayNoOther) {
  ASSERT_GE(allowOpenFiles(1024), 1024u);
  const FullListener silent;
  CheckSpec hangs = check(CheckKind::Tcp, "127.0.0.1:" + std::to_string(silent.port()), 1h);
  for (int i = 0; i < 600; ++i) {
    hangs.id = "hangs " + std::to_string(i);
    put(hangs);
  }
  AnsweringServer web([](const std::string&) { return httpOk("fine"); });
  const CheckSpec other = check(CheckKind::Http, "http://" + web.address());
  put(other, CheckStatus::Warning);
  EXPECT_EQ(awaitNews().status, CheckStatus::Passing);
  web.stop();
  EXPECT_TRUE(eventually([&] { return awaitNews().status == CheckStatus::Critical; }));
  EXPECT_EQ(log_.delays, 0);
}

TEST_F(Checks, WithoutDescriptorsKeepTheirStatusAndTheNodeSaysSo) {
#ifdef __SANITIZE_ADDRESS__
  GTEST_SKIP() << "the sanitizer needs descriptors of its own";
#endif
  AnsweringServer gone([](const std::string&) { return ""; });
  gone.stop();
  put(check(CheckKind::Ttl, ""));  // the runner has seen the usual limit
  rlimit usual{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &usual), 0);
  const rlimit none{0, usual.rlim_max};
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &none), 0);
  CheckSpec tcp = check(CheckKind::Tcp, gone.address()), script = shell("exit 2");
  tcp.id = "tcp";
  script.id = "script";
  loop_.call([&] {
    for (const CheckSpec& spec : {tcp, script})
      runner_->put({"web", std::make_shared<CheckSpec>(spec), CheckStatus::Passing, true});
  });
  const bool said = eventually([&] { return log_.delays == 1; });
  const bool kept = !news("tcp") && !news("script");
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &usual), 0);
  EXPECT_TRUE(said);
  EXPECT_TRUE(kept);
  EXPECT_THAT(awaitNews("tcp").output, testing::HasSubstr("Connection refused"));
  EXPECT_EQ(awaitNews("script").output, "exit code 2");
}

bool noScriptRunIsLeft() {
  for (const auto& thread : std::filesystem::directory_iterator("/proc/self/task"))
    if (std::string name; std::ifstream(thread.path() / "comm") >> name && name == "ck-check-run")
      return false;
  return true;
}

TEST_F(Checks, ARunWaitsWhileOnlyReservedDescriptorsAreFree) {
  ASSERT_TRUE(eventually(noScriptRunIsLeft));  // The run of an earlier test would free descriptors later.
  AnsweringServer gone([](const std::string&) { return ""; });
  gone.stop();
  put(check(CheckKind::Ttl, ""));  // the runner has seen the usual limit
  rlimit usual{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &usual), 0);
  const rlimit low{256, usual.rlim_max};
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &low), 0);
  std::vector<std::ifstream> others;
  while (mayOpenDescriptor(DescriptorUse::Check)) others.emplace_back("/dev/null");
  CheckSpec tcp = check(CheckKind::Tcp, gone.address());
  tcp.id = "tcp";
  loop_.call([&] { runner_->put({"web", std::make_shared<CheckSpec>(tcp), CheckStatus::Passing, true}); });
  EXPECT_TRUE(eventually([&] { return log_.delays == 1; }));
  EXPECT_FALSE(news("tcp"));
  others.clear();
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &usual), 0);
  EXPECT_THAT(awaitNews("tcp").output, testing::HasSubstr("Connection refused"));
}

TEST_F(Checks, AScriptThatEndsLeavesNoProcessInAnotherGroup) {
  const TempDir directory;
  const std::string file = directory.path() / "child";
  runWell(shell("[ -s " + file + " ] && exit; timeout 1000 sh -c 'echo $$ >" + file +
                "; exec sleep 1000' & until [ -s " + file + " ]; do sleep 0.01; done"));
  EXPECT_TRUE(eventually([child = awaitNumberIn(file)] { return hasEnded(child); }));
}

TEST_F(Checks, AScriptThatIsStoppedTakesAChildInAnotherSessionAlong) {
  const TempDir directory;
  const std::string file = directory.path() / "child";
  put(shell("setsid -fw sh -c 'echo $$ >" + file + "; exec sleep 1000'; true", 1h));
  const pid_t child = awaitNumberIn(file);
  stop();
  EXPECT_TRUE(eventually([child] { return hasEnded(child); }));
}

// The name "slow N" hangs until the end of the story.
class CheckedNames : public testing::Test {
 protected:
  CheckedNames() {
    const auto lookup = [released = release_.get_future().share(), asked = asked_](const Address& server) {
      ++*asked;
      if (server.host.starts_with("slow")) released.wait();
      return net::lookUp({"192.0.2.1", server.port});
    };
    loop_.call([&] { names_ = std::make_unique<HostLookup>(loop_.loop(), lookup); });
  }
  ~CheckedNames() override {
    loop_.call([this] { names_.reset(); });
  }

  std::future<HostLookup::Found> find(const Address& server, CheckPace pace = CheckPace::Untried) {
    const auto found = std::make_shared<std::promise<HostLookup::Found>>();
    const auto done = [found](HostLookup::Found host) { found->set_value(std::move(host)); };
    auto future = found->get_future();
    loop_.call([&] { names_->find({server, pace, lifetime_.watch(), done}); });
    return future;
  }

  std::promise<void> release_;  // its end releases the lookups, too: then the loop is gone
  const std::shared_ptr<std::atomic<int>> asked_ = std::make_shared<std::atomic<int>>(0);
  Lifetime lifetime_;
  RunningLoop loop_;
  std::unique_ptr<HostLookup> names_;
};

TEST_F(CheckedNames, ThatHangKeepNoOtherNameWaiting) {
  for (int i = 0; i < 100; ++i) find({"slow " + std::to_string(i), 80});
  EXPECT_EQ(toString(find({"web", 81}).get().addresses.at(0)), "192.0.2.1:81");
}

TEST_F(CheckedNames, AreLookedUpOnceForAllChecksThatWait) {
  auto first = find({"slow", 80}), second = find({"slow", 81});
  release_.set_value();
  EXPECT_EQ(first.get().addresses.at(0).port(), 80);
  EXPECT_EQ(second.get().addresses.at(0).port(), 81);
  EXPECT_EQ(*asked_, 1);
}

TEST_F(CheckedNames, ThatHangLeaveThreadsToTheOthers) {
  loop_.call([this] { names_->limit(8); });
  for (int i = 0; i < 6; ++i) find({"slow " + std::to_string(i), 80}, CheckPace::Slow);
  EXPECT_TRUE(find({"slow too", 80}, CheckPace::Slow).get().shortage);
  EXPECT_EQ(find({"new", 80}, CheckPace::Untried).get().addresses.size(), 1u);
}

}  // namespace
}  // namespace clusterkit::test
