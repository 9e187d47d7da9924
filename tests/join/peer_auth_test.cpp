// What a proof between nodes holds against.
#include "join/peer_auth.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace clusterkit::http {
namespace {

using namespace std::chrono_literals;

const std::string kOld(32, 'o'), kNew(32, 'n'), kOther(32, 'x');

SignedRequest join() {
  return {.method = Method::post,
          .target = "/join",
          .asker = "127.0.0.1:8082",
          .body = "{}",
          .nonce = "1",
          .challenge = "2"};
}

TEST(MemberProof, HoldsForWhoeverHasTheSecret) {
  EXPECT_TRUE(isProved({kNew}, proofsOf({kNew}, join()), join()));
  EXPECT_FALSE(isProved({kNew}, proofsOf({kOther}, join()), join()));
  EXPECT_FALSE(isProved({kNew}, "", join()));
  EXPECT_FALSE(isProved({}, "", join()));
}

// Nodes of different versions have to agree.
TEST(MemberProof, IsTheSameInEveryVersion) {
  const std::string question = "425612f0bfb4a811258f55d8628912c1a0dc3673969fc7a02b4b212ae301166f";
  EXPECT_EQ(proofsOf({kNew}, join()), question);
  EXPECT_EQ(proofsOf({kNew}, SignedResponse{question, 200, "yes"}),
            "f873f8408f4c357058e443aa80338a8695cdd7c49ee6a72c72f2be581026c1d2");
}

TEST(MemberProof, HoldsWhileTheSecretChanges) {
  EXPECT_TRUE(isProved({kNew, kOld}, proofsOf({kOld}, join()), join()));
  EXPECT_TRUE(isProved({kOld}, proofsOf({kNew, kOld}, join()), join()));
  EXPECT_FALSE(isProved({kNew}, proofsOf({kOld}, join()), join()));
}

TEST(MemberProof, IsForOneQuestionOnly) {
  const std::string proof = proofsOf({kNew}, join());
  const auto holdsWith = [&](auto change) {
    SignedRequest other = join();
    change(other);
    return isProved({kNew}, proof, other);
  };
  EXPECT_FALSE(holdsWith([](SignedRequest& q) { q.method = Method::get; }));
  EXPECT_FALSE(holdsWith([](SignedRequest& q) { q.target = "/join?x"; }));
  EXPECT_FALSE(holdsWith([](SignedRequest& q) { q.asker = "127.0.0.1:8083"; }));
  EXPECT_FALSE(holdsWith([](SignedRequest& q) { q.body = "{ }"; }));
  EXPECT_FALSE(holdsWith([](SignedRequest& q) { q.nonce = "3"; }));
  EXPECT_FALSE(holdsWith([](SignedRequest& q) { q.challenge = "3"; }));
  EXPECT_FALSE(holdsWith([](SignedRequest& q) { q.nonce = "12", q.challenge = ""; }))
      << "where a part ends counts";
}

TEST(MemberProof, SurvivesWhatHttpDoesToHeaders) {
  SignedRequest sent = join();
  sent.asker = "127.0.0.1:8082 ";
  EXPECT_TRUE(isProved({kNew}, proofsOf({kNew}, sent), join()));
}

TEST(MemberProof, OfAResponseIsForItsRequestStatusAndBody) {
  const std::string question = proofsOf({kNew}, join());
  const std::string proof = proofsOf({kNew}, SignedResponse{question, 200, "yes"});
  EXPECT_TRUE(isProved({kNew, kOld}, proof, SignedResponse{question, 200, "yes"}));
  EXPECT_FALSE(isProved({kNew}, proof, SignedResponse{question, 410, "yes"}));
  EXPECT_FALSE(isProved({kNew}, proof, SignedResponse{question, 200, "no"}));
  EXPECT_FALSE(isProved({kNew}, proof, SignedResponse{"another", 200, "yes"}));
  EXPECT_FALSE(isProved({kNew}, question, SignedResponse{question, 200, "yes"})) << "sent back to its sender";
}

TEST(Challenges, AreGoodForTenSecondsAndOfOneProcess) {
  const Challenges own("key"), other("another key");
  const MonotonicTime now{1h};
  const std::string challenge = own.at(now);
  EXPECT_TRUE(own.isValid(challenge, now));
  EXPECT_TRUE(own.isValid(challenge, now + 10s));
  EXPECT_FALSE(own.isValid(challenge, now + 11s));
  EXPECT_FALSE(other.isValid(challenge, now));
}

TEST(Challenges, CannotBeMadeUp) {
  const Challenges own("key");
  const MonotonicTime now{1h};
  const std::string later = own.at(now + 1h), challenge = own.at(now);
  const std::string mac = challenge.substr(challenge.find('.'));
  for (const std::string& text :
       {std::string(), std::string("."), mac, later.substr(0, later.find('.')) + mac, challenge + "0",
        challenge.substr(0, challenge.size() - 1)})
    EXPECT_FALSE(own.isValid(text, now)) << text;
}

}  // namespace
}  // namespace clusterkit::http
