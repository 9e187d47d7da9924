// Files that change while a server uses them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "tls/client_contexts.hpp"
#include "tls/server_context.hpp"
#include "tls/two_ends.hpp"

namespace clusterkit::tls::test {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using testing::HasSubstr;
using News = ServerContext::News;

class TlsChange : public testing::Test {
 protected:
  ServerContext contextOf(const Certificate& own) {
    return {filesOf(own), ClientCertificates::None, [this](const auto& news) { news_.push_back(news); }};
  }
  // A second later.
  ServerContext::Time later() { return now_ += 1s; }

  TestAuthority authority_;
  std::vector<News> news_;
  ServerContext::Time now_ = std::chrono::steady_clock::now();
};

TEST_F(TlsChange, IsTakenOnceAndAtMostASecondLate) {
  ServerContext context = contextOf(authority_.issue("own"));
  const auto before = context.at(later());
  authority_.issue("own");
  EXPECT_EQ(context.at(now_ + 999ms), before);
  const auto after = context.at(later());
  EXPECT_NE(after, before);
  EXPECT_EQ(context.at(later()), after);
  ASSERT_EQ(news_.size(), 1U);
  EXPECT_EQ(news_[0].what, News::What::Taken);
}

TEST_F(TlsChange, ToFilesThatCannotBeUsedLeavesTheOldOnesInForceAndIsReportedOnce) {
  const Certificate own = authority_.issue("own");
  ServerContext context = contextOf(own);
  const auto before = context.at(later());
  fs::remove(own.key);
  EXPECT_EQ(context.at(later()), before);
  EXPECT_EQ(context.at(later()), before);
  ASSERT_EQ(news_.size(), 1U);
  EXPECT_EQ(news_[0].what, News::What::Refused);
  EXPECT_THAT(news_[0].text, HasSubstr(own.key + ": No such file"));
  authority_.issue("own");
  EXPECT_NE(context.at(later()), before);
}

TEST_F(TlsChange, OfWhatALinkLeadsToCounts) {
  const Certificate one = authority_.issue("one"), two = authority_.issue("two");
  const fs::path directory = authority_.folder();
  const auto lead = [&](const std::string& name, const std::string& file) {
    fs::create_symlink(file, directory / "next");
    fs::rename(directory / "next", directory / name);
    return (directory / name).string();
  };
  const Certificate links{lead("tls.crt", one.certificate), lead("tls.key", one.key)};
  ServerContext context = contextOf(links);
  const auto before = context.at(later());
  lead("tls.crt", two.certificate);
  lead("tls.key", two.key);
  EXPECT_NE(context.at(later()), before);
}

TEST_F(TlsChange, ReachesTheNextConnectionOfAClient) {
  const Files files = filesOf(authority_.issue("own"), authority_.file());
  const auto before = clientContext(files);
  EXPECT_EQ(clientContext(files), before);
  authority_.issue("own");
  EXPECT_NE(clientContext(files), before);
}

}  // namespace
}  // namespace clusterkit::tls::test
