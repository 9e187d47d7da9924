#include "security/key_rules.hpp"

#include <gtest/gtest.h>

namespace clusterkit::zmq {
namespace {

const std::string none, ownKey(40, '0'), keyOf2(40, '2'), keyOf3(40, '3'), unknown(40, '9');

Settings settingsWith(bool plainPeers) {
  Settings settings;
  settings.keys = {ownKey, ownKey};
  settings.plainPeers = plainPeers;
  return settings;
}

struct RulesOfAKey : testing::Test {
  const Settings settings = settingsWith(true);
  KeyRules rules{settings};
};

TEST_F(RulesOfAKey, WhileAMemberHasNoneAnybodyIsHeardButNoMemberForAnother) {
  rules.declare({{2, keyOf2}, {3, none}}, ownKey);
  EXPECT_TRUE(rules.takesPlain() && rules.hearsPlain() && rules.admits(unknown));
  EXPECT_TRUE(rules.hears(2, keyOf2) && rules.hears(2, none) && rules.hears(2, unknown) &&
              rules.hears(3, none));
  EXPECT_FALSE(rules.hears(3, keyOf2));
  EXPECT_FALSE(rules.hears(4, none)) << "no member";
  EXPECT_EQ(rules.problemOf(none), "");
}

TEST_F(RulesOfAKey, SoIsItWhileTheOthersDoNotKnowThisNodesKey) {
  rules.declare({{2, keyOf2}, {3, keyOf3}}, none);
  EXPECT_TRUE(rules.hearsPlain());
}

TEST_F(RulesOfAKey, OnceAllHaveOneOnlyTheirsCountForGood) {
  rules.declare({{2, keyOf2}, {3, none}}, ownKey);
  rules.declare({{2, keyOf2}, {3, keyOf3}}, ownKey);
  EXPECT_FALSE(rules.takesPlain() || rules.hears(2, none) || rules.hears(2, unknown) ||
               rules.admits(unknown));
  EXPECT_TRUE(rules.hears(2, keyOf2) && rules.admits(keyOf3));
  rules.declare({{2, keyOf2}, {3, keyOf3}, {4, none}}, ownKey);
  EXPECT_FALSE(rules.takesPlain() || rules.hears(4, none)) << "a newcomer without a key opens nothing";
  EXPECT_NE(rules.problemOf(none), "");
}

TEST_F(RulesOfAKey, ANodeThatJoinsRespondsToWhoeverLooksForItAndHearsMembersOnly) {
  EXPECT_TRUE(rules.takesPlain() && rules.admits(unknown)) << "the leader comes before its key is known";
  rules.declare({{2, keyOf2}}, std::nullopt);
  EXPECT_TRUE(rules.takesPlain() && rules.admits(unknown) && rules.hears(2, keyOf2));
  EXPECT_FALSE(rules.hears(2, none) || rules.hears(2, unknown));
  rules.declare({{2, keyOf2}}, ownKey);
  EXPECT_FALSE(rules.takesPlain());
}

TEST_F(RulesOfAKey, WithoutPlainPeersOnlyDeclaredKeysEverCount) {
  const Settings without = settingsWith(false);
  KeyRules strict{without};
  strict.declare({{2, keyOf2}, {3, none}}, none);
  EXPECT_FALSE(strict.takesPlain() || strict.hears(3, none) || strict.admits(unknown));
  EXPECT_TRUE(strict.hears(2, keyOf2));
}

}  // namespace
}  // namespace clusterkit::zmq
