// What a hook is told about the node on which it runs.
#include "e2e/support/hooked_cluster.hpp"

namespace clusterkit::test {
namespace {

using OwnNode = HookedCluster;

TEST_F(OwnNode, ScriptsAndLuaKnowItsIdAndAddressAlsoInIsolation) {
  const std::string says = "echo \"$CLUSTERKIT_SINK on $CLUSTERKIT_NODE at $CLUSTERKIT_ADDRESS\"";
  const Hook script(cluster_.folder(), "script", says);
  const auto lua = cluster_.folder() / "hook.lua";
  std::ofstream(lua)
      << "function on_event() print('lua on '..CLUSTERKIT_NODE..' at '..CLUSTERKIT_ADDRESS) end";
  const TestNode& node = cluster_.addStarted(script.settings("inline") + script.settings("isolated") +
                                             Settings{{"sink.inline.events", "node_join"},
                                                      {"sink.isolated.events", "node_join"},
                                                      {"sink.isolated.isolation", "process"},
                                                      {"sink.lua.plugin", "script"},
                                                      {"sink.lua.mode", "lua"},
                                                      {"sink.lua.events", "node_join"},
                                                      {"sink.lua.script", lua.string()}});
  for (const std::string name : {"inline", "isolated", "lua"}) {
    const std::string line = name + " on node-1 at 127.0.0.1:" + std::to_string(node.port());
    EXPECT_TRUE(eventually([&] { return node.log().find(line) != std::string::npos; })) << line;
  }
}

}  // namespace
}  // namespace clusterkit::test
