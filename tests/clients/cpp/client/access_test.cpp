// What a client shows to the nodes, and what it does when they refuse it.
#include <clusterkit/client.hpp>

#include <gmock/gmock.h>
#include <unistd.h>

#include <chrono>

#include "http/support/answering_server.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit {
namespace {

using http::test::AnsweringServer;
using http::test::refusal;
using testing::HasSubstr;
using testing::IsEmpty;

http::Response stored(const http::Request& = {}) {
  return http::jsonResponse("{}").with(http::kVersionHeader, "5");
}

std::vector<std::string> shownTo(const AnsweringServer& server) {
  std::vector<std::string> shown;
  for (const http::Request& request : server.asked())
    if (request.path != "/v1/access/self") shown.push_back(http::test::shownBy(request));
  return shown;
}

template <class Call>
std::string codeOf(Call call) {
  try {
    call();
  } catch (const ClientError& error) {
    EXPECT_EQ(error.applied(), Applied::No);
    return error.code();
  }
  return "";
}

TEST(ClientAccess, RepeatsAWriteOfUnknownOutcomeWithTheIndexFromBefore) {
  const AnsweringServer node([count = 0](const http::Request&) mutable {
    return ++count == 2 ? http::errorResponse({http::ErrorCode::timeout, "late", http::Applied::unknown})
                        : stored();
  });
  Client client({node.address()});
  client.setData("a", "1");
  client.setData("a", "2");
  const std::vector<http::Request> asked = node.asked();
  ASSERT_EQ(asked.size(), 4U) << "only the first write has to read an index";
  EXPECT_EQ(asked.at(0).path, "/v1/access/self");
  EXPECT_THAT(asked.at(1).headers.find(http::kIndexHeader), testing::Pointee(std::string("42")));
  EXPECT_THAT(asked.at(2).headers.find(http::kIndexHeader), testing::Pointee(std::string("42")));
}

TEST(ClientAccess, ShowsTheTokenThatItsFileHasNow) {
  const AnsweringServer node(stored);
  const test::TempDir directory;
  const std::string file = directory.write("token", "old\n").string();
  Client client({node.address()}, {.tokenFile = file});
  client.setData("k", "1");
  directory.write("token", "new\n");
  client.setData("k", "1");
  Client({node.address()}, {.token = "ck.ann.secret"}).setData("k", "1");
  Client({node.address()}).setData("k", "1");
  EXPECT_THAT(shownTo(node), testing::ElementsAre("Bearer old", "Bearer new", "Bearer ck.ann.secret", ""));
}

TEST(ClientAccess, AnEmptyFileAndALoginLimitDoNotDelayTheNextToken) {
  const test::TempDir directory;
  const AnsweringServer node([&directory, count = 0](const http::Request& request) mutable {
    if (request.path == "/v1/access/self") return stored();
    directory.write("token", ++count < 4 ? "" : "new");
    if (count == 1 || count == 5) return stored();
    return count == 3 ? refusal(401, "unauthorized")
                      : refusal(429, "too_many_requests").with("Retry-After", "59");
  });
  Client client({node.address()}, {.tokenFile = directory.write("token", "old").string()});
  client.setData("k", "1");
  client.setData("k", "1");
  EXPECT_THAT(shownTo(node),
              testing::ElementsAre("Bearer old", "Bearer old", "Bearer old", "Bearer old", "Bearer new"));
}

TEST(ClientAccess, ReadsATokenFromAPipeOnce) {
  const AnsweringServer node(stored);
  int ends[2];
  ASSERT_EQ(::pipe(ends), 0);
  ASSERT_EQ(::write(ends[1], "t\n", 2), 2);
  ::close(ends[1]);
  Client client({node.address()}, {.tokenFile = "/dev/fd/" + std::to_string(ends[0])});
  ::close(ends[0]);
  client.setData("k", "1");
  client.setData("k", "1");
  EXPECT_THAT(shownTo(node), testing::ElementsAre("Bearer t", "Bearer t"));
}

TEST(ClientAccess, ARefusalIsThatOfEveryNode) {
  for (const auto& [status, code] : {std::pair(401, "unauthorized"), std::pair(403, "forbidden")}) {
    const AnsweringServer refusing(
        [number = status, word = code](const http::Request&) { return refusal(number, word); }),
        other(stored);
    Client client({refusing.address(), other.address()});
    EXPECT_EQ(codeOf([&client] { client.setData("k", "1"); }), code);
    EXPECT_THAT(other.asked(), IsEmpty());
  }
}

TEST(ClientAccess, WaitsAsLongAsALimitSays) {
  int asked = 0;
  const AnsweringServer node([&](const http::Request&) {
    return ++asked == 2 ? stored() : refusal(429, "too_many_requests").with("Retry-After", "1");
  });
  const auto began = std::chrono::steady_clock::now();
  EXPECT_EQ(Client({node.address()}).setData("k", "1"), 5U);
  EXPECT_GE(std::chrono::steady_clock::now() - began, std::chrono::seconds(1));
  Client hurried({node.address()}, {.timeout = std::chrono::milliseconds(900)});
  EXPECT_EQ(codeOf([&] { hurried.setData("k", "1"); }), "too_many_requests");
}

TEST(ClientAccess, NamesAFileThatCannotBeUsed) {
  const test::TempDir directory;
  const auto problemOf = [](const ClientOptions& options) -> std::string {
    try {
      const Client client({"127.0.0.1:1"}, options);
    } catch (const ClientError& error) {
      EXPECT_EQ(error.code(), "bad_access");
      return error.what();
    }
    return "";
  };
  const std::string wrong = directory.write("token", "my secret\n").string();
  EXPECT_THAT(problemOf({.tokenFile = wrong}), HasSubstr(wrong + " holds no token"));
  EXPECT_THAT(problemOf({.tokenFile = wrong}), testing::Not(HasSubstr("my secret")));
  EXPECT_EQ(problemOf({.authorities = "/nowhere.pem"}), "/nowhere.pem: No such file or directory");
  EXPECT_EQ(problemOf({.certificate = wrong}), "a certificate needs its key");
  EXPECT_THAT(problemOf({.token = "a", .tokenFile = wrong}), HasSubstr("give one of them"));
}

}  // namespace
}  // namespace clusterkit
