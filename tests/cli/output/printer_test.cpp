// What a printer makes of text, for a pipe and for a terminal.
#include "cli/output/printer.hpp"

#include <gtest/gtest.h>

#include <sstream>

#include "base/json_body.hpp"
#include "cli/output/printable.hpp"
#include "cli/output/words.hpp"

namespace clusterkit::cli {
namespace {

using namespace std::chrono_literals;

TEST(Printer, EscapesWhatDrivesATerminalAndNothingElse) {
  EXPECT_EQ(printable("a\x1b[2J\r\n\t\x7f"), R"(a\x1b[2J\x0d\x0a\x09\x7f)");
  EXPECT_EQ(printable("\xc2\x9b\xe2\x80\xae\x9b\xff"), R"(\u009b\u202e\x9b\xff)");
  EXPECT_EQ(printable("größe 日本 שלום \\x"), "größe 日本 שלום \\x");
}

TEST(Printer, KeepsTheMeaningOfJson) {
  const std::string json = "{\"a\":\"\x7f\xc2\x9b\\n日\"}";
  EXPECT_EQ(printableJson(json), R"({"a":"\u007f\u009b\n日"})");
  EXPECT_EQ(JsonBody(printableJson(json)).text("a"), JsonBody(json).text("a"));
  EXPECT_EQ(printableJson("\"\x9b\""), R"("\ufffd")");
}

TEST(Printer, LinesUpWideCharactersAtATerminalAndCountsCharactersInAPipe) {
  Table table({"KEY", "SIZE"});
  table.add({"日本語", sizeSpan(1536)});
  table.add({{"e\xcc\x81", Tone::Bad}, sizeSpan(3)});
  EXPECT_EQ(table.text({}), "KEY  SIZE\n日本語  1536\ne\xcc\x81   3\n");
  EXPECT_EQ(table.text({.present = true}), "KEY     SIZE\n日本語  1.5 KiB\ne\xcc\x81       3 B\n");
  EXPECT_TRUE(
      table.text({.present = true, .colors = true}).ends_with("\x1b[31me\xcc\x81\x1b[0m       3 B\n"));
  EXPECT_EQ(cutToColumns("日本語です", 8), "日本...");
}

TEST(Printer, SaysThatATableIsEmptyOnlyToPeople) {
  std::ostringstream out;
  Printer(out).table(Table({"KEY"}), "no keys");
  Printer(out, {.present = true}).table(Table({"KEY"}), "no keys");
  EXPECT_EQ(out.str(), "KEY\nno keys\n");
}

TEST(Words, GiveSizesAndTimesAsPeopleSayThem) {
  EXPECT_EQ(sizeInWords(1023), "1023 B");
  EXPECT_EQ(sizeInWords(10 * 1024 - 1), "10 KiB");
  EXPECT_EQ(sizeInWords(48211968), "46 MiB");
  EXPECT_EQ(durationInWords(250ms), "250 ms");
  EXPECT_EQ(durationInWords(185s), "3 min 5 s");
  EXPECT_EQ(durationInWords(1h + 5s), "1 h");
  EXPECT_EQ(durationInWords(52h), "2 days 4 h");
  const WallTime noon = timeOf("2026-12-20T12:00:00.5Z").value_or(WallTime());
  EXPECT_EQ(noon.time_since_epoch(), 1797768000s);
  EXPECT_EQ(ageInWords(noon, noon + 1s), "just now");
  EXPECT_EQ(ageInWords(noon, noon + 185s), "3 min ago");
  EXPECT_EQ(ageInWords(noon + 25h, noon), "in 1 day");
  EXPECT_FALSE(timeOf("9999-01-01T00:00:00Z"));
}

}  // namespace
}  // namespace clusterkit::cli
