#include "base/lease_table.hpp"

#include <gtest/gtest.h>

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

class LeaseTableWithOneLease : public testing::Test {
 protected:
  LeaseTableWithOneLease() { leases_.set("ann", start_ + 10s); }
  std::string expiredAt(Duration time) { return leases_.takeExpired(start_ + time).value_or("none"); }

  const MonotonicTime start_{1h};
  LeaseTable leases_;
};

TEST_F(LeaseTableWithOneLease, ReturnsEachExpiredLeaseOnceInTheOrderOfDeadlines) {
  leases_.set("bob", start_ + 5s);
  EXPECT_EQ(leases_.nextExpiry(), start_ + 5s);
  EXPECT_EQ(expiredAt(4s), "none");
  EXPECT_EQ(expiredAt(10s), "bob");
  EXPECT_EQ(expiredAt(10s), "ann");
  EXPECT_EQ(expiredAt(1h), "none");
  EXPECT_EQ(leases_.nextExpiry(), MonotonicTime::max());
}

TEST_F(LeaseTableWithOneLease, RenewsALeaseUntilItIsTaken) {
  EXPECT_TRUE(leases_.renew("ann", start_ + 20s));
  EXPECT_EQ(expiredAt(19s), "none");
  EXPECT_EQ(expiredAt(20s), "ann");
  EXPECT_FALSE(leases_.renew("ann", start_ + 30s));
  EXPECT_EQ(leases_.nextExpiry(), MonotonicTime::max());
}

TEST_F(LeaseTableWithOneLease, RefusesRenewalsWhileAnEndWaitsForItsRetry) {
  ASSERT_EQ(expiredAt(10s), "ann");
  leases_.retryEnd("ann", start_ + 11s);
  EXPECT_FALSE(leases_.renew("ann", start_ + 30s));
  EXPECT_EQ(expiredAt(11s), "ann");
}

TEST_F(LeaseTableWithOneLease, IgnoresARetryWhenTheKeyHasANewLease) {
  ASSERT_EQ(expiredAt(10s), "ann");
  leases_.erase("ann");
  leases_.set("ann", start_ + 30s);
  leases_.retryEnd("ann", start_ + 11s);
  EXPECT_EQ(leases_.nextExpiry(), start_ + 30s);
  EXPECT_TRUE(leases_.renew("ann", start_ + 40s));
}

TEST_F(LeaseTableWithOneLease, ForgetsDeadlinesAndEndsWhenCleared) {
  leases_.set("bob", start_ + 20s);
  ASSERT_EQ(expiredAt(10s), "ann");
  leases_.clear();
  EXPECT_FALSE(leases_.isEnding("ann"));
  EXPECT_EQ(leases_.nextExpiry(), MonotonicTime::max());
}

}  // namespace
}  // namespace clusterkit
