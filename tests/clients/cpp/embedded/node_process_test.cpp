// How an embedded node shares a process with its program: failures, the log, signals and forks.
#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <future>

#include "library_node.hpp"
#include "net/listening.hpp"
#include "os/pipe.hpp"
#include "support/eventually.hpp"

namespace clusterkit::test {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

TEST_F(LibraryNode, StopsAndNotifiesItsProgramWhenItIsRemoved) {
  Node a(real("a", 0));
  std::promise<NodeError> failed;
  std::atomic<bool> logged = false;
  NodeOptions chosen = joining("b", a);
  chosen.onFailure = [&](const NodeError& error) { failed.set_value(error); };
  chosen.log = [&](std::string_view level, std::string_view line) {
    if (level == "error" && line.find("node_failed") != std::string_view::npos) logged = true;
  };
  Node b(chosen);
  ASSERT_TRUE(startAll({&a, &b}));
  auto failure = failed.get_future();
  ASSERT_TRUE(eventually([&] {
    http(httpPortOf(a), {.method = "DELETE", .target = "/v1/nodes/b?lose_last_copies=true"});
    return failure.wait_for(100ms) == std::future_status::ready;
  }));
  EXPECT_STREQ(failure.get().what(), "removed from the cluster");
  EXPECT_TRUE(eventually([&] { return logged.load(); }));
  EXPECT_NE(httpGet(httpPortOf(b), "/livez").status, 200);
  EXPECT_EQ(errorOf([&] { b.listData(""); }), "the node has failed: removed from the cluster");
}

TEST_F(LibraryNode, KeepsServingWhenItsLoggerBlocksOrThrows) {
  std::promise<void> release;
  std::string lines;
  NodeOptions chosen = options();
  chosen.settings["log.level"] = "info";
  chosen.settings["log.format"] = "json";
  chosen.onFailure = [](const NodeError& error) { ADD_FAILURE() << error.what(); };
  chosen.log = [&, released = release.get_future().share()](std::string_view, std::string_view line) {
    released.wait();
    if (lines.append(line) == line) throw std::runtime_error("the first line is lost");
  };
  {
    Node node(chosen);
    EXPECT_TRUE(startAll({&node}));
    EXPECT_NO_THROW(node.setData("k", "v"));
    release.set_value();
  }
  EXPECT_THAT(lines, HasSubstr(R"("event":"log_lines_dropped","lines":1})"));
  EXPECT_THAT(lines, HasSubstr(R"("event":"stopped")"));
  chosen.settings["log.file"] = directory_.path() / "node.log";
  EXPECT_THAT(errorOf([&] { const Node node(chosen); }), HasSubstr("allowed: one of the two"));
}

TEST_F(LibraryNode, NamesItsOptionsAsTheSourceOfABadSetting) {
  for (const char* key : {"log.level", "level", "node.id", "unknown.key"}) {
    NodeOptions chosen = options();
    chosen.settings[key] = "loud";
    const std::string error = errorOf([&] { const Node node(chosen); });
    EXPECT_THAT(error, HasSubstr("NodeOptions"));
    EXPECT_THAT(error, testing::Not(HasSubstr("--set")));
  }
}

TEST_F(LibraryNode, PassesScriptChecksWhenTheProgramIgnoresOrReapsChildren) {
  const sighandler_t reapAll = [](int) {
    const int error = errno;
    while (::waitpid(-1, nullptr, WNOHANG) > 0) continue;
    errno = error;
  };
  for (const sighandler_t handler : {SIG_IGN, reapAll}) {
    const sighandler_t before = ::signal(SIGCHLD, handler);
    NodeOptions chosen = real(handler == reapAll ? "reaps" : "ignores", 0);
    chosen.settings.insert({{"checks.scripts", "true"},
                            {"service.web.address", "127.0.0.1:1"},
                            {"service.web.check", "script"},
                            {"service.web.check_command", "/bin/true"},
                            {"service.web.interval", "200ms"}});
    Node node(chosen);
    EXPECT_TRUE(startAll({&node}));
    EXPECT_TRUE(eventually([&] {
      return httpGet(httpPortOf(node), "/v1/services/web").body.find("exit code 0") != std::string::npos;
    }));
    node.stop();
    ::signal(SIGCHLD, before);
  }
}

TEST_F(LibraryNode, RestartsWhileAForkedChildOfTheProgramRuns) {
  NodeOptions chosen = real("a", freePort());
  for (const char* key : {"consul.listen", "dns.listen"})
    chosen.settings[key] = "127.0.0.1:" + std::to_string(freePort());
  auto node = std::make_unique<Node>(chosen);
  ASSERT_TRUE(startAll({node.get()}));
  // The program's own descriptors resemble those of the node.
  const net::Listening ownPort = net::listenOn({"127.0.0.2", httpPortOf(*node)}, 1);
  const OwnedDescriptor ownFile(::creat((directory_.path() / "a/store-of-program").c_str(), 0600));
  Pipe toParent = makePipe(), toChild = makePipe();
  char byte = 0;
  const pid_t child = ::fork();
  if (child == 0) {
    ::alarm(120);
    node->stop();
    node.reset();
    const bool keepsOwn =
        ::listen(ownPort.sockets[0].descriptor(), 1) == 0 && ::ftruncate(ownFile.get(), 1) == 0;
    toChild.write.close();
    toParent.write.close();
    ::_exit(::read(toChild.read.get(), &byte, 1) == 0 && keepsOwn ? 0 : 1);
  }
  toParent.write.close();
  ASSERT_EQ(::read(toParent.read.get(), &byte, 1), 0);
  node->setData("k", "v");
  EXPECT_EQ(httpGet(httpPortOf(*node), "/v1/kv/k").body, "v");
  node.reset();
  Node again(chosen);
  ASSERT_TRUE(startAll({&again}));
  EXPECT_TRUE(again.getData("k"));
  toChild.write.close();
  int status = -1;
  ASSERT_EQ(::waitpid(child, &status, 0), child);
  EXPECT_EQ(status, 0);
}

}  // namespace
}  // namespace clusterkit::test
