#include <stdexcept>

#include "base/cluster_generation.hpp"
#include "formats/every_field.hpp"

namespace clusterkit::formats {
namespace {

using namespace std::chrono_literals;

MemberId memberOf(std::uint32_t node, std::uint32_t folder = 1) { return fullSpec(node, folder).member; }

NodeId nameOf(std::uint32_t node) { return fullSpec(node).id; }

class EveryCommand {
 public:
  EveryCommand() {
    found();
    moveAtOnce();
    loseANode();
    writeValues();
    keepCursors();
    takeNodesOut();
    recover();
    moveWithHandoffs();
    upgrade();
    lock();
    attachACheck();
    trackStores();
    runGroups();
    pinPrimaries();
    serveConsulsClients();
    transact();
    holdBackAndAdjustTheClock();
    splitAndReportInBatches();
  }
  History take() { return std::move(history_); }

 private:
  // With every field of a command. Throws unless it is applied: then the state shows what its fields were.
  LogIndex run(const CommandBody& body) {
    const Outcome outcome = history_.add(commandOf(body, "asked for, " + std::to_string(sequence_ + 1)));
    if (!outcome.applied())
      throw std::logic_error(std::string(commandName(body)) + " is not applied: " + outcome.message);
    return outcome.index;
  }

  // Once more, known by its own fields, and then with the same key: a state keeps what became of each key.
  LogIndex runThrice(const CommandBody& body) {
    const LogIndex index = run(body);
    Command again = commandOf(body, "");
    history_.add(again);
    ++again.origin.boot;
    history_.add(again);
    return index;
  }

  Command commandOf(const CommandBody& body, std::string request) {
    ++sequence_;
    now_ += 1'234'567'891ns;
    const std::uint64_t known = history_.state().appliedIndex.value + 1;
    return {{memberOf(1), 1'700'000'000'001, sequence_},
            now_,
            Idempotency{"key \xc3\xbc " + std::to_string(sequence_), LogIndex(known), std::move(request)},
            body};
  }

  const ClusterState& state() const { return history_.state(); }

  void found() {
    ClusterFacts facts;
    facts.id = foundingId(0xfeedc0de0000beef);
    facts.name = "orders \xc3\xa9";
    facts.seed = HashSeed{0x8123456789abcdef};
    facts.partitionCount = 6;
    facts.replicationFactor = 2;
    facts.maxVoters = 7;
    facts.strategy = "rendezvous-md5";
    facts.valueQuotaBytes = 5'000'000'000;
    facts.eventsRetain = 100;
    facts.idempotencyRetain = 9;
    facts.createdAt = now_;
    facts.earlier = {{ClusterId(0xfeedc0de0000aaaa), EventSeq(2)},
                     {ClusterId(0xfeedc0de0000bbbb), EventSeq(4)}};
    runThrice(CreateCluster{facts, fullSpec(1)});
    for (const std::uint32_t node : {2u, 3u, 4u, 5u}) {
      runThrice(AddNode{fullSpec(node), now_ - 5s});
      activate(memberOf(node));
    }
    history_.beginTerm();
    runThrice(AnnounceLeader{memberOf(1)});
  }

  void activate(MemberId member) {
    const std::uint64_t incarnation = state().findNode(member)->incarnation;
    run(SetNodeStatus{member, incarnation, NodeStatus::Active, now_ - 1s, {}, state().mapEpoch()});
  }

  void moveAtOnce() {
    const MemberId a = memberOf(1), b = memberOf(2), c = memberOf(3);
    const LogIndex plan = runThrice(StartRebalance{state().mapEpoch(),
                                                   RebalanceTrigger::NodeLeave,
                                                   nameOf(2),
                                                   HandoffMode::Immediate,
                                                   {{PartitionId(1), {b, a}},
                                                    {PartitionId(2), {b, c}},
                                                    {PartitionId(3), {c, a}},
                                                    {PartitionId(4), {c, b}},
                                                    {PartitionId(5), {a, memberOf(5)}}}});
    runThrice(ControlRebalance{plan, ControlRebalance::Action::Pause});
    run(ControlRebalance{plan, ControlRebalance::Action::Resume});
    runThrice(BeginMoves{plan, {PartitionId(5), PartitionId(1), PartitionId(3)}});
    run(BeginMoves{plan, {PartitionId(2), PartitionId(4)}});
  }

  void loseANode() {
    const MemberId a = memberOf(1), b = memberOf(2), c = memberOf(3);
    run(SetNodeStatus{b, 1, NodeStatus::Suspect, now_ - 2s, {}, state().mapEpoch()});
    runThrice(SetNodeStatus{b,
                            1,
                            NodeStatus::Down,
                            now_ - 3s,
                            {{PartitionId(1), {a, b}}, {PartitionId(2), {c, b}}},
                            state().mapEpoch()});
    NodeSpec spec = fullSpec(2);
    ++spec.boot;
    runThrice(RejoinNode{spec, now_ - 4s});
    spec.weight = 300;
    spec.services.pop_back();
    runThrice(UpdateNode{spec});
    runThrice(PromoteReplicas{state().mapEpoch(), {{PartitionId(1), {b, a}}, {PartitionId(4), {b, c}}}});
  }

  void writeValues() {
    const std::string bytes("\x00\xff\x80 value\n", 10);
    const LogIndex first = runThrice(SetValue{"created", bytes, 0});
    run(SetValue{"created", std::string(300, 'v'), first.value});
    runThrice(SetValue{"without a condition", "1", {}});
    runThrice(SetValue{"empty", "", 0});
    run(DeleteValue{"without a condition", {}});
    const LogIndex last = run(SetValue{"deleted", bytes, 0});
    runThrice(DeleteValue{"deleted", last.value});
  }

  void keepCursors() {
    const SinkCursor cursor{EventSeq(3), {EventSeq(5), EventSeq(7), EventSeq(20)}, true, 300};
    run(SetSinkCursor{{"pager", cursor}, CursorChange::Progress});
    SinkCursor next = cursor;
    ++next.generation;
    runThrice(SetSinkCursor{{"pager", next}, CursorChange::Control});
    run(SetSinkCursor{{"audit", {EventSeq(12), {}, false, 0}}, CursorChange::Progress});
  }

  void takeNodesOut() {
    const MemberId d = memberOf(4);
    runThrice(DrainNode{d, true});
    runThrice(UndrainNode{d});
    run(DrainNode{d, false});
    run(SetNodeStatus{d, 1, NodeStatus::Left, now_ - 1s, {}, state().mapEpoch()});
    runThrice(RemoveNode{d, LeaveReason::RemovedByAdmin, RemoveNode::Consent::LoseLastCopies});
  }

  // Afterwards all others except node 5 rejoin with new data directories. Node 4 goes down as an owner.
  void recover() {
    const ClusterId from = state().facts->id;
    runThrice(RecoverCluster{from, *nextGeneration(from, 0xabcd), memberOf(1), 6'000'000});
    history_.beginTerm();
    run(AnnounceLeader{memberOf(1)});
    for (const std::uint32_t node : {2u, 3u, 4u}) {
      run(AddNode{fullSpec(node, 2), now_ - 5s});
      activate(memberOf(node, 2));
    }
    const MemberId lost = memberOf(4, 2);
    const LogIndex plan = run(StartRebalance{state().mapEpoch(),
                                             RebalanceTrigger::Manual,
                                             {},
                                             HandoffMode::Immediate,
                                             {{PartitionId(4), {memberOf(1), lost}}}});
    run(BeginMoves{plan, {PartitionId(4)}});
    run(SetNodeStatus{lost, state().findNode(lost)->incarnation, NodeStatus::Down, now_ - 1s, {}, {}});
  }

  // Ends with all that a plan can have under way: moves that wait, hand-overs, owners that have not reported.
  void moveWithHandoffs() {
    const MemberId b = memberOf(2, 2), c = memberOf(3, 2);
    std::vector<OwnerChange> moves;
    for (std::uint32_t p = 0; p < 6; ++p) moves.push_back({PartitionId(p), {b, c}});
    const LogIndex plan = run(StartRebalance{state().mapEpoch(), RebalanceTrigger::NodeJoin, nameOf(3),
                                             HandoffMode::Acknowledged, moves});
    const LogIndex handoffs =
        run(BeginMoves{plan, {PartitionId(0), PartitionId(1), PartitionId(3), PartitionId(5)}});
    runThrice(ReportPartitionReady{PartitionId(1), b, handoffs});
    run(ReportPartitionReady{PartitionId(1), c, handoffs});
    run(ReportPartitionReady{PartitionId(0), c, handoffs});
    run(ReportPartitionReady{PartitionId(3), c, handoffs});
    runThrice(FinishHandoffs{plan, {PartitionId(3), PartitionId(5)}});
    run(DrainNode{c, true});
    run(SetNodeStatus{memberOf(1), 1, NodeStatus::Suspect, now_ - 2s, {}, state().mapEpoch()});
    run(ControlRebalance{plan, ControlRebalance::Action::Pause});
  }

  // Everything of feature level 1. Node 4 is down again afterwards.
  void upgrade() {
    for (const std::uint32_t node : {1u, 2u, 3u, 4u}) {
      NodeSpec spec = state().findNode(nameOf(node))->spec;
      spec.version = versionWithLevel(spec.version, 1);
      if (node == 4)
        ++spec.boot, run(RejoinNode{spec, now_ - 1s});
      else
        run(UpdateNode{spec});
    }
    const MemberId lost = memberOf(4, 2);
    run(SetNodeStatus{lost, state().findNode(lost)->incarnation, NodeStatus::Down, now_ - 1s, {}, {}});
    runThrice(RaiseLevel{1});
    const RebalancePolicy policy{300ms, 20s, 9, HandoffMode::Acknowledged, 600s, NoWholeOwner::Promote, 0};
    const LogIndex first = run(SetRebalancePolicy{policy, {}, 0});
    runThrice(SetRebalancePolicy{policy, {1, 3}, first.value});
    runThrice(SetClusterSettings{{2, 3, 1 << 20, 200, 300}, {1, 2, 3, 4, 5}, 0});
    closeAccess();
    Command named = commandOf(TransferLeadership{memberOf(1)}, "");
    named.by = "token deploy";
    history_.add(named);
    offerServices();
  }

  void closeAccess() {
    const std::string hash(kSecretHashBytes, '\xab');
    const std::vector<AccessRule> rules{{AccessArea::Values, AccessRight::Read, "orders/"},
                                        {AccessArea::Admin, AccessRight::Write}};
    run(CreateToken{"ops", hash, rules, 2160h, true});
    runThrice(CreateToken{"deploy-1", hash, rules, 1h, false});
    run(CreateToken{"certificate:Alice \xc3\xa9", "", rules, 0s, false});
    runThrice(RevokeToken{"deploy-1"});
    runThrice(SetAccess{true});
  }

  void offerServices() {
    ServiceRecord service;
    service.node = nameOf(1);
    service.spec = {"web", "web/\xc3\xbc", "10.0.0.7", 8080, {"eu", "v2"}, {{"rack", "7"}, {"room", "b"}}};
    service.enableTagOverride = true;
    service.passingWeight = 300;
    service.warningWeight = 2;
    const CheckSpec http{"http",
                         "Health",
                         "asks",
                         CheckKind::Http,
                         "https://10.0.0.7/health",
                         {},
                         "PUT",
                         {{"A", "1"}},
                         "body",
                         true,
                         5s,
                         2s,
                         1h};
    CheckSpec script = http;
    script.id = "script";
    script.kind = CheckKind::Script;
    script.arguments = {"-a", "b c"};
    service.checks = {{http, CheckStatus::Warning, "not yet"}, {script, CheckStatus::Critical}};
    runThrice(RegisterService{service});
    runThrice(SetCheckStatuses{
        service.node, {{"http", CheckStatus::Passing, "fine"}, {"gone", CheckStatus::Critical, ""}}});
    service.spec.id = "other";
    service.fixed = true;
    service.checks.clear();
    run(RegisterService{service});
    runThrice(DeregisterService{service.node, "other"});
  }

  // One of the sessions stays, with a lock.
  void lock() {
    std::string session;
    for (const SessionBehavior behavior : {SessionBehavior::Release, SessionBehavior::Delete}) {
      const LogIndex created =
          runThrice(CreateSession{{"w\xc3\xb6rker", nameOf(1), {"node"}, 20s, 3s, behavior}});
      if (!session.empty()) runThrice(EndSession{session, SessionEnd::CheckFailed});
      session = sessionId(state().facts->seed, created);
      runThrice(AcquireLock{"locked", "held", session});
      runThrice(ReleaseLock{"locked", "free", session});
      run(AcquireLock{"locked", "", session});
      using Kind = ConsulChange::Kind;
      runThrice(ChangeConsulValues{{{Kind::Set, "pg/l\xc3\xa4", "n1", 1ull << 63, 0},
                                    {Kind::Lock, "pg/leader", "n1", 7, {}, session},
                                    {Kind::Check, "pg/leader", "", 0, {}, session}}});
      runThrice(ChangeConsulValues{{{Kind::Delete, "pg/l\xc3\xa4"}}});
    }
  }

  void attachACheck() {
    ServiceRecord service = *state().services.first()->value;
    ServiceCheck check;
    check.spec.id = "attached";
    check.spec.serverName = "web.example";
    attachCheck(service, check);
    run(RegisterService{service});
  }

  // Everything of feature level 2. Ends with partitions that wait for what stores offer.
  void trackStores() {
    run(ControlRebalance{state().rebalance->plan, ControlRebalance::Action::Cancel});
    run(RemoveNode{memberOf(4, 2), LeaveReason::RemovedByAdmin, RemoveNode::Consent::LoseLastCopies});
    for (const std::uint32_t node : {1u, 2u, 3u}) {
      NodeSpec spec = state().findNode(nameOf(node))->spec;
      spec.version = versionWithLevel("1.1.0", 2);
      run(UpdateNode{spec});
    }
    run(RaiseLevel{2});
    run(SetRebalancePolicy{{300ms, 20s, 9, HandoffMode::Safe, 600s, NoWholeOwner::Wait, 0}, {}, {}});
    const MemberId a = memberOf(1), b = memberOf(2, 2);
    const ClusterId from = state().facts->id;
    MarkList marks{.partitionCount = 6};
    marks.add({PartitionId(1),
               ClusterId(0x7700000000000001),
               Epoch(300),
               {nameOf(2)},
               Holding::Partial,
               {nameOf(3)}});
    const StartStore start{b, StoredData::Complete, 0xfeed0000beef, from, 0, marks};
    runThrice(start);
    runThrice(AdoptStores{Epoch(400)});
    run(start);
    runThrice(GiveUpWaiting{{}, true});
    runThrice(ReportOwnerSync{b, a, true});
    runThrice(ReportStoreFailure{b, start.run, StoreState::Failing, "the disk is f\xc3\xbcll"});
    runThrice(ResumeLocks{});
    run(RecoverCluster{from, *nextGeneration(from, 0xdcba), b, 6'000'000, 90s});
    marks.entries[0].holding = Holding::Complete;
    run(StartStore{b, StoredData::Complete, start.run, {}, {}, marks});
    const ClusterId second = *nextGeneration(from, 0xdcba);
    run(RecoverCluster{second, *nextGeneration(second, 0xbeef), b, 6'000'000, 90s, true});
  }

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

  void splitAndReportInBatches() {
    for (const char* id : {"pod-1", "pod-2"}) run(ReportWorker{"split", id, "1", 2});
    run(ResumeGrants{"split"});
    run(AssignPartitions{"split", {{"partition-0", "pod-1"}}});
    runThrice(SetGroup{.group = "split", .partitions = 4, .force = true});
    run(SetGroup{"split", 8});
    run(EndWorker{"split", "pod-2", {}, state().findWorker("split", "pod-2")->incarnation});
    runThrice(ReportPartitionsReady{state().nodes.first()->value->spec.member,
                                    {{PartitionId(1), LogIndex(7)}, {PartitionId(2), LogIndex(8)}}});
  }

  History history_;
  std::uint64_t sequence_ = 0;
  WallTime now_{std::chrono::seconds(1'700'000'000)};
};

}  // namespace

NodeSpec fullSpec(std::uint32_t node, std::uint32_t folder) {
  const std::string number = std::to_string(node), host = "10.0.0." + number;
  NodeSpec spec;
  spec.id = "node-" + number;
  spec.member = MemberId(0xa0b0c0d000000000 + folder * 0x10000 + node);
  spec.boot = 1'700'000'000'000 + node;
  spec.name = "S\xc3\xa9rver " + number;
  spec.httpAddress = host + ":8080";
  spec.transportAddress = host + ":9080";
  spec.transportKey = std::string("\x00\x01\xff key ", 8) + number;
  spec.zone = "zone-" + std::to_string(node % 2);
  spec.weight = 1000 + node;
  spec.version = "1.0." + number;
  spec.services = {
      {"http", "http-" + number, host, 65535, {"fast", "new"}, {{"path", "/"}, {"scheme", "https"}}},
      {"orders", "orders-" + number, host, 80 + node, {"old"}, {{"shard", number}}}};
  return spec;
}

History everyCommand() { return EveryCommand().take(); }

}  // namespace clusterkit::formats
