// Certificates, keys and authorities that change while the nodes run.
#include <fstream>

#include "tls_network.hpp"

namespace clusterkit::tls_transport {
namespace {

class TlsReload : public TlsNetwork {
 protected:
  // With files of its own.
  Node& start(std::uint64_t member) {
    const std::string name = "node-" + std::to_string(member);
    const std::string authorities = (net.authority().folder() / (name + ".authorities")).string();
    std::filesystem::copy_file(net.authority().file(), authorities);
    return net.start(member, {{"authorities", authorities}});
  }
  static void write(const Node& node, const std::string& option, const std::string& text) {
    std::ofstream(node.options().at(option)) << text;
  }
  static void give(const Node& node, const test::Certificate& files) {
    write(node, "certificate", test::readFile(files.certificate));
    write(node, "key", test::readFile(files.key));
  }
  bool logsOnceMore(const Node& node, const std::string& event) {
    const auto before = timesLogged(node, event);
    return soon(node, [&] { return timesLogged(node, event) > before; });
  }
  bool takesFiles(const Node& node) { return logsOnceMore(node, "transport_files_read"); }
  // A new connection shows what is in use.
  bool talksWithNewNode(Node& node) {
    Node& fresh = net.start(++newest_);
    fresh.setPeers({node.asPeer()});
    node.setPeers({fresh.asPeer()});
    return passes(node, fresh) && passes(fresh, node);
  }

 private:
  std::uint64_t newest_ = 100;
};

TEST_F(TlsReload, ARenewedCertificateIsOfTheSameMemberAndCutsNoConnection) {
  Node &a = start(1), &b = start(2);
  net.connect({&a, &b});
  net.authority().issue("node-2");
  ASSERT_TRUE(takesFiles(b));
  EXPECT_TRUE(passes(a, b) && passes(b, a));
  EXPECT_EQ(a.stats(2).connects, 1U);
  EXPECT_TRUE(talksWithNewNode(b));
}

TEST_F(TlsReload, WrongFilesAreLoggedOnceAndTheOldOnesStay) {
  Node& a = start(1);
  const test::TestAuthority foreign("Foreign authority");
  const auto content = [&](const char* option) { return test::readFile(a.options().at(option)); };
  const Options good{{"certificate", content("certificate")},
                     {"key", content("key")},
                     {"authorities", content("authorities")}};
  const auto issued = [&](const test::TestAuthority::Wish& wish) {
    return net.authority().issue("next", wish);
  };
  const std::map<std::string, std::function<void()>> faults{
      {"half a certificate", [&] { write(a, "certificate", good.at("certificate").substr(0, 200)); }},
      {"an empty key", [&] { write(a, "key", ""); }},
      {"no authorities", [&] { std::filesystem::remove(a.options().at("authorities")); }},
      {"another key", [&] { write(a, "key", test::readFile(issued({.commonName = "node-1"}).key)); }},
      {"another name", [&] { give(a, issued({.commonName = "node-9"})); }},
      {"expired", [&] { give(a, issued({.commonName = "node-1", .endsIn = -60})); }},
      {"not valid yet", [&] { give(a, issued({.commonName = "node-1", .beginsIn = 1800})); }},
      {"of another authority", [&] { give(a, foreign.issue("node-1")); }},
      {"other authorities", [&] { write(a, "authorities", test::readFile(foreign.file())); }}};
  std::ptrdiff_t refusals = 0;
  for (const auto& [what, commit] : faults) {
    commit();
    ASSERT_TRUE(logsOnceMore(a, "transport_files_refused")) << what;
    int looks = 0;
    soon(a, [&] { return ++looks > 3; });
    EXPECT_EQ(timesLogged(a, "transport_files_refused"), ++refusals) << what;
    EXPECT_TRUE(talksWithNewNode(a)) << what;
    for (const auto& [option, text] : good) write(a, option, text);
    ASSERT_TRUE(takesFiles(a)) << what;
  }
}

TEST_F(TlsReload, NodesMoveToAnotherAuthorityAndDropTheOneThatStaysBehind) {
  Node &a = start(1), &b = start(2), &behind = start(3);
  net.connect({&a, &b, &behind});
  ASSERT_TRUE(passes(behind, a));
  const test::TestAuthority next("Next authority");
  for (Node* node : {&a, &b, &behind}) {
    write(*node, "authorities", test::readFile(net.authority().file()) + test::readFile(next.file()));
    ASSERT_TRUE(takesFiles(*node));
  }
  for (Node* node : {&a, &b}) {
    give(*node, next.issue("node-" + std::to_string(node->member())));
    ASSERT_TRUE(takesFiles(*node));
  }
  EXPECT_TRUE(passes(a, behind) && passes(behind, a));
  for (Node* node : {&a, &b}) {
    write(*node, "authorities", test::readFile(next.file()));
    ASSERT_TRUE(takesFiles(*node));
  }
  ASSERT_TRUE(until([&] { return !a.sees(3) && !b.sees(3) && !behind.sees(1) && !behind.sees(2); }));
  const std::uint64_t heard = a.stats(3).received;
  ASSERT_EQ(behind.send(1, "still here"), CK_OK);
  EXPECT_TRUE(passes(a, b) && passes(b, a));
  EXPECT_EQ(a.stats(3).received, heard);
}

}  // namespace
}  // namespace clusterkit::tls_transport
