// What the node makes of the bytes that the process of a sink writes.
#include <gtest/gtest.h>

#include <map>
#include <random>
#include <string>

#include "isolation/messages.hpp"
#include "isolation/process_reports.hpp"
#include "runtime/line_log.hpp"
#include "runtime/metrics_registry.hpp"

namespace clusterkit::isolation {
namespace {

TEST(SinkChannel, ReadsMessagesThatComeByteByByte) {
  Reply reply;
  reply.options.push_back({"level", "", "", "help", CK_TYPE_INT, 0, true, -5, 5});
  FrameReader reader(1000);
  std::vector<Message> read;
  for (const char byte : frameOf(Probe()) + frameOf(reply)) {
    reader.add({&byte, 1});
    if (auto message = reader.next()) read.push_back(*message);
  }
  ASSERT_EQ(read.size(), 2U);
  EXPECT_TRUE(std::holds_alternative<Probe>(read[0]));
  EXPECT_EQ(std::get<Reply>(read[1]).options.at(0).min, -5);
  EXPECT_TRUE(std::get<Reply>(read[1]).options.at(0).hasFallback);
}

TEST(SinkChannel, RefusesTextAtOnceAndALargeFrameBeforeItsBytesCome) {
  for (const std::string& bytes : {std::string("x"), frameOf(Fatal{std::string(2000, 'x')}).substr(0, 8)}) {
    FrameReader reader(1000);
    reader.add(bytes);
    EXPECT_THROW(reader.next(), ProcessEnded);
  }
}

TEST(SinkChannel, ReadsOrRefusesEveryDamagedFrame) {
  const std::string frame = frameOf(LogLine{1, "event", {{"key", "text", 0, 0}, {"count", "", 2, 7}}});
  std::mt19937 random(1);
  int refused = 0;
  for (int round = 0; round < 5000; ++round) {
    std::string damaged = frame;
    for (int flips = 0; flips < 2; ++flips) damaged[random() % damaged.size()] = static_cast<char>(random());
    FrameReader reader(1000);
    reader.add(damaged);
    try {
      reader.next();
    } catch (const ProcessEnded&) {
      ++refused;
    }
  }
  EXPECT_GT(refused, 0);
}

TEST(SinkChannel, TakesOnlySoManyMetricsAndNoneWithABadName) {
  NoLog log;
  MetricsRegistry metrics;
  ProcessReports reports("x", log, metrics);
  EXPECT_THROW(reports.take(Measure{CK_METRIC_GAUGE, "two\nlines", "", {}, 0}), ProcessEnded);
  for (int i = 0; i < 2000; ++i)
    reports.take(Measure{CK_METRIC_GAUGE, "name" + std::to_string(i), "", {}, 0});
  EXPECT_EQ(metrics.families().size(), 1024U);
}

TEST(SinkChannel, LogsOnlySoMuchInOneWindow) {
  struct CountingLog : Log {
    bool enabled(LogLevel) const override { return true; }
    void write(LogLevel, std::string_view event, Fields) override { ++lines[std::string(event)]; }
    std::map<std::string, int> lines;
  } log;
  MetricsRegistry metrics;
  ProcessReports reports("x", log, metrics);
  const LogLine line{CK_LOG_INFO, "chatter", {{"text", std::string(1'000'000, 'a')}}};
  for (int i = 0; i < 5; ++i) reports.take(line, MonotonicTime());
  EXPECT_EQ(log.lines["chatter"], 2);
  reports.take(line, MonotonicTime() + ProcessReports::kWindow);
  EXPECT_EQ(log.lines["chatter"], 3);
  EXPECT_EQ(log.lines["sink_output_dropped"], 1);
}

}  // namespace
}  // namespace clusterkit::isolation
