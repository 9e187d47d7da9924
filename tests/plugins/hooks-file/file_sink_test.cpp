#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/resource.h>

#include <clusterkit/sink.hpp>
#include <deque>
#include <filesystem>

#include "contract/support/fake_host.hpp"
#include "contract/support/plugin_file.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::file {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

const contract::PluginFile& pluginFile() {
  static const contract::PluginFile file(fs::path(CLUSTERKIT_PLUGINS) / "hooks-file.so", "file");
  return file;
}

std::string jsonOf(int seq) { return R"({"seq":)" + std::to_string(seq) + R"(,"type":"value_change"})"; }
std::string linesOf(std::initializer_list<int> events) {
  std::string out;
  for (const int seq : events) out += jsonOf(seq) + "\n";
  return out;
}

class FileSinks : public testing::Test {
 protected:
  using Options = std::map<std::string, std::string>;
  using Instance = std::unique_ptr<contract::PluginInstance>;

  Instance sinkFor(const fs::path& path, Options options = {}) {
    options["path"] = path;
    return std::make_unique<contract::PluginInstance>(pluginFile(), host_.table(), directory_.path(),
                                                      options);
  }
  std::string refusal(const fs::path& path, Options options = {}) {
    try {
      sinkFor(path, std::move(options));
    } catch (const std::exception& refused) {
      return refused.what();
    }
    return "nothing was refused";
  }
  // Empty: acknowledged. Otherwise why it is to come again.
  static std::string deliver(const Instance& sink, int seq) {
    const std::string json = jsonOf(seq);
    ck_event event{};
    event.size = sizeof event;
    event.type = "value_change";
    event.subject = "color";
    event.json = span(json);
    ck_error error = makeError(CK_OK, "");
    const auto* table = sink->iface<ck_sink_simple_1>(CK_SINK_SIMPLE_KIND);
    const ck_status status = table->deliver(sink->self(), &event, &error);
    EXPECT_TRUE(status == CK_OK || status == CK_RETRY) << status << " " << error.msg;
    return error.msg;
  }
  static void deliverBatch(const Instance& sink, std::initializer_list<int> seqs) {
    std::deque<std::pair<std::string, ck_event>> events;
    std::vector<const ck_event*> batch;
    for (const int seq : seqs) {
      auto& [json, event] = events.emplace_back(jsonOf(seq), ck_event{});
      event.json = span(json);
      batch.push_back(&event);
    }
    std::uint64_t done = 0;
    const auto* table = sink->iface<ck_sink_batch_1>(CK_SINK_BATCH);
    EXPECT_EQ(table->deliver(sink->self(), batch.data(), batch.size(), &done, nullptr), CK_OK);
  }
  std::string text() const { return test::readFile(path_); }

  test::TempDir directory_;
  contract::FakeHost host_;
  const fs::path path_ = directory_.path() / "audit.log";
};

TEST_F(FileSinks, EachEventBecomesALine) {
  const Instance sink = sinkFor(path_);
  EXPECT_FALSE(fs::exists(path_)) << "a check of the configuration makes no file";
  EXPECT_EQ(deliver(sink, 1), "");
  EXPECT_EQ(deliver(sink, 2), "");
  EXPECT_EQ(text(), linesOf({1, 2}));
  EXPECT_EQ(fs::status(path_).permissions(), fs::perms(0640));
}

TEST_F(FileSinks, TheModeIsThatOfTheOptionWhateverTheUmask) {
  const Instance sink = sinkFor(path_, {{"mode", "0666"}, {"sync", "false"}});
  deliver(sink, 1);
  EXPECT_EQ(fs::status(path_).permissions(), fs::perms(0666));
  for (const std::string wrong : {"rw", "0440", "07777", "640 "})
    EXPECT_THAT(refusal(path_, {{"mode", wrong}}), HasSubstr("mode = '" + wrong + "'; allowed: ")) << wrong;
}

TEST_F(FileSinks, GoesOnInANewFileWhenTheOldOneWasMovedAway) {
  const Instance sink = sinkFor(path_);
  deliver(sink, 1);
  fs::rename(path_, directory_.path() / "audit.log.1");
  EXPECT_EQ(deliver(sink, 2), "");
  EXPECT_EQ(text(), linesOf({2}));
  EXPECT_EQ(test::readFile(directory_.path() / "audit.log.1"), linesOf({1}));
}

TEST_F(FileSinks, ATornLineIsCutBeforeTheNextOne) {
  directory_.write("audit.log", linesOf({1}) + R"({"seq":2,"ty)");
  EXPECT_EQ(deliver(sinkFor(path_), 2), "");
  EXPECT_EQ(text(), linesOf({1, 2}));
  directory_.write("audit.log", R"({"s)");
  EXPECT_EQ(deliver(sinkFor(path_), 2), "");
  EXPECT_EQ(text(), linesOf({2}));
}

TEST_F(FileSinks, ATornLineIsCutWholeWhenItEndsLikeAnotherEvent) {
  directory_.write("audit.log",
                   linesOf({1}) + R"({"seq":2,"key":"\n)" + std::string(70'000, 'x') + jsonOf(9));
  EXPECT_EQ(deliver(sinkFor(path_), 2), "");
  EXPECT_EQ(text(), linesOf({1, 2}));
}

TEST_F(FileSinks, TextOfSomebodyElseStays) {
  directory_.write("audit.log", "begun by hand");
  EXPECT_EQ(deliver(sinkFor(path_), 1), "");
  EXPECT_EQ(text(), "begun by hand\n" + linesOf({1}));
}

TEST_F(FileSinks, AFullDiskLeavesNoHalfLineAndTheEventComesAgain) {
  const Instance sink = sinkFor(path_);
  deliver(sink, 1);
  struct rlimit before;
  ASSERT_EQ(::getrlimit(RLIMIT_FSIZE, &before), 0);
  const auto handled = ::signal(SIGXFSZ, SIG_IGN);
  const struct rlimit full { fs::file_size(path_) + 10, before.rlim_max };
  ASSERT_EQ(::setrlimit(RLIMIT_FSIZE, &full), 0);
  const std::string why = deliver(sink, 2);
  const std::string left = text();
  ASSERT_EQ(::setrlimit(RLIMIT_FSIZE, &before), 0);
  ::signal(SIGXFSZ, handled);
  EXPECT_EQ(why, "path = '" + path_.string() + "' cannot be written to: File too large");
  EXPECT_EQ(left, linesOf({1}));
  EXPECT_EQ(deliver(sink, 2), "");
  EXPECT_EQ(text(), linesOf({1, 2}));
}

TEST_F(FileSinks, WhatIsNoFileIsRefusedByName) {
  EXPECT_THAT(refusal(directory_.path()),
              HasSubstr("path = '" + directory_.path().string() + "' is a directory; allowed"));
  EXPECT_THAT(refusal("/dev/null"), HasSubstr("path = '/dev/null' is a device"));
  EXPECT_THAT(refusal(directory_.path() / "none" / "audit.log"),
              HasSubstr("no file can be made in its directory: No such file or directory"));
}

TEST_F(FileSinks, ADirectoryThatTakesTheFilesPlaceIsARetryWithTheReason) {
  const Instance sink = sinkFor(path_);
  fs::create_directory(path_);
  EXPECT_THAT(deliver(sink, 1), HasSubstr("cannot be opened: Is a directory"));
  fs::remove(path_);
  EXPECT_EQ(deliver(sink, 1), "");
}

TEST_F(FileSinks, TwoSinksDoNotMixTheirLines) {
  Instance first = sinkFor(path_);
  const Instance second = sinkFor(path_);
  deliver(first, 1);
  EXPECT_THAT(deliver(second, 1), HasSubstr("another sink or node writes to it"));
  first.reset();
  EXPECT_EQ(deliver(second, 2), "");
  EXPECT_EQ(text(), linesOf({1, 2}));
}

TEST_F(FileSinks, LeavesOutWhatItWroteBeforeACrashButNotAReplay) {
  deliverBatch(sinkFor(path_), {1, 2, 3, 4});
  fs::resize_file(path_, fs::file_size(path_) - 5);
  const Instance sink = sinkFor(path_);
  deliverBatch(sink, {1, 2});
  deliverBatch(sink, {3, 4, 5});
  deliver(sink, 2);
  EXPECT_EQ(text(), linesOf({1, 2, 3, 4, 5, 2}));
}

TEST_F(FileSinks, TakesBatchesForTheLeaderOnlyOnRequest) {
  const auto limit = [this](Options options) {
    const Instance sink = sinkFor(path_, std::move(options));
    return sink->iface<ck_sink_batch_1>(CK_SINK_BATCH)->max_events(sink->self());
  };
  EXPECT_EQ(limit({{CK_SINK_SCOPE, "every"}}), 1000U);
  EXPECT_EQ(limit({{CK_SINK_SCOPE, "leader"}}), 1U);
  EXPECT_EQ(limit({{CK_SINK_SCOPE, "leader"}, {"batch", "50"}}), 50U);
}

}  // namespace
}  // namespace clusterkit::file
