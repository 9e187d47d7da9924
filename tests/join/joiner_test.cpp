#include "join/joiner.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <utility>

#include "runtime/line_log.hpp"
#include "support/answering_server.hpp"
#include "support/dripping_server.hpp"
#include "support/eventually.hpp"

namespace clusterkit::test {
namespace {

using namespace std::chrono_literals;

struct SilentLog final : Log {
  bool enabled(LogLevel) const override { return false; }
  void write(LogLevel, std::string_view, Fields) override {}
};

TEST(Joiner, ASeedThatDripsItsAnswerDoesNotHoldAStop) {
  DrippingServer seed;
  SilentLog log;
  const std::string address = "127.0.0.1:" + std::to_string(seed.port());
  const PeerClient questions({}, {});
  Joiner joiner({{address}, "{}", {}, true}, questions, log,
                {.joined = [](const JoinAcceptance&) { ADD_FAILURE() << "nobody was joined"; },
                 .founds = [] { ADD_FAILURE() << "it is no seed itself"; },
                 .waits = [](const std::string&) {}});
  ASSERT_TRUE(eventually([&] { return seed.dripped() > 3; }, 10s)) << "it never asked";
  auto stopped = std::async(std::launch::async, [&] { joiner.stop(); });
  EXPECT_EQ(stopped.wait_for(3s), std::future_status::ready);
}

TEST(Joiner, SuspectsTheWrongPortWhenASeedDoesNotSpeakHttp) {
  const AnsweringServer seed([](const std::string&) { return std::string("\xff\x01\x7f\r\n\r\n"); });
  const auto result =
      PeerClient({}, {}).fetchStatus(seed.address(), {}, std::make_shared<http::AbortSwitch>());
  EXPECT_TRUE(std::get<1>(result).mayBeOtherPort);
}

TEST(Joiner, ARequestThatIsGivenUpEndsWithAReason) {
  DrippingServer seed;
  const auto abort = std::make_shared<http::AbortSwitch>();
  const PeerClient questions({}, {});
  auto asked = std::async(std::launch::async, [&] {
    return questions.askToJoin("127.0.0.1:" + std::to_string(seed.port()), "{}", abort);
  });
  ASSERT_TRUE(eventually([&] { return seed.dripped() > 3; }, 10s));
  abort->abort();
  ASSERT_EQ(asked.wait_for(3s), std::future_status::ready);
  const auto answer = asked.get();
  ASSERT_TRUE(std::holds_alternative<JoinRefusal>(answer));
  EXPECT_EQ(std::get<JoinRefusal>(answer).kind, JoinRefusal::Kind::NoAnswer);
}

}  // namespace
}  // namespace clusterkit::test
