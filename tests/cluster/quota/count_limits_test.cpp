// The numbers of records that `check` and the metrics compare with their limits.
#include <map>

#include "cluster/quota/quota_fixture.hpp"

namespace clusterkit {
namespace {

using CountLimits = QuotaFixture;

TEST_F(CountLimits, HaveTheNumberAndTheLimitOfEachKind) {
  foundSmall();
  must(RegisterService{serviceOf("node-2", "a")});
  for (int n = 0; n < 2; ++n) session();
  must(SetGroup{.group = "mail", .partitions = 4});
  std::map<std::string_view, std::pair<std::uint64_t, std::uint64_t>> found;
  for (const auto& [of, count, limit] : allCountLimits(state())) found[of] = {count, limit};
  const decltype(found) expected{
      {"services", {1, 100'000}},         {"sessions", {2, 10'000}},  {"tokens", {0, 10'000}},
      {"queries", {0, 10'000}},           {"groups", {1, 1000}},      {"workers", {0, 10'000}},
      {"group_partitions", {4, 100'000}}, {"leader_sinks", {0, 256}}, {"nodes", {3, 10'000}}};
  EXPECT_EQ(found, expected);
}

}  // namespace
}  // namespace clusterkit
