#include "formats/command_script.hpp"

namespace clusterkit::formats {
namespace {

using namespace std::chrono_literals;

class LaterCommands : public CommandScript {
 public:
  explicit LaterCommands(CommandScript script) : CommandScript(std::move(script)) {
    runGroups();
    pinPrimaries();
    serveConsulsClients();
    transact();
    holdBackAndAdjustTheClock();
    splitAndReportInBatches();
    changePlugins();
    followAnApplication();
    moveAClusterWideInstance();
    keepTheDataOfServers();
    verifyAnApplication();
    nameFirstSources();
    registerAWildcardAddress();
    declineAVote();
    leaveAMarker();
    trackCopies();
    shareAnInstance();
    renewAToken();
    recordSourceAddresses();
  }

 private:
  void runGroups() {
    now_ += 1h;  // since the recovery
    runThrice(SetGroup{"jobs", {}, TaskList{{"a", "task \xc3\xbc"}}, {}, {}, 30s, 1s, 2min, 3min, 15});
    runThrice(SetGroup{"jobs", {}, {}, {"b", "c"}, {"a"}});
    runThrice(SetGroup{"mail", 3});
    runThrice(ResumeGrants{"mail"});
    runThrice(ReportWorker{"mail", "pod-1", "7f3a", 3, 20s, "10.0.0.7:9000", "zone-a", 2});
    for (const char* id : {"pod-1", "pod-2", "pod-3"}) run(ReportWorker{"jobs", id, "1"});
    const LogIndex epoch =
        runThrice(AssignPartitions{"jobs", {{"b", "pod-1"}, {"c", "pod-2"}}, LogIndex(7), true});
    runThrice(SetValue{"offset", "1", {}, Fence{"jobs", "b", epoch}});
    runThrice(DeleteValue{"offset", {}, Fence{"jobs", "b", epoch}});
    runThrice(ReportWorker{"jobs", "pod-1", "1", {}, {}, {}, {}, {}, true, {{"b", epoch}}});
    runThrice(EndWorker{"jobs", "pod-1", "1", state().findWorker("jobs", "pod-1")->incarnation});
    runThrice(PinPartition{"jobs", "c", "pod-3"});
    run(AssignPartitions{"jobs", {{"c", "pod-3"}}, {}, true});
    runThrice(ControlWorker{"jobs", "pod-2", ControlWorker::Action::Drain,
                            state().findWorker("jobs", "pod-2")->incarnation});
    run(AssignPartitions{"mail", {{"partition-2", "pod-1"}}});
    runThrice(DeleteGroup{"mail", true});
  }

  // One pin stays.
  void pinPrimaries() {
    runThrice(SetRebalancePolicy{{.evenAfter = 90s}, {kEvenAfterOption}});
    NodeSpec spec = fullSpec(6);
    spec.version = versionWithLevel("1.1.0", 2);
    run(AddNode{spec, now_ - 5s});
    activate(spec.member);
    runThrice(PinPrimary{PartitionId(2), spec.id});
    run(PinPrimary{PartitionId(3), spec.id});
    runThrice(PinPrimary{PartitionId(3)});
    run(StartRebalance{state().mapEpoch(),
                       RebalanceTrigger::Pin,
                       spec.id,
                       HandoffMode::Safe,
                       {{PartitionId(2), {spec.member}}}});
    runThrice(SetNodeStatus{spec.member, 1, NodeStatus::Down, now_ - 1s, {}, Epoch(1), true});
  }

  // A query, an event and services with all that level 2 has added stay.
  void serveConsulsClients() {
    const std::string session = sessionId(state().facts->seed, run(CreateSession{}));
    const PreparedQuery query{.id = "query-1",
                              .name = "geo-",
                              .session = session,
                              .isTemplate = true,
                              .regexp = "^geo-(.*)$",
                              .removeEmptyTags = true,
                              .service = "${match(1)}",
                              .tags = {"eu", "!old"},
                              .nodeMeta = {{"zone", "a"}},
                              .serviceMeta = {{"shard", "1"}},
                              .ignoredChecks = {"disk"},
                              .onlyPassing = true,
                              .near = "_agent",
                              .dnsTtl = "10s",
                              .nearestDatacenters = 2,
                              .datacenters = {"dc2"}};
    runThrice(SetQuery{query});
    run(SetQuery{query, true});
    run(SetQuery{{.id = "query-2", .service = "web"}});
    runThrice(DeleteQuery{"query-2"});
    runThrice(FireUserEvent{{"event-1", "deploy", "now", "^node", "^web$", "eu"}});

    ServiceRecord node{.node = "outside", .spec = {}, .external = true, .nodeUuid = "a-uuid"};
    ServiceRecord service{.node = "outside",
                          .spec = {"rpc", "rpc-1", "", 9000, {std::string(1025, 't')}, {}},
                          .external = true,
                          .taggedAddresses = {{"wan", "192.0.2.1", 443}}};
    CheckSpec check;
    check.id = "serving";
    check.kind = CheckKind::Grpc;
    check.target = "10.0.0.9:9000/rpc";
    check.interval = check.timeout = 5s;
    check.tls = true;
    check.successesBeforePassing = check.failuresBeforeWarning = 2;
    check.failuresBeforeCritical = 3;
    check.outputBytes = 100;
    service.checks.push_back({check});
    check.id = "page";
    check.kind = CheckKind::Http;
    check.target = "http://10.0.0.9/";
    check.tls = false;
    check.noRedirects = true;
    service.checks.push_back({check});
    runThrice(RegisterService{service, {}, node});
  }

  void transact() {
    using Kind = ValueOperation::Kind;
    const LogIndex brief = runThrice(SetValue{"brief", "1", 0, {}, 1500ms});
    const LogIndex old = run(SetValue{"old/\xc3\xbc", "2", {}});
    const ValueOperation put{Kind::Put, "lease", std::string("\x00\xff", 2), 90s};
    runThrice(ChangeValues{
        {{"old/\xc3\xbc", old.value}, {"brief"}, {"lease", 0}},
        {put, {Kind::Get, "lease"}, {Kind::Delete, "none"}, {Kind::DeletePrefix, "old/", {}, {}, 7}}});
    history_.add(commandOf(ChangeValues{{{{}, {}, Fence{"mail", "partition-1", old}}}, {put}}, ""));
    runThrice(ExpireValues{{{"brief", brief.value}, {"lease", 1}}});
  }

  void holdBackAndAdjustTheClock() {
    const auto nodes = state().nodes;
    for (const auto& entry : nodes) {
      NodeSpec spec = entry.value->spec;
      spec.version = "0.4.0+level.3";
      run(UpdateNode{spec});
    }
    run(RaiseLevel{3});
    runThrice(SetRebalancePolicy{{.strictZones = true, .massFailureGrace = 90s},
                                 {kStrictZonesOption, kMassFailureGraceOption}});
    NodeSpec spec = state().nodes.first()->value->spec;
    ++spec.boot;
    run(AddNode{spec, now_ - 1s, true});
    runThrice(ReadmitNode{spec.member, state().findNode(spec.member)->incarnation});
    ++spec.boot;
    run(RejoinNode{spec, now_ - 1s, true});
    run(CreateToken{
        "set-back", std::string(kSecretHashBytes, 'h'), {{AccessArea::Nodes, AccessRight::Read}}, 1h});
    now_ -= 10s;
    runThrice(AdjustClock{now_ + 10s, now_, now_ - 1min});
  }

  void changePlugins() {
    std::vector<SwapMember> members;
    for (const auto& node : state().nodes)
      members.push_back({node.value->spec.member, node.value->spec.boot, node.key + ":10080", "key", true});
    runThrice(ExtendGrace{members.front().member});
    runThrice(SwitchTransport{members});
    runThrice(SealLog{"etcd", members, 7, true});
  }

  void followAnApplication() {
    const auto nodes = state().nodes;
    for (const auto& entry : nodes) {
      NodeSpec spec = entry.value->spec;
      spec.version = "0.5.0+level.4";
      spec.services = {{"shards", "", "", 6379, {}, {}}};
      run(UpdateNode{spec});
    }
    run(RaiseLevel{4});
    run(SetRebalancePolicy{{.handoff = HandoffMode::Safe, .follow = "shards"}});
    NodeSpec spec = state().nodes.first()->value->spec;
    runThrice(StartStore{.member = spec.member, .data = StoredData::Complete, .byHooks = true});
    runThrice(AnnounceStart{spec.id, "shards", "shards", StoredData::Complete});
    runThrice(AnnounceStop{spec.member, spec.boot});
    ++spec.boot;
    run(RejoinNode{spec, now_ - 1s});
  }

  void moveAClusterWideInstance() {
    const auto nodes = state().nodes;
    for (const auto& entry : nodes)
      runThrice(RegisterService{
          {.node = entry.key, .spec = {"pods", "pod-1", "pod", 80, {}, {}}, .clusterWide = true}});
  }

  void keepTheDataOfServers() {
    const auto nodes = state().nodes;
    for (const auto& entry : nodes) {
      NodeSpec spec = entry.value->spec;
      spec.version = "0.6.0+level.5";
      run(UpdateNode{spec});
    }
    run(RaiseLevel{5});
    const MemberId server = nodes.first()->value->spec.member;
    run(StartStore{.member = server, .data = StoredData::Complete, .byHooks = true});
    history_.add(commandOf(ControlRebalance{{}, ControlRebalance::Action::Cancel, true}, "replan"));
    run(SetRebalancePolicy{{.handoff = HandoffMode::Safe, .follow = "pods"}});
  }

  void verifyAnApplication() {
    const auto nodes = state().nodes;
    for (const auto& entry : nodes) {
      NodeSpec spec = entry.value->spec;
      spec.version = "0.7.0+level.6";
      run(UpdateNode{spec});
    }
    run(RaiseLevel{6});
    NodeSpec spec = state().nodes.first()->value->spec;
    ++spec.boot;
    run(RejoinNode{spec, now_ - 1s});
    runThrice(VerifyStore{spec.member, spec.boot});
  }

  void nameFirstSources() {
    const auto nodes = state().nodes;
    for (const auto& entry : nodes) {
      NodeSpec spec = entry.value->spec;
      spec.version = "0.8.0+level.7";
      run(UpdateNode{spec});
    }
    run(RaiseLevel{7});
    const MemberId source = nodes.first()->value->spec.member;
    history_.add(commandOf(BeginMoves{LogIndex(7), {PartitionId(1)}, {{PartitionId(1), source}}}, "sources"));
  }

  void registerAWildcardAddress() {
    runThrice(RegisterService{{.node = state().nodes.first()->key,
                               .spec = {"jobs", "job-1", "", 80, {}, {}},
                               .wildcardAddress = true}});
  }

  void declineAVote() {
    NodeSpec spec = state().nodes.first()->value->spec;
    runThrice(SetNonVoter{spec.member, spec.boot, true});
    ++spec.boot;
    spec.declinesVote = true;
    run(RejoinNode{spec, now_ - 1s});
  }

  void leaveAMarker() {
    const NodeId node = state().nodes.first()->key;
    runThrice(AnnounceStart{node, "pods", "pods", StoredData::Incomplete, 1, 2});
  }

  void trackCopies() {
    const auto nodes = state().nodes;
    for (const auto& entry : nodes) {
      NodeSpec spec = entry.value->spec;
      spec.version = "0.9.0+level.8";
      run(UpdateNode{spec});
    }
    run(RaiseLevel{8});
    run(SetRebalancePolicy{{.handoff = HandoffMode::Immediate}});
    const NodeSpec spec = state().nodes.first()->value->spec;
    for (const auto& entry : nodes)
      if (const NodeSpec& other = entry.value->spec; other.member != spec.member)
        run(SetDataHooks{other.member, other.boot, LogIndex(), {{"(program kv)", {6}}}});
    runThrice(SetDataHooks{
        spec.member, spec.boot, LogIndex(), {{"(program kv)", {7, 8}}, {"(program old)", {}}}, {8}});
    const std::vector<OrderedCopy> copies{{PartitionId(1), LogIndex(9), "no route"}};
    runThrice(ReportCopies{spec.member, spec.boot, copies, copies, copies, LogIndex(9)});
    runThrice(SettleCopies{LogIndex(9), {PartitionId(1)}});
    runThrice(RetireHook{"(program old)"});
  }

  void shareAnInstance() {
    const NodeId node = state().nodes.first()->key;
    ServiceCheck check{{}, CheckStatus::Passing};
    check.spec.id = "heartbeat";
    check.spec.interval = 15s;
    runThrice(RegisterService{{.node = node,
                               .spec = {"shared", "s", "pod", 80, {}, {}},
                               .checks = {check},
                               .runs = {7, 8},
                               .movedChecks = {{"heartbeat", now_}}}});
    runThrice(SetCheckStatuses{.node = node, .runs = {{"s", 9}, {"s", 7, true}}});
    runThrice(SetCheckStatuses{.node = node, .outputs = {{"heartbeat", CheckStatus::Passing, "fine"}}});
    runThrice(DeregisterService{node, "s", "shared", 8});
    check.spec.id = "remote";
    check.spec.kind = CheckKind::Tcp;
    check.spec.target = "pod:80";
    check.spec.timeout = 1s;
    check.spec.origin = "*";
    runThrice(RegisterService{{.node = node, .spec = {"remote", "r", "pod", 80, {}, {}}, .checks = {check}}});
  }

  void renewAToken() {
    const std::vector<AccessRule> rules{{AccessArea::Nodes, AccessRight::Read}};
    run(CreateToken{"renewed", std::string(kSecretHashBytes, 'a'), rules, 24h});
    runThrice(CreateToken{"renewed", std::string(kSecretHashBytes, 'b'), rules, 24h, true, 1h});
    const CreateCluster refused{.facts = *state().facts,
                                .firstNode = fullSpec(9),
                                .level = 8,
                                .accessProtected = true,
                                .checksHost = true};
    history_.add(commandOf(refused, ""));
    runThrice(MigrateCluster{});
  }

  void recordSourceAddresses() {
    const NodeSpec spec = state().nodes.first()->value->spec;
    runThrice(SetSourceAddresses{spec.member, spec.boot, {"fd00::91", "10.0.0.91"}});
  }

  void splitAndReportInBatches() {
    for (const char* id : {"pod-1", "pod-2"}) run(ReportWorker{"split", id, "1", 2});
    run(ResumeGrants{"split"});
    run(AssignPartitions{"split", {{"partition-0", "pod-1"}}});
    runThrice(SetGroup{.group = "split", .partitions = 4, .force = true});
    run(SetGroup{"split", 8});
    run(EndWorker{"split", "pod-2", {}, state().findWorker("split", "pod-2")->incarnation});
    runThrice(ReportPartitionsReady{state().nodes.first()->value->spec.member,
                                    {{PartitionId(1), LogIndex(7)}, {PartitionId(2), LogIndex(8)}}});
    const LogIndex epoch = state().findPartition("split", "partition-0")->epoch;
    runThrice(ReportWorker{
        .group = "split", .worker = "pod-1", .run = "1", .failed = {{"partition-0", epoch, "disk full"}}});
    runThrice(ReportWorker{
        .group = "split", .worker = "pod-3", .run = "1", .maxPartitions = 4, .needsGroup = true});
    runThrice(AssignPartitions{
        "split", {{"partition-1", "pod-3"}}, {}, false, {{"pod-1", "failures"}}, {{"partition-0", epoch}}});
    run(ControlWorker{"split", "pod-3", ControlWorker::Action::Drain});
    runThrice(EndWorker{
        "split", "pod-3", {}, state().findWorker("split", "pod-3")->incarnation, true, "partition-1"});
    run(SetGroup{"paused", 1});
    runThrice(SetGroup{.group = "paused", .paused = true, .allowEmpty = true});
  }
};

}  // namespace

CommandScript withLaterCommands(CommandScript script) { return LaterCommands(std::move(script)); }

}  // namespace clusterkit::formats
