// A spool returns its records unchanged, whether they were kept in memory or in its file.
#include "cli/common/spool.hpp"

#include <gtest/gtest.h>

namespace clusterkit::cli {
namespace {

TEST(Spool, ReturnsAllRecordsInOrderEachTime) {
  using Fields = std::vector<std::string>;
  std::vector<Fields> added{{}, {"", std::string(3'000'000, '\0'), ""}};
  for (std::size_t number = 0; number < 3000; ++number)
    added.push_back({std::to_string(number), std::string(number, '\n')});
  Spool spool;
  for (const Fields& fields : added) spool.add(std::vector<std::string_view>(fields.begin(), fields.end()));
  EXPECT_EQ(spool.size(), added.size());
  for (int pass = 0; pass < 2; ++pass) {
    std::vector<Fields> taken;
    spool.forEach([&taken](Spool::Record record) { taken.emplace_back(record.begin(), record.end()); });
    EXPECT_TRUE(taken == added);
  }
}

}  // namespace
}  // namespace clusterkit::cli
