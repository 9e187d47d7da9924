// A cluster of one node for stories about the group "mail".
#pragma once

#include <gmock/gmock.h>

#include <map>

#include "base/cluster_generation.hpp"
#include "cluster/apply/restored_state.hpp"
#include "cluster/apply/state_fixture.hpp"
#include "cluster/codec/whole_state.hpp"

namespace clusterkit {

class GroupFixture : public StateFixture {
 protected:
  using Names = std::vector<std::string>;

  void SetUp() override { found(kNewestLevel); }
  void found(FeatureLevel level) {
    ClusterFacts facts = clusterFacts();
    facts.id = foundingId(std::uint64_t{0x11} << 32);
    NodeSpec node = nodeSpec(1);
    node.version = versionWithLevel("0.3.0", kNewestLevel);
    builder_ = StateBuilder(ClusterState());
    must(CreateCluster{facts, node, level});
  }
  void restore(const ClusterState& backup) {
    builder_ = StateBuilder(
        restoredState(backup, {*nextGeneration(state().facts->id, 7), MemberId(1), {}, {}, now_, {}}));
    index_ = state().appliedIndex.value;
    term_ = state().appliedTerm;
  }

  LogIndex must(CommandBody body) {
    const Outcome outcome = run(std::move(body));
    EXPECT_TRUE(outcome.applied()) << outcome.message;
    return outcome.index;
  }
  // Applies the command, and returns its outcome as "code: message".
  std::string refusalOf(CommandBody body) {
    const Outcome outcome = run(std::move(body));
    return std::string(toString(outcome.code)) + ": " + outcome.message;
  }

  static ReportWorker report(const std::string& id, const std::string& run = "1") {
    return {"mail", id, run};
  }
  static ReportWorker release(const std::string& id, const std::string& partition, LogIndex epoch) {
    ReportWorker one = report(id);
    one.released = {{partition, epoch}};
    return one;
  }
  LogIndex give(const std::string& partition, const std::string& id) {
    return must(AssignPartitions{"mail", {{partition, id}}});
  }
  EndWorker expiry(const std::string& id) const { return {"mail", id, {}, worker(id).incarnation}; }

  const Group& group() const { return *state().groups.find("mail"); }
  const WorkerRecord& worker(const std::string& id) const { return *state().findWorker("mail", id); }
  const GroupPartition& partition(const std::string& name) const {
    return *state().findPartition("mail", name);
  }
  // Returns a text such as "held by ann", "free" or "gone".
  std::string stateOf(const std::string& name) const {
    if (state().findPartition("mail", name) == nullptr) return "gone";
    const GroupPartition& one = partition(name);
    return std::string(toString(one.state)) + (one.worker.empty() ? "" : " by " + one.worker);
  }

  void TearDown() override {
    EXPECT_EQ(faultOf(state()), "");
    const ClusterState read = std::get<ClusterState>(readSnapshot(writeSnapshot(state())));
    EXPECT_EQ(faultOf(read), "");
    EXPECT_EQ(stateHash(read), stateHash(state()));
  }
};

}  // namespace clusterkit
