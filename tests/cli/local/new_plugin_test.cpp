// `clusterkit new sink NAME` and `new store NAME`: what they write, and what they refuse.
#include "cli/local/new_plugin.hpp"

#include <gmock/gmock.h>

#include "cli/common/commands.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::cli {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class NewPlugin : public testing::Test {
 protected:
  std::string refusalOf(const std::string& name, std::string_view example = "sink-file") {
    try {
      writePluginProject(pluginTemplate(example), name, parent_.path());
      return "";
    } catch (const UsageError& error) {
      return error.what();
    }
  }
  std::string text(const std::string& file) const { return test::readFile(parent_.path() / file); }

  test::TempDir parent_;
};

TEST_F(NewPlugin, WritesTheExampleUnderAnotherName) {
  EXPECT_THAT(writePluginProject(pluginTemplate("sink-file"), "audit", parent_.path()),
              ElementsAre("CMakeLists.txt", "README.md", "audit.cpp", "audit.ini"));
  EXPECT_THAT(text("audit/CMakeLists.txt"),
              HasSubstr("clusterkit_add_plugin(audit KIND sink SOURCES audit.cpp "));
  EXPECT_THAT(text("audit/audit.cpp"), HasSubstr("CK_SINK(FileSink, \"audit\","));
  EXPECT_THAT(text("audit/audit.ini"), HasSubstr("[sink.audit]\nplugin = audit\n"));
  EXPECT_THAT(text("audit/audit.ini"), HasSubstr("\nisolation = process\n"));
  for (const char* file : {"CMakeLists.txt", "README.md", "audit.cpp", "audit.ini"})
    EXPECT_THAT(text(std::string("audit/") + file), Not(HasSubstr("sink-file"))) << file;
}

TEST_F(NewPlugin, WritesItInC) {
  EXPECT_THAT(writePluginProject(pluginTemplate("sink-file-c"), "audit", parent_.path()),
              ElementsAre("CMakeLists.txt", "README.md", "audit.c", "audit.ini"));
  EXPECT_THAT(text("audit/audit.c"), HasSubstr("CK_C_SINK(\"audit\","));
}

TEST_F(NewPlugin, WritesASinkInRustWithItsFolderOfSources) {
  EXPECT_THAT(
      writePluginProject(pluginTemplate("sink-file-rust"), "audit", parent_.path()),
      ElementsAre("Cargo.toml", "README.md", "rustfmt.toml", "audit.ini", "src/clusterkit.rs", "src/lib.rs"));
  EXPECT_THAT(text("audit/src/lib.rs"), HasSubstr("\"audit\","));
}

TEST_F(NewPlugin, WritesAStoreUnlessOneOfItsNameIsShipped) {
  EXPECT_EQ(refusalOf("sqlite", "store-lmdb"),
            "new store 'sqlite': a store of that name comes with ClusterKit; choose another");
  EXPECT_THAT(writePluginProject(pluginTemplate("store-lmdb"), "script", parent_.path()),
              ElementsAre("CMakeLists.txt", "README.md", "script.cpp", "script.ini"));
}

TEST_F(NewPlugin, TakesEveryNameThatAPluginCanHave) {
  for (const std::string name :
       {"a", "7", "my-sink-2", "sink-file-of-mine", "a1234567890123456789012345678901"})
    EXPECT_EQ(refusalOf(name), "");
  EXPECT_THAT(text("sink-file-of-mine/sink-file-of-mine.cpp"), HasSubstr("\"sink-file-of-mine\""));
}

TEST_F(NewPlugin, RefusesOtherNamesAndWritesNothing) {
  for (const std::string name : {"", "Audit", "my_sink", "a.b", "../a", "a/b", "-a", "ä", "a b", "a\n",
                                 "a12345678901234567890123456789012"}) {
    EXPECT_THAT(refusalOf(name), HasSubstr("expected a name of 1 to 32 of a-z, 0-9 and -")) << name;
    EXPECT_TRUE(std::filesystem::is_empty(parent_.path())) << name;
  }
  for (const std::string name : {"test", "all", "install"})
    EXPECT_THAT(refusalOf(name), HasSubstr("CMake keeps that name")) << name;
  for (const std::string name : {"script", "webhook"})
    EXPECT_THAT(refusalOf(name), HasSubstr("comes with ClusterKit")) << name;
}

TEST_F(NewPlugin, TouchesNothingThatExists) {
  std::filesystem::create_directory(parent_.path() / "audit");
  parent_.write("note", "mine");
  std::filesystem::create_symlink("nowhere", parent_.path() / "dangling");
  for (const std::string name : {"audit", "note", "dangling"})
    EXPECT_THAT(refusalOf(name), HasSubstr("exists already"));
  EXPECT_TRUE(std::filesystem::is_empty(parent_.path() / "audit"));
  EXPECT_EQ(text("note"), "mine");
}

}  // namespace
}  // namespace clusterkit::cli
