// What a caller is told about a change, after whatever became of its attempts.
#include "clients/cpp/client/attempts.hpp"

#include <gtest/gtest.h>

#include "http/common/errors.hpp"

namespace clusterkit {
namespace {

using http::Applied;
using http::ErrorCode;
using Reached = http::ClientError::Reached;

const http::ClientError kRefused(Reached::No, "connection refused"),
    kCut(Reached::Possibly, "no complete response");

http::ClientAnswer respondWith(ErrorCode code, Applied applied, std::string_view name = {}) {
  http::ClientAnswer response{http::statusOf(code), {}, {}};
  response.headers.add(http::kIndexHeader, "7");
  response.body = http::errorBody({.code = code, .message = "said so", .applied = applied, .name = name});
  return response;
}
const http::ClientAnswer kNoLeader = respondWith(ErrorCode::noLeader, Applied::no);

TEST(Attempts, AChangeThatReachedNobodyIsNotApplied) {
  Attempts attempts(true);
  attempts.silent(kRefused);
  EXPECT_FALSE(attempts.decided(kNoLeader));
  EXPECT_EQ(attempts.givenUp().code(), "no_leader");
  EXPECT_EQ(attempts.givenUp().applied(), clusterkit::Applied::No);
}

TEST(Attempts, AChangeWhoseResponseWasLostStaysUnknownWhateverComesLater) {
  Attempts attempts(true);
  attempts.silent(kCut);
  EXPECT_FALSE(attempts.decided(kNoLeader));
  attempts.silent(kRefused);
  EXPECT_EQ(attempts.givenUp().code(), "unreachable");
  EXPECT_EQ(attempts.givenUp().applied(), clusterkit::Applied::Unknown);
}

TEST(Attempts, TheEndOfTheTimeDoesNotHideWhatANodeHasSaid) {
  Attempts attempts(true);
  EXPECT_FALSE(attempts.decided(kNoLeader));
  attempts.cutShort(kCut);
  EXPECT_EQ(attempts.givenUp().code(), "no_leader");
  EXPECT_EQ(attempts.givenUp().applied(), clusterkit::Applied::Unknown);
}

TEST(Attempts, WhatTheLogDecidedHoldsForAllAttempts) {
  Attempts attempts(true);
  attempts.silent(kCut);
  const auto full = respondWith(ErrorCode::quotaExceeded, Applied::no);
  ASSERT_TRUE(attempts.decided(full));
  EXPECT_EQ(attempts.refused(full).applied(), clusterkit::Applied::No);
}

TEST(Attempts, WhatOneNodeRefusesSaysNothingAboutTheAttemptsBefore) {
  Attempts attempts(true);
  attempts.silent(kCut);
  const auto forbidden = respondWith(ErrorCode::forbidden, Applied::no);
  ASSERT_TRUE(attempts.decided(forbidden));
  EXPECT_EQ(attempts.refused(forbidden).applied(), clusterkit::Applied::Unknown);
}

TEST(Attempts, AReadChangesNothing) {
  Attempts attempts(false);
  attempts.silent(kCut);
  EXPECT_EQ(attempts.givenUp().applied(), clusterkit::Applied::No);
}

TEST(Attempts, AProxyWithoutANodeBehindItIsAskedAgain) {
  Attempts attempts(true);
  EXPECT_FALSE(attempts.decided({502, {}, "<html>Bad Gateway</html>"}));
  EXPECT_EQ(attempts.givenUp().code(), "bad_answer");
  EXPECT_EQ(attempts.givenUp().applied(), clusterkit::Applied::Unknown);
}

TEST(Attempts, AnotherProgramDoesNotSayThatThereIsNoValue) {
  Attempts attempts(false);
  EXPECT_FALSE(attempts.decided({404, {}, "<html>Not Found</html>"}));
  EXPECT_FALSE(attempts.decided({200, {}, "<html>Welcome</html>"}));
  EXPECT_EQ(attempts.givenUp().code(), "bad_answer");
}

TEST(Attempts, ANodeThatWasRemovedDoesNotSpeakForTheCluster) {
  Attempts attempts(true);
  EXPECT_FALSE(attempts.decided(respondWith(ErrorCode::gone, Applied::no)));
  EXPECT_TRUE(attempts.decided(respondWith(ErrorCode::gone, Applied::notApplicable, "history_cut")));
}

}  // namespace
}  // namespace clusterkit
