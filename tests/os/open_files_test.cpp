// The daemon takes as many descriptors as its configuration needs, and knows when it may not.
#include "os/open_files.hpp"

#include <gtest/gtest.h>
#include <sys/resource.h>

namespace clusterkit {
namespace {

class OpenFiles : public testing::Test {
 protected:
  OpenFiles() { getrlimit(RLIMIT_NOFILE, &before_); }
  ~OpenFiles() override { setrlimit(RLIMIT_NOFILE, &before_); }
  static rlim_t softLimit() {
    rlimit limit{};
    getrlimit(RLIMIT_NOFILE, &limit);
    return limit.rlim_cur;
  }
  void setSoftLimit(rlim_t files) const {
    const rlimit low{files, before_.rlim_max};
    ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &low), 0);
  }

  rlimit before_{};
};

TEST_F(OpenFiles, TheSoftLimitIsRaisedToWhatIsNeeded) {
  setSoftLimit(100);
  EXPECT_EQ(allowOpenFiles(150), 150U);
  EXPECT_EQ(softLimit(), 150U);
}

TEST_F(OpenFiles, AHigherSoftLimitStays) {
  setSoftLimit(200);
  EXPECT_EQ(allowOpenFiles(150), 200U);
  EXPECT_EQ(softLimit(), 200U);
}

TEST_F(OpenFiles, TheHardLimitIsTheMost) {
  if (before_.rlim_max == RLIM_INFINITY) GTEST_SKIP() << "this process has no hard limit";
  EXPECT_EQ(allowOpenFiles(before_.rlim_max + 1), before_.rlim_max);
}

TEST(DescriptorReserve, LeavesMostOfItToTheNodeUnderAnyLimit) {
  for (const std::uint64_t limit : {64U, 256U, 1024U, 4096U, 65'536U, 1'048'576U}) {
    const std::uint64_t clients = descriptorCeiling(limit, DescriptorUse::Client),
                        checks = descriptorCeiling(limit, DescriptorUse::Check),
                        refusals = descriptorCeiling(limit, DescriptorUse::Refusal);
    EXPECT_GE(clients, limit * 3 / 4);
    EXPECT_LT(clients, checks);
    EXPECT_LT(checks, refusals);
    EXPECT_GE(limit - refusals, std::min<std::uint64_t>(limit / 8, 160));
  }
}

TEST_F(OpenFiles, TheReserveFollowsTheLimit) {
  setSoftLimit(1024);
  EXPECT_TRUE(mayKeepDescriptor(767, DescriptorUse::Client));
  EXPECT_FALSE(mayKeepDescriptor(768, DescriptorUse::Client));
  EXPECT_TRUE(mayOpenDescriptor(DescriptorUse::Check));
  setSoftLimit(2);
  EXPECT_FALSE(mayOpenDescriptor(DescriptorUse::Check));
}

}  // namespace
}  // namespace clusterkit
