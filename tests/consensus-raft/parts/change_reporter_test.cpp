#include "parts/change_reporter.hpp"

#include <gtest/gtest.h>

#include "parts/values.hpp"

namespace clusterkit::raft::test::parts {
namespace {

TEST(ChangeReporterTest, ReportsEachChangeOnceIncludingARollback) {
  ChangeReporter reporter;
  ConfigurationHistory history;
  history.append(at(1), shared(abc));
  history.append(at(2), shared(configurationOf({A, B})));
  const auto reported = [&](MemberId leader) {
    Ready ready;
    reporter.report({Role::Follower, term(1), leader}, history, ready);
    return std::string(ready.roleChange ? "role;" : "") + (ready.membersChange ? "members;" : "");
  };
  EXPECT_EQ(reported(B), "role;members;");
  EXPECT_EQ(reported(B), "");
  EXPECT_EQ(reported({}), "role;");
  history.truncateFrom(at(2));
  EXPECT_EQ(reported({}), "members;");
}

}  // namespace
}  // namespace clusterkit::raft::test::parts
