// A node inside a program runs sinks in processes of their own, without clusterkitd.
#include <gtest/gtest.h>
#include <signal.h>
#include <clusterkit/node.hpp>

#include "support/eventually.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::test {
namespace {

TEST(EmbeddedSink, RunsIsolatedAlsoWhenTheProgramIgnoresItsChildren) {
  const TempDir directory;
  const auto audit = directory.path() / "audit";
  NodeOptions options{.nodeId = "inside", .httpListen = "127.0.0.1:0"};
  options.pluginPath = {CLUSTERKIT_PLUGINS};
  options.settings = {{"node.data_dir", (directory.path() / "data").string()},
                      {"log.level", "error"},
                      {"plugins.store", "memory"},
                      {"plugins.transport", "inproc"},
                      {"sink.audit.plugin", "file"},
                      {"sink.audit.path", audit.string()},
                      {"sink.audit.isolation", "process"}};
  const auto before = ::signal(SIGCHLD, SIG_IGN);
  {
    Node node(options);
    node.start();
    EXPECT_TRUE(eventually([&] { return readFile(audit).find("node_join") != std::string::npos; }));
    EXPECT_EQ(readFile("/proc/self/maps").find("hooks-file"), std::string::npos);
  }
  ::signal(SIGCHLD, before);
}

}  // namespace
}  // namespace clusterkit::test
