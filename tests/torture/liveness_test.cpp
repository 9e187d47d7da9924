#include "torture/liveness.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace clusterkit::test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

Moment second(int number) { return Moment(std::chrono::seconds(number)); }

// Every second from 0 to 40, except those after `last` and before `next`.
std::vector<Moment> everySecond(int last = 0, int next = 0) {
  std::vector<Moment> moments;
  for (int number = 0; number <= 40; ++number)
    if (number <= last || number >= next) moments.push_back(second(number));
  return moments;
}

class Liveness : public testing::Test {
 protected:
  const FaultPeriod fault_{second(10), second(25)};
  NodeHistory history_{{{kWriteProbe, everySecond()}, {kReadProbe, everySecond()}}, everySecond(), {}};
};

TEST_F(Liveness, AcceptsAnOutageWithinTheBound) {
  history_.served[kWriteProbe] = everySecond(10, 20);
  EXPECT_THAT(violationsOfService(history_, fault_), IsEmpty());
  EXPECT_EQ(longestOutage(history_, fault_), std::chrono::seconds(10));
}

TEST_F(Liveness, ReportsAnOutageThatEndsOnlyWithTheFault) {
  history_.served[kReadProbe] = everySecond(12, 30);
  EXPECT_THAT(violationsOfService(history_, fault_),
              ElementsAre("no linearizable read succeeded for 13000 ms"));
}

TEST_F(Liveness, ReportsLeasesThatWereLostSinceTheFaultBegan) {
  history_.lostLeases = {{second(5), "worker"}, {second(26), "lock"}};
  EXPECT_THAT(violationsOfService(history_, fault_),
              ElementsAre("the lease of a lock was lost 16000 ms after the fault began"));
}

TEST_F(Liveness, ReportsANodeThatStaysReadyWithoutServing) {
  history_.served[kWriteProbe] = everySecond(10, 26);
  EXPECT_THAT(violationsOfReadiness(history_, fault_),
              ElementsAre("ready 7000 ms after the fault began, although no write succeeds"));
}

TEST_F(Liveness, AcceptsANodeThatIsNotReadyUntilShortlyBeforeItServes) {
  history_.served[kWriteProbe] = everySecond(10, 26);
  history_.ready = everySecond(15, 24);
  EXPECT_THAT(violationsOfReadiness(history_, fault_), IsEmpty());
}

}  // namespace
}  // namespace clusterkit::test
