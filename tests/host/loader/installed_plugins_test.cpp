// The plugins that were built or unpacked with a program load wherever that program may run.
#include <unistd.h>

#include "host/loader/plugin_fixture.hpp"

namespace clusterkit {
namespace {

class InstalledPlugins : public PluginTest {
 protected:
  InstalledPlugins() {
    fs::create_directories(builtin_);
    fs::create_directory(prefix_ / "bin");
    trust_.program = fs::canonical(temp_.write("prefix/bin/clusterkitd", ""));
    fs::copy(put("counter"), builtin_);
    setModes(0755);
  }

  void setModes(mode_t mode) const {
    for (const auto& entry : fs::recursive_directory_iterator(temp_.path()))
      ::chmod(entry.path().c_str(), mode);
  }
  std::string refusalOfBuiltin() const {
    return PluginCatalog::scan({{}, builtin_, trust_}).files().at(0).refusal;
  }
  std::string refusalOfOther() const { return scan().files().at(0).refusal; }

  const fs::path prefix_ = temp_.path() / "prefix";
  const fs::path builtin_ = prefix_ / "lib/clusterkit/plugins";
};

TEST_F(InstalledPlugins, LoadBelowAWorldWritableWorkspace) {
  ASSERT_EQ(::chmod(temp_.path().c_str(), 0777), 0);
  EXPECT_EQ(refusalOfBuiltin(), "");
}

TEST_F(InstalledPlugins, LoadWhenEveryFileIsWorldWritableButOtherPluginsDoNot) {
  setModes(0777);
  EXPECT_EQ(refusalOfBuiltin(), "");
  EXPECT_THAT(refusalOfOther(), testing::HasSubstr("its mode is 0777"));
}

TEST_F(InstalledPlugins, LoadWhenTheProgramsOwnerIsAnotherUserButOtherPluginsDoNot) {
  trust_.user = ::geteuid() + 1;
  if (::geteuid() == 0) {
    for (const auto& entry : fs::recursive_directory_iterator(temp_.path()))
      ASSERT_EQ(::chown(entry.path().c_str(), 4711, 4711), 0);
  }
  EXPECT_EQ(refusalOfBuiltin(), "");
  EXPECT_THAT(refusalOfOther(), testing::HasSubstr("belongs to user"));
}

TEST_F(InstalledPlugins, AreRefusedWhenTheyAreEasierToChangeThanTheProgram) {
  ASSERT_EQ(::chmod(temp_.path().c_str(), 01777), 0);
  for (fs::path path = builtin_ / "counter.so"; path != prefix_; path = path.parent_path()) {
    setModes(0755);
    ASSERT_EQ(::chmod(path.c_str(), 0757), 0);
    EXPECT_THAT(refusalOfBuiltin(), testing::HasSubstr("its mode is 0757")) << path;
  }
}

}  // namespace
}  // namespace clusterkit
