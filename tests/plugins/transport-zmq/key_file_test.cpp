// The key that a node makes for itself.
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include "support/temp_dir.hpp"
#include "zmq_network.hpp"

namespace clusterkit::zmq {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

class KeyFile : public ZmqNetwork {
 protected:
  std::string keyAfterAStart() {
    Node& node = net.start(1, options);
    const std::string key = node.key();
    net.destroy(node);
    return key;
  }
  std::string content() const {
    std::ifstream file(path);
    return {std::istreambuf_iterator<char>(file), {}};
  }

  const test::TempDir directory;
  const fs::path path = directory.path() / "transport.key";
  const Options options{{"key_file", path.string()}};
};

TEST_F(KeyFile, IsMadeAtTheFirstStartForItsOwnerAlone) {
  const std::string key = keyAfterAStart();
  EXPECT_EQ(key.size(), 40u);
  struct stat made {};
  ASSERT_EQ(::stat(path.c_str(), &made), 0);
  EXPECT_EQ(made.st_mode & 0777, 0600u);
  EXPECT_EQ(keyAfterAStart(), key);
}

TEST_F(KeyFile, IsWholeAfterACrashThatCutItsWritingOff) {
  std::ofstream(path.string() + ".new") << "half a ke";
  const std::string key = keyAfterAStart();
  EXPECT_EQ(key.size(), 40u);
  EXPECT_EQ(keyAfterAStart(), key);
  EXPECT_FALSE(fs::exists(path.string() + ".new"));
}

TEST_F(KeyFile, IsRefusedByNameWhenDamagedAndStaysAsItIs) {
  for (const std::string damaged : {"", "half a ke", "\n"}) {
    std::ofstream(path) << damaged;
    fs::permissions(path, fs::perms::owner_read | fs::perms::owner_write);
    const Node::Started started = net.make(1, options).start();
    EXPECT_NE(started.status, CK_OK);
    EXPECT_THAT(started.error, HasSubstr(path.string()));
    EXPECT_EQ(content(), damaged);
  }
}

TEST_F(KeyFile, IsRefusedWhenEverybodyOnTheMachineMayReadIt) {
  const std::string key = keyAfterAStart();
  fs::permissions(path, fs::perms::others_read, fs::perm_options::add);
  const Node::Started started = net.make(1, options).start();
  EXPECT_EQ(started.status, CK_DENIED);
  EXPECT_THAT(started.error, testing::AllOf(HasSubstr(path.string()), HasSubstr("0640")));
  fs::permissions(path, fs::perms::owner_read | fs::perms::owner_write | fs::perms::group_read);
  EXPECT_EQ(keyAfterAStart(), key) << "the group may";
}

TEST_F(KeyFile, ThatCannotBeMadeIsNamed) {
  const std::string nowhere = (directory.path() / "none" / "transport.key").string();
  const Node::Started started = net.make(1, {{"key_file", nowhere}}).start();
  EXPECT_EQ(started.status, CK_IO);
  EXPECT_THAT(started.error, HasSubstr(nowhere));
}

TEST_F(KeyFile, IsNoSecondKeyBesideSecretKey) {
  EXPECT_THROW(net.make(1, {{"key_file", path.string()}, {"secret_key", test::newKeys().secretKey}}),
               std::runtime_error);
  EXPECT_THROW(net.make(1, {{"plain_peers", "true"}}), std::runtime_error);
}

}  // namespace
}  // namespace clusterkit::zmq
