// What of the dead letters is durable: fsync is this program's own, and writes down what it was given.
#include "events/letter_files.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <fstream>
#include <random>

#include "runtime/line_log.hpp"
#include "runtime/workers.hpp"
#include "support/simulated_loop.hpp"
#include "support/temp_dir.hpp"

namespace {

std::vector<std::filesystem::path>& synced() {
  static std::vector<std::filesystem::path> paths;
  return paths;
}

}  // namespace

extern "C" int fsync(int fd) {
  synced().push_back(std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(fd)));
  return static_cast<int>(::syscall(SYS_fsync, fd));
}

namespace clusterkit {
namespace {

using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;

class LetterFilesTest : public ::testing::Test {
 protected:
  Status keep(LetterFiles& files, const std::string& reason = "no") {
    Status status = Status::Unknown;
    synced().clear();
    files.keep({"audit", nullptr, std::make_shared<const std::string>("{}"), 1, reason, {}},
               [&](SinkAnswer kept) { status = kept.status; });
    scheduler_.runFor(std::chrono::seconds(0));
    return status;
  }

  test::TempDir folder_;
  std::filesystem::path letters_ = folder_.path() / "dead-letters";
  Scheduler scheduler_{1};
  SimulatedLoop loop_{scheduler_};
  LoopWorkers workers_{loop_};
  LineLog log_{{LogFormat::Text, LogLevel::Error, "/dev/null", {}}};
};

TEST_F(LetterFilesTest, TheFirstLetterMakesTheNamesOfFileAndFolderDurable) {
  LetterFiles files(loop_, workers_, log_, letters_);
  EXPECT_EQ(keep(files), Status::Ok);
  EXPECT_THAT(synced(), UnorderedElementsAre(letters_, folder_.path()));
  EXPECT_EQ(keep(files), Status::Ok);
  EXPECT_THAT(synced(), IsEmpty());
}

TEST_F(LetterFilesTest, CountsAndOrdersTheLettersOfBothFilesThatAnEarlierRunHasLeft) {
  const auto line = [](int seq, std::size_t reasonBytes = 2) {
    return R"({"given_up_at":"t","attempts":1,"reason":")" + std::string(reasonBytes, 'x') +
           R"(","event":{"seq":)" + std::to_string(seq) + "}}\n";
  };
  std::filesystem::create_directories(letters_);
  std::ofstream(letters_ / "audit.1.jsonl") << line(7) << line(3) << line(5, LetterFiles::kMaxPageBytes);
  std::ofstream(letters_ / "audit.jsonl") << line(4, LetterFiles::kMaxPageBytes - 100) << line(3) << line(8);
  LetterFiles files(loop_, workers_, log_, letters_);
  EXPECT_EQ(files.count("audit"), std::nullopt);
  std::vector<std::vector<std::uint64_t>> pages;
  for (EventSeq from(1); from; scheduler_.runFor(std::chrono::seconds(0)))
    files.listFrom("audit", from, 10, [&](Result<LetterFiles::OrderedPage> page) {
      pages.emplace_back();
      for (const auto& [seq, json] : page.value().letters) {
        pages.back().push_back(seq.value);
        EXPECT_LE(json.size(), LetterFiles::kMaxPageBytes);
      }
      from = page.value().next;
    });
  EXPECT_EQ(pages, (std::vector<std::vector<std::uint64_t>>{{3, 4}, {5, 7, 8}}));
  EXPECT_EQ(files.count("audit"), 6U);
  std::filesystem::remove(letters_ / "audit.1.jsonl");
  scheduler_.runFor(std::chrono::seconds(0));
  EXPECT_EQ(files.count("audit"), 3U);
}

// It was killed after the letter and before the folder was synced: nobody knows, so the next run does it.
TEST_F(LetterFilesTest, AFileThatAKilledRunHasBegunIsMadeDurableByTheNext) {
  std::filesystem::create_directories(letters_);
  std::ofstream(letters_ / "audit.jsonl") << "{}\n";
  LetterFiles files(loop_, workers_, log_, letters_);
  EXPECT_EQ(keep(files), Status::Ok);
  EXPECT_THAT(synced(), UnorderedElementsAre(letters_, folder_.path()));
}

TEST_F(LetterFilesTest, ALetterThatACrashHasTornIsCutOffHoweverMuchItLooksLikeOthers) {
  const std::filesystem::path file = letters_ / "audit.jsonl";
  LetterFiles files(loop_, workers_, log_, letters_);
  ASSERT_EQ(keep(files), Status::Ok);
  const std::string plain = test::readFile(file);
  ASSERT_EQ(keep(files, "\"}\n" + plain + std::string(9000, 'x') + "\n" + plain), Status::Ok);
  const std::string both = test::readFile(file);
  EXPECT_EQ(std::ranges::count(both, '\n'), 2);
  for (const std::size_t size : {std::size_t{5}, plain.size() + 1, plain.size() + 4096, both.size() - 1}) {
    std::ofstream(file) << both.substr(0, size);
    ASSERT_EQ(keep(files), Status::Ok);
    EXPECT_EQ(test::readFile(file), size < plain.size() ? plain : plain + plain) << size;
  }
}

TEST_F(LetterFilesTest, CountsTheLettersThatTheSizeLimitOverwrites) {
  LetterFiles files(loop_, workers_, log_, letters_);
  std::filesystem::create_directories(letters_);
  std::ofstream(letters_ / "audit.1.jsonl") << "{}\n{}\n{}\n";
  std::ofstream(letters_ / "audit.jsonl") << std::string(LetterFiles::maxBytes, 'x') << "\n{}\n";
  ASSERT_EQ(keep(files), Status::Ok);
  LetterFiles::Page page;
  files.list("audit", 1, 1, [&](Result<LetterFiles::Page> listed) { page = listed.value(); });
  scheduler_.runFor(std::chrono::seconds(0));
  EXPECT_EQ(page.overwritten, 3U);
  EXPECT_EQ(page.total, 3U);
  EXPECT_THAT(page.letters, testing::ElementsAre(testing::HasSubstr("cannot be read")));
}

TEST_F(LetterFilesTest, KeepsOneLinePerRemainingLetterWhenLettersComeAndGo) {
  const std::filesystem::path file = folder_.path() / "letters";
  LetterIndex index(file);
  std::mt19937 random(7);
  std::vector<std::string> wanted;
  for (int step = 0; step < 400; ++step) {
    const EventSeq seq(random() % 60 + 1);
    const std::string end = R"(","event":{"seq":)" + std::to_string(seq.value) + "}}";
    if (step < 100 || random() % 3 == 0) {
      wanted.insert(wanted.begin(), R"({"reason":")" + std::string(random() % 600, 'x') + end);
      std::ofstream(file, std::ios::app) << wanted.front() << '\n';
      if (step % 2 == 1) index.appended(wanted.front() + '\n');
      ASSERT_EQ(index.find(seq), wanted.front());
    } else {
      index.erase(seq);
      std::erase_if(wanted, [&](const std::string& line) { return line.ends_with(end); });
      ASSERT_EQ(index.find(seq), "");
    }
    ASSERT_EQ(index.newest(0, 1000), wanted);
    ASSERT_EQ(LetterIndex(file).newest(0, 1000), wanted);
    ASSERT_EQ(std::ranges::count(test::readFile(file), '\n'), std::ssize(wanted));
  }
}

}  // namespace
}  // namespace clusterkit
