#include "base/cluster_generation.hpp"
#include "formats/command_script.hpp"

namespace clusterkit::formats {
namespace {

using namespace std::chrono_literals;

class EveryCommand : public CommandScript {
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
    trackApplications();
  }

 private:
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
  void trackApplications() {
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
};

}  // namespace

NodeSpec fullSpec(std::uint32_t node, std::uint32_t directory) {
  const std::string number = std::to_string(node), host = "10.0.0." + number;
  NodeSpec spec;
  spec.id = "node-" + number;
  spec.member = MemberId(0xa0b0c0d000000000 + directory * 0x10000 + node);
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

History everyCommand() { return withLaterCommands(EveryCommand()).take(); }

}  // namespace clusterkit::formats
