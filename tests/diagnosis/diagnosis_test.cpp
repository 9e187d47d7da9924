// `clusterkit check`: from what the nodes tell to what an operator should do.
#include "diagnosis/diagnosis.hpp"

#include <gmock/gmock.h>

#include <algorithm>

#include "diagnosis/group_check.hpp"
#include "diagnosis/placement_check.hpp"

namespace clusterkit::diagnosis {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr std::uint64_t kGiB = std::uint64_t{1} << 30;

class Diagnosis : public testing::Test {
 protected:
  Diagnosis() {
    cluster_.leader = "n1";
    cluster_.term = 2;
    cluster_.commitIndex = 5000;
    cluster_.voters = {"n1", "n2", "n3"};
    for (const char* id : {"n1", "n2", "n3"}) {
      NodeResponse node;
      node.id = id;
      node.address = std::string(id) + ":8080";
      node.status = "active";
      node.appliedIndex = 5000;
      node.disk = DiskResponse{40 * kGiB, 50 * kGiB, false};
      node.clock = 3ms;
      node.responseTime = 2ms;
      cluster_.nodes.push_back(std::move(node));
    }
    cluster_.partitions = 64;
    cluster_.replicationFactor = 3;
    cluster_.rebalance = "idle";
    cluster_.level = cluster_.newestLevel = 7;
  }

  NodeResponse& node(int number) { return cluster_.nodes[static_cast<std::size_t>(number - 1)]; }
  Subject of(const std::string& name) const {
    const std::vector<Subject> all = diagnose(cluster_);
    return *std::find_if(all.begin(), all.end(), [&name](const Subject& s) { return s.name == name; });
  }
  std::vector<std::string> passed() const {
    std::vector<std::string> names;
    for (const Subject& subject : diagnose(cluster_))
      if (subject.findings.empty() && subject.isKnown) names.push_back(subject.name);
    return names;
  }
  void stop(int number) {
    node(number).status = "down";
    node(number).silence = node(number).address + " does not respond: connection refused";
    node(number).disk = {};
    node(number).clock = {};
  }

  ClusterResponse cluster_;
};

TEST_F(Diagnosis, AWholeClusterHasOneLineASubjectAndNothingToDo) {
  std::string screen;
  for (const Subject& subject : diagnose(cluster_)) {
    screen += subject.name + ": " + subject.summary + "\n";
    EXPECT_THAT(subject.findings, IsEmpty()) << subject.name;
  }
  EXPECT_EQ(screen,
            "nodes: 3 of 3 answer\n"
            "leader: n1, term 2\n"
            "voters: 3 of 3 answer, 1 may fail\n"
            "lag: no node is behind\n"
            "disks: least space on n1, 40 GiB of 50 GiB free\n"
            "clocks: agree\n"
            "sinks: none\n"
            "partitions: 64 with 3 copies each\n"
            "versions: feature level 7\n");
}

TEST_F(Diagnosis, NamesPartitionsInOneZoneWhenAnotherCouldTakeCopies) {
  const std::map<std::string, std::string> zones{{"n1", "a"}, {"n2", "a"}, {"n3", "b"}};
  for (NodeResponse& one : cluster_.nodes) one.zone = zones.at(one.id);
  noteZoneRisk(cluster_, zones, "partition-0", {"n1", "n3"});
  noteZoneRisk(cluster_, zones, "partition-1", {"n1", "n2"});
  EXPECT_THAT(of("partitions").findings,
              ElementsAre(testing::AllOf(HasSubstr("zone a (partition-1)"), HasSubstr("strict_zones=true"))));
  node(3).weight = 0;
  EXPECT_THAT(of("partitions").findings, IsEmpty());
}

TEST_F(Diagnosis, WarnsOfTooFewPartitionsWithoutFailing) {
  const NodeResponse another = node(1);
  cluster_.nodes.resize(6, another);
  EXPECT_EQ(of("partitions").summary, "64 with 3 copies each");
  cluster_.nodes.push_back(another);
  EXPECT_THAT(of("partitions").warnings, ElementsAre(HasSubstr("partition_count = 128")));
  EXPECT_THAT(of("partitions").findings, IsEmpty());
}

TEST_F(Diagnosis, SaysWhatCopyingWaitsFor) {
  const JsonBody rebalance =
      parseResponse(R"({"mass_failure":{"nodes":["n2","n3"],"until":"2030-01-01T10:00:00.000Z"},)"
                    R"("awaited_sink":{"node":"n1","sink":"copy","backlog":5000}})");
  cluster_.massFailure = describeMassFailure(rebalance);
  cluster_.awaitedSink = describeAwaitedSink(rebalance);
  EXPECT_THAT(of("partitions").findings,
              ElementsAre(HasSubstr("(n2, n3), copying waits until 2030-01-01T10:00:00Z:")));
  EXPECT_THAT(of("partitions").summary, HasSubstr("waits for sink copy of n1, which is 5000"));
}

TEST_F(Diagnosis, NoNodeIsLeftForTheCopiesOfOneWhoseFollowedServiceFails) {
  cluster_.followed = "kv";
  cluster_.failingAt = {"n1"};
  cluster_.withFewCopies = 64;
  EXPECT_THAT(of("partitions").findings,
              ElementsAre(HasSubstr("too few live copies, because service kv is not passing")));
  EXPECT_THAT(of("service").findings, ElementsAre(HasSubstr("fails at n1")));
}

TEST_F(Diagnosis, NamesTheServiceWhenPartitionsWaitForANodeThatIsUp) {
  cluster_.followed = "kv";
  node(1).application = "failing";
  cluster_.awaited = {node(1).id};
  EXPECT_THAT(of("partitions").findings, testing::Contains(HasSubstr("writes, because service kv")));
  stop(2);
  cluster_.awaited = {node(2).id};
  EXPECT_THAT(of("partitions").findings, testing::Contains(HasSubstr("writes: start it again")));
}

TEST_F(Diagnosis, ADeadNodeIsToBeStartedOrReplaced) {
  stop(2);
  cluster_.withFewCopies = 40;
  EXPECT_THAT(of("nodes").findings, ElementsAre("n2 is down: read its log and restart it, or move its data "
                                                "directory aside and replace it (docs/operate/manage.md)"));
  EXPECT_THAT(of("voters").findings,
              ElementsAre(HasSubstr("n2 does not respond: no other voter may fail until")));
  EXPECT_THAT(
      of("partitions").findings,
      ElementsAre(HasSubstr("40 partitions with too few live copies: start the nodes that are down")));
  EXPECT_THAT(of("lag").findings, IsEmpty()) << "said once";
  stop(3);
  EXPECT_THAT(of("voters").findings, ElementsAre(HasSubstr("n2, n3 do not respond: there is no quorum")));
}

TEST_F(Diagnosis, ANodeThatNobodyReachesByHttpIsNamedWithItsAddress) {
  node(3).silence = "n3:8080 does not respond: timed out";
  EXPECT_THAT(of("nodes").findings, ElementsAre(HasSubstr("n3: n3:8080 does not respond: timed out; check")));
  node(3).status = "left";
  EXPECT_THAT(of("nodes").findings, IsEmpty()) << "it was drained";
}

TEST_F(Diagnosis, VotersThatRefuseTheCallerAreNoLostQuorum) {
  node(2).silence = node(3).silence = "this operator token belongs to another node";
  EXPECT_THAT(of("voters").findings, ElementsAre(HasSubstr("n2, n3 cannot be inspected from here")));
  cluster_.leader.clear();
  EXPECT_THAT(of("voters").findings, ElementsAre(HasSubstr("there is no quorum")));
}

TEST_F(Diagnosis, PassesNothingThatASilentNodeCouldContradict) {
  cluster_.owners = {std::set<std::string>{"n1", "n2", "n3"}};
  cluster_.followed = "kv";
  node(1).plugins = {{"store", "sqlite", "running", ""}};
  node(3).silence = "timed out";
  EXPECT_THAT(passed(), ElementsAre("leader", "versions"));
  EXPECT_EQ(of("clocks").summary, "agree; not known for n3");
  EXPECT_EQ(of("partitions").summary, "64; 2 of 3 copies each");
  EXPECT_THAT(of("partitions").findings, ElementsAre(HasSubstr("the copies on n3 may be unavailable")));
  node(3).status = "left";
  EXPECT_THAT(passed(), testing::IsSupersetOf({"nodes", "lag", "disks", "clocks", "sinks", "partitions"}));
}

TEST_F(Diagnosis, DoesNotNameASilentNodeAsTheLeader) {
  node(1).silence = "connection refused";
  EXPECT_EQ(of("leader").summary, "not confirmed, term 2");
  EXPECT_THAT(of("leader").findings, ElementsAre(HasSubstr("n1 is the last known leader")));
}

TEST_F(Diagnosis, PassesNoReplicatedStateWithoutALeader) {
  cluster_.leader.clear();
  EXPECT_EQ(diagnose(cluster_).front().name, "leader");
  EXPECT_THAT(passed(), ElementsAre("voters", "nodes", "disks", "clocks", "sinks"));
  EXPECT_THAT(groupsOf({"1 with 2 partitions and 1 worker", {}}, cluster_).findings,
              ElementsAre(HasSubstr("no lease is renewed")));
  node(2).silence = node(3).silence = "connection refused";
  EXPECT_THAT(passed(), IsEmpty());
}

TEST_F(Diagnosis, PassesNothingOnANodeThatKnowsNoMembers) {
  cluster_ = {};
  cluster_.nodes.emplace_back().id = "n1";
  EXPECT_THAT(passed(), IsEmpty());
}

TEST_F(Diagnosis, ANewNodeSaysFirstWhatItWaitsFor) {
  cluster_.leader.clear();
  cluster_.nodes.resize(1);
  node(1).status = {};
  node(1).waitsFor = "it has another secret";
  EXPECT_EQ(of("leader").findings.front(), "this node waits to join: it has another secret");
}

TEST_F(Diagnosis, WhatANodeSaysOfItselfIsPassedOn) {
  node(1).problem = "this is a copy";
  node(2).warnings = {"a second cluster at n9:8080"};
  EXPECT_THAT(of("nodes").findings, ElementsAre("n1: this is a copy", "n2: a second cluster at n9:8080"));
}

TEST_F(Diagnosis, WithoutALeaderThePageForALostMajorityIsNamed) {
  cluster_.leader.clear();
  EXPECT_THAT(of("leader").findings, ElementsAre(HasSubstr("docs/operate/recovery.md")));
}

TEST_F(Diagnosis, ANodeFarBehindIsAFindingAndAFewEntriesAreNot) {
  node(2).appliedIndex = 4990;
  EXPECT_EQ(of("lag").summary, "n2 lacks 10 log entries");
  EXPECT_THAT(of("lag").findings, IsEmpty());
  node(3).appliedIndex = 100;
  EXPECT_THAT(of("lag").findings, ElementsAre(HasSubstr("n3 is 4900 log entries behind the leader")));
}

TEST_F(Diagnosis, DisksWithLittleRoomAreNamed) {
  node(2).disk->free = kGiB / 2;
  node(3).disk->full = true;
  EXPECT_THAT(of("disks").findings, ElementsAre(HasSubstr("n2 has 512 MiB of 50 GiB free: free up space"),
                                                HasSubstr("the disk of n3 is full, and writes wait")));
  node(3).disk = node(2).disk = DiskResponse{kGiB / 2, kGiB, false};
  EXPECT_THAT(of("disks").findings, IsEmpty()) << "a small disk, half empty";
}

TEST_F(Diagnosis, NamesStalledNodesOncePerCause) {
  node(1).serving = node(2).serving = {true, "link", "writes wait for the link from the leader to node n3"};
  EXPECT_THAT(
      of("nodes").findings,
      ElementsAre(HasSubstr("n1, n2 are not serving: writes wait for the link from the leader to node n3")));
  node(1).serving = node(2).serving = {true, "leader", "writes wait for the election of a leader"};
  cluster_.leader.clear();
  EXPECT_THAT(of("nodes").findings, IsEmpty()) << "the subject 'leader' reports it";
}

TEST_F(Diagnosis, NamesASlowDiskAlthoughItsNodeServes) {
  node(2).serving.diskDelay = 1500ms;
  EXPECT_THAT(of("disks").findings,
              ElementsAre(HasSubstr("the disk of n2 is slow or hangs: a write has taken 1500 ms")));
  EXPECT_THAT(of("nodes").findings, IsEmpty());
}

TEST_F(Diagnosis, DoesNotCallAFullDiskSlow) {
  node(2).serving.diskDelay = 1500ms;
  node(2).disk = DiskResponse{.free = 0, .size = 1000, .full = true};
  EXPECT_THAT(of("disks").findings, ElementsAre(HasSubstr("is full")));
}

TEST_F(Diagnosis, AClockThatIsWrongIsNamedAndASlowResponseIsNone) {
  node(2).clock = 5000ms;
  EXPECT_THAT(of("clocks").findings,
              ElementsAre(HasSubstr("the clock of n2 is 4997 ms ahead of the others")));
  node(2).responseTime = 4900ms;
  EXPECT_THAT(of("clocks").findings, IsEmpty());
}

TEST_F(Diagnosis, SinksThatDoNotGetOnAreNamedWithTheirError) {
  node(1).sinks = {{"audit", "running", "", 3}, {"mail", "stuck", "status 500", 9}};
  node(2).sinks = {{"audit", "paused", "", 0}, {"mail", "running", "", 4000}};
  EXPECT_EQ(of("sinks").summary, "1 of 4 healthy");
  EXPECT_THAT(of("sinks").findings,
              ElementsAre(HasSubstr("sink mail of n1 is stuck (status 500)"),
                          HasSubstr("sink audit of n2 is paused: run clusterkit sink resume audit"),
                          HasSubstr("sink mail of n2 is 4000 events behind")));
}

TEST_F(Diagnosis, WarnsOfASinkThatHasOnlyFailed) {
  node(1).sinks = {{"new", "running", "exit code 1"}, {"idle", "running", ""}, {"old", "running", "busy"}};
  node(1).sinks[0].hasDelivered = node(1).sinks[1].hasDelivered = false;
  EXPECT_EQ(of("sinks").summary, "2 of 3 healthy");
  EXPECT_THAT(of("sinks").warnings, ElementsAre("sink new of n1 has only failed so far (exit code 1)"));
  EXPECT_THAT(of("sinks").findings, IsEmpty());
}

TEST_F(Diagnosis, HooksInProgramsOnlyCauseWarnings) {
  node(1).sinks = {{"(callbacks)", "running", ""}};
  node(1).sinks[0].failed = {{"partition-3"}, 1};
  node(2).programs = {{"cache", "down"}, {"index", "stuck"}, {"store", "running"}};
  node(3).programs = {{"store", "running", {{"partition-1", "partition-2"}, 40}}};
  EXPECT_EQ(of("sinks").summary, "1 of 5 healthy, including the programs cache, index, store");
  EXPECT_THAT(of("sinks").findings, IsEmpty());
  EXPECT_THAT(of("sinks").warnings,
              ElementsAre(HasSubstr("embeds n1 has failed for partition-3: see"),
                          HasSubstr("program cache of n2 does not report"),
                          HasSubstr("program index of n2 has finished no"),
                          HasSubstr("store of n3 has failed for partition-1, partition-2 and 38 more")));
}

TEST_F(Diagnosis, NamesSinksThatHaveLostEventsOrThatNobodyRuns) {
  cluster_.leader = "n1";
  node(1).sinks = {{"audit", "paused", ""}, {"mail", "running", ""}};
  node(1).sinks[0].recentGaps = 2;
  node(1).sinks[0].recentGapEvents = 70;
  node(1).sinks[1].backlogError = "No space";
  node(2).sinks = {{"audit", "standby", ""}, {"pager", "standby", ""}};
  EXPECT_EQ(of("sinks").summary, "1 of 4 healthy");
  EXPECT_THAT(of("sinks").findings,
              ElementsAre(HasSubstr("is paused"), HasSubstr("audit of n1 has lost up to 70 events in 2 gaps"),
                          HasSubstr("cannot keep its backlog (No space)"),
                          HasSubstr("add [sink.pager] to the leader n1")));
}

TEST_F(Diagnosis, ASinkThatRepeatsOneEventIsNamedFromTheFifthAttemptOn) {
  node(1).sinks = {{"audit", "running", "status 503", 1, 0, 0, 69, 4},
                   {"mail", "running", "status 500", 1, 0, 0, 69, 5}};
  EXPECT_THAT(of("sinks").findings,
              ElementsAre(HasSubstr("sink mail of n1 is at attempt 5 of event 70 (status 500)")));
}

TEST_F(Diagnosis, NamesTheRetriedTypeAndAdvisesAFilterOnlyWhereOneHelps) {
  const auto findingFor = [this](const char* type, bool movesData) {
    node(1).sinks = {{"mail", "running", "status 404", 1, 0, 0, 69, 5}};
    node(1).sinks[0].retriedType = type;
    node(1).sinks[0].movesData = movesData;
    return of("sinks").findings.at(0);
  };
  const auto filter = HasSubstr("set events in [sink.mail]"), skip = HasSubstr("clusterkit sink skip mail");
  const auto holdsMoves = HasSubstr("moves and drains wait");
  using testing::AllOf, testing::Not;
  EXPECT_THAT(findingFor("node_join", false),
              AllOf(HasSubstr("type node_join"), filter, skip, Not(holdsMoves)));
  EXPECT_THAT(findingFor("node_join", true), AllOf(filter, holdsMoves));
  EXPECT_THAT(findingFor("partition_change", true), AllOf(Not(filter), holdsMoves));
  EXPECT_THAT(findingFor("gap", false), AllOf(Not(filter), skip));
  EXPECT_THAT(findingFor("sink_start", false), AllOf(HasSubstr("of a notice"), filter));
}

TEST_F(Diagnosis, FailsForAMissingSinkOnlyIfItHadUndeliveredEvents) {
  node(1).missingSinks = {{.name = "audit", .lag = 70, .secondsLeft = 7 * 86400}};
  EXPECT_THAT(of("sinks").findings, ElementsAre());
  EXPECT_THAT(of("sinks").warnings, ElementsAre(HasSubstr("keeps its events for 7 more days")));
  node(1).missingSinks[0].hadUndelivered = true;
  EXPECT_THAT(of("sinks").findings,
              ElementsAre(testing::AllOf(HasSubstr("[sink.audit] is missing from the configuration of n1"),
                                         HasSubstr("put the section back"), HasSubstr("sink retire audit"))));
}

TEST_F(Diagnosis, PartitionsSayWhatHelps) {
  cluster_.withFewCopies = 1;
  EXPECT_THAT(of("partitions").findings, ElementsAre(HasSubstr("the cluster creates them automatically")));
  cluster_.rebalance = "paused";
  EXPECT_THAT(of("partitions").findings, ElementsAre(HasSubstr("clusterkit rebalance resume")));
  cluster_.replicationFactor = 5;
  EXPECT_THAT(of("partitions").findings, ElementsAre(HasSubstr("clusterkit settings replication_factor=3")));
  cluster_.awaited = {"n2"};
  EXPECT_THAT(of("partitions").findings.front(), HasSubstr("some partitions wait for n2"));
}

TEST_F(Diagnosis, AnUpgradeIsToBeFinished) {
  cluster_.newestLevel = 8;
  cluster_.notUpgraded = {"n3"};
  EXPECT_THAT(of("versions").findings,
              ElementsAre(HasSubstr("n3 not upgraded yet: continue with docs/operate/upgrade.md")));
  cluster_.notUpgraded.clear();
  EXPECT_THAT(of("versions").findings, ElementsAre(HasSubstr("clusterkit upgrade finish")));
}

TEST_F(Diagnosis, NamesTheStoreOfAnApplicationThatHasFailed) {
  cluster_.applicationProblems = {"the store of node n2 is dead or stands still: start it again"};
  cluster_.withFewCopies = 64;
  EXPECT_THAT(of("partitions").findings,
              ElementsAre(cluster_.applicationProblems[0], HasSubstr("see clusterkit stores")));
}

TEST_F(Diagnosis, StatesThatDifferAtOneIndexAreAFinding) {
  node(1).stateHashes = {{5000, "aa"}};
  node(2).stateHashes = {{5000, "aa"}};
  node(3).stateHashes = {{5001, "bb"}};
  EXPECT_THAT(of("nodes").findings, IsEmpty());
  node(3).stateHashes[5000] = "cc";
  EXPECT_THAT(of("nodes").findings,
              ElementsAre(HasSubstr("the states differ at index 5000 (aa at n1, n2; cc at n3)")));
  node(3).clusterId = "of another generation";
  EXPECT_THAT(of("nodes").findings, IsEmpty());
}

class DiagnosisOnAnEngine : public Diagnosis {
 protected:
  DiagnosisOnAnEngine() {
    cluster_.voters.clear();
    cluster_.engine =
        EngineResponse{.name = "etcd", .disksPerWrite = 2, .usedBytes = kGiB, .quotaBytes = 2 * kGiB};
    for (NodeResponse& one : cluster_.nodes) one.engine = cluster_.engine;
  }
  void meet(int number, const std::string& problem, const std::string& message, bool up) {
    node(number).engine = EngineResponse{"etcd", true, up, problem, message};
    if (up) node(number).warnings = {message};
  }
  std::string screen() const {
    std::string all;
    for (const Subject& subject : diagnose(cluster_)) {
      all += subject.name + ": " + subject.summary + "\n";
      for (const std::string& finding : subject.findings) all += finding + "\n";
    }
    return all;
  }
};

TEST_F(DiagnosisOnAnEngine, OneSurvivorIsNoLossOfAMajority) {
  for (const int number : {2, 3}) {
    stop(number);
    node(number).engine.reset();
  }
  EXPECT_EQ(of("engine").summary,
            "etcd serves 1 of 1 node, a write is on 2 disks, 1 GiB of 2 GiB used; not known for 2 nodes");
  EXPECT_THAT(screen(), testing::Not(HasSubstr("writes are refused")));
  cluster_.leader.clear();
  for (const char* word : {"voter", "majority", "recover"})
    EXPECT_THAT(screen(), testing::Not(HasSubstr(word)));
}

TEST_F(DiagnosisOnAnEngine, NodesWithTheSameProblemShareALine) {
  meet(2, "denied", "etcd refuses the password", false);
  meet(3, "denied", "etcd refuses the password", false);
  EXPECT_THAT(of("engine").summary, HasSubstr("etcd serves 1 of 3 nodes"));
  EXPECT_THAT(of("engine").findings, ElementsAre("n2, n3: etcd refuses the password"));
  for (const int number : {1, 2, 3}) meet(number, "nearly_full", "etcd is nearly full", true);
  EXPECT_THAT(of("engine").findings, ElementsAre("etcd is nearly full"));
  EXPECT_THAT(of("nodes").findings, IsEmpty());
}

TEST_F(Diagnosis, CountsOnlyTheCopiesOnNodesThatAreUp) {
  using Owners = std::set<std::string>;
  cluster_.owners = {Owners{"n1", "n2", "n3"}};
  EXPECT_EQ(of("partitions").summary, "64 with 3 copies each");
  stop(3);
  EXPECT_EQ(of("partitions").summary, "64; 2 of 3 copies each");
  cluster_.owners.insert(Owners{"n1"});
  EXPECT_EQ(of("partitions").summary, "64; 1 to 2 of 3 copies each");
}

}  // namespace
}  // namespace clusterkit::diagnosis
