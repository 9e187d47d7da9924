// What quotes and comments around a value mean, key by key.
#include "options/written_value.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <clusterkit/plugin.hpp>

#include "support/temp_dir.hpp"

namespace clusterkit {
namespace {

using testing::AllOf;
using testing::HasSubstr;

const std::string kComment = "   ; on the fast disk";

std::string meant(const ck_option& row, const std::string& bare, const std::string& comment = "") {
  return meantText(row, {bare + comment, "c.ini:1", comment}, "/base");
}

TEST(WrittenValue, OfNumbersAndWordsQuotesAndCommentsAreNoPart) {
  for (const ck_option& row :
       {option("n", CK_TYPE_INT, nullptr, "Number"), option("d", CK_TYPE_DURATION, nullptr, "Duration"),
        choiceOption("m", "a|b", nullptr, "Choice"),
        withoutBlanks(option("a", CK_TYPE_STRING, nullptr, "Address")),
        withoutBlanks(option("l", CK_TYPE_LIST, nullptr, "Addresses"))}) {
    EXPECT_EQ(meant(row, "5", kComment), "5") << row.name;
    EXPECT_EQ(meant(row, "\"5\"", kComment), "5") << row.name;
    EXPECT_EQ(meant(row, "'5'"), "5") << row.name;
    EXPECT_EQ(meant(row, "\"a\", \"b\""), "\"a\", \"b\"") << "quotes around each item are the list's";
  }
}

TEST(WrittenValue, TextIsTakenAsItIsWritten) {
  for (const ck_option& row :
       {option("t", CK_TYPE_STRING, nullptr, "Text"), option("s", CK_TYPE_SECRET, nullptr, "Secret"),
        option("l", CK_TYPE_LIST, nullptr, "Arguments")}) {
    EXPECT_EQ(meant(row, "sh -c 'a", " ; b'"), "sh -c 'a ; b'") << row.name;
    EXPECT_EQ(meant(row, "\"x\"", " #1"), "\"x\" #1") << row.name;
  }
}

class WrittenPath : public testing::Test {
 protected:
  std::string meant(const std::string& bare, const std::string& comment = "") {
    return meantPath({bare + comment, "c.ini:1", comment}, directory_.path());
  }
  std::string refusal(const std::string& bare, const std::string& comment = "") {
    try {
      return "taken as " + meant(bare, comment);
    } catch (const std::invalid_argument& error) {
      return error.what();
    }
  }
  void make(const std::string& name) { std::filesystem::create_directories(directory_.path() / name); }

  test::TempDir directory_;
};

TEST_F(WrittenPath, QuotesAndACommentAreNoPartOfIt) {
  EXPECT_EQ(meant("ssd", kComment), "ssd");
  EXPECT_EQ(meant("\"ssd\"", kComment), "ssd");
  EXPECT_EQ(meant("'my ssd'"), "my ssd");
  EXPECT_EQ(meant("", "; not set"), "");
  EXPECT_EQ(meant("\u201Cssd\u201D"), "ssd") << "copied from a document";
  EXPECT_EQ(meant("\u00A0ssd"), "ssd") << "copied from a page";
}

TEST_F(WrittenPath, WhatMayBePartOfTheNameIsRefusedWithBothWaysToWriteIt) {
  EXPECT_EQ(refusal("disk", " #2"),
            "may have a comment after the path; allowed: \"disk #2\" for the full name, or a space after the "
            "; or # of a comment");
  EXPECT_EQ(meant("\"disk #2\""), "disk #2");
  EXPECT_THAT(refusal("\"ssd"), HasSubstr("has a quote that does not end with the value"));
}

TEST_F(WrittenPath, DataOfAnOlderVersionIsFoundUnderTheWholeText) {
  make("ssd" + kComment);
  EXPECT_EQ(meant("ssd", kComment), "ssd" + kComment);
  make("disk #2");
  EXPECT_EQ(meant("disk", " #2"), "disk #2");
  make("\"quoted\"");
  EXPECT_EQ(meant("\"quoted\""), "\"quoted\"");
}

TEST_F(WrittenPath, ADirectoryOnADiskWithSuchANameIsMeant) {
  make("disk");
  make("disk #2");
  EXPECT_EQ(meant("disk", " #2/data"), "disk #2/data");
  EXPECT_EQ(meant("disk", " # see docs/disks"), "disk");
}

TEST_F(WrittenPath, OfTwoDirectoriesNoneIsGuessed) {
  make("ssd" + kComment);
  make("ssd");
  EXPECT_THAT(refusal("ssd", kComment),
              AllOf(HasSubstr("allowed: one of them"), HasSubstr("\"ssd\" or \"ssd" + kComment + "\"")));
  EXPECT_EQ(meant("ssd"), "ssd");
  EXPECT_EQ(meant("\"ssd" + kComment + "\""), "ssd" + kComment);
}

}  // namespace
}  // namespace clusterkit
