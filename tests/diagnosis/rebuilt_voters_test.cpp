// Tests that check does not take a rebuilt machine for the member whose address it has.
#include <gmock/gmock.h>

#include "diagnosis/cluster_responses.hpp"
#include "diagnosis/report.hpp"

namespace clusterkit::diagnosis {
namespace {

class SourceWithStatus : public Source {
 public:
  explicit SourceWithStatus(std::string status) : status_(std::move(status)) {}
  http::ClientAnswer get(const std::string& target) override {
    if (target == "/v1/status") return {200, {}, status_};
    if (target != "/nodes?limit=1000") return {404, {}, ""};
    return {
        200,
        {},
        R"({"nodes":[{"id":"n1","ip":"a:1","status":"active"},{"id":"n2","ip":"b:1","status":"active"}]})"};
  }
  std::string address() const override { return "b:1"; }

 private:
  const std::string status_;
};

// Returns the report of n2, whose only voter n1 responds with this status.
std::string reportBeside(const std::string& voter) {
  const std::string own =
      R"({"cluster":{"id":"aaaaaaaa00010001"},"voters":["n1"],"term":1,"commit_index":1})";
  SourceWithStatus source(own);
  const auto connect = [&](const NodeResponse& node) {
    return std::make_unique<SourceWithStatus>(node.id == "n1" ? voter : own);
  };
  JsonText json;
  writeSubjects(json.beginObject(), diagnose(askCluster(source, connect)));
  return json.endObject().take();
}

TEST(RebuiltVoters, AreMissingFromTheQuorumAlthoughTheyRespond) {
  using testing::AllOf, testing::HasSubstr, testing::Not;
  const auto lacksQuorum = HasSubstr("there is no quorum");
  EXPECT_THAT(
      reportBeside(R"({"cluster":{"id":"bbbbbbbb00010001"},"problem":"how to rejoin"})"),
      AllOf(lacksQuorum, HasSubstr("a:1 belongs to another cluster"), HasSubstr("n1: how to rejoin")));
  EXPECT_THAT(reportBeside(R"({"cluster":{"id":"0000000000000000"},"forming":{"waits_for":"a leader"}})"),
              AllOf(lacksQuorum, HasSubstr("a:1 has no data")));
  EXPECT_THAT(reportBeside(R"({"cluster":{"id":"aaaaaaaa00010001"}})"), Not(lacksQuorum));
  EXPECT_THAT(reportBeside(R"({"cluster":{"id":"0000000000000000"}})"), Not(lacksQuorum))
      << "a member that has restarted has not applied its log yet";
}

}  // namespace
}  // namespace clusterkit::diagnosis
