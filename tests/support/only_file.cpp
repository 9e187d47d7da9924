// The main function of programs that contain the tests of several files. With --only_file=NAME as the first
// argument, only that file's tests run.
#include <gmock/gmock.h>

#include <iostream>
#include <string>
#include <string_view>

namespace {

// As --gtest_filter wants it; empty when the file has none.
std::string testsOfFile(const std::string& name) {
  std::string filter;
  const testing::UnitTest& all = *testing::UnitTest::GetInstance();
  for (int s = 0; s < all.total_test_suite_count(); ++s) {
    const testing::TestSuite& suite = *all.GetTestSuite(s);
    for (int t = 0; t < suite.total_test_count(); ++t) {
      const testing::TestInfo& test = *suite.GetTestInfo(t);
      if (std::string_view(test.file()).ends_with("/" + name))
        filter += std::string(suite.name()) + "." + test.name() + ":";
    }
  }
  return filter;
}

}  // namespace

int main(int argc, char** argv) {
  constexpr std::string_view kOption = "--only_file=";
  testing::InitGoogleMock(&argc, argv);
  if (argc > 1 && std::string_view(argv[1]).starts_with(kOption)) {
    const std::string filter = testsOfFile(argv[1] + kOption.size());
    if (filter.empty()) {
      std::cerr << argv[1] << ": this program has no test of that file\n";
      return 2;
    }
    GTEST_FLAG_SET(filter, filter);
  }
  return RUN_ALL_TESTS();
}
