#include "simulation/applications/servers.hpp"

#include "application/partition_sink.hpp"
#include "base/json_body.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

class KeptCursor final : public CursorStore {
 public:
  explicit KeptCursor(SinkCursor& kept) : kept_(kept) {}
  void load(Loaded loaded) override { loaded(std::optional(kept_)); }
  void save(const SinkCursor& cursor, CursorChange, const std::string&, CallHandler done) override {
    kept_ = cursor;
    done({});
  }

 private:
  SinkCursor& kept_;
};

std::uint64_t numberAtEnd(const std::string& name) { return std::stoull(name.substr(name.rfind('-') + 1)); }

ServiceRecord instanceOf(MemberId member, bool inMaintenance) {
  ServiceRecord service;
  service.node = nodeSpecOf(member, 0).id;
  service.spec.service = service.spec.id = kServiceName;
  CheckSpec& check = service.checks.emplace_back().spec;
  check.id = kServiceName;
  check.interval = 1h;
  if (inMaintenance) service.checks.emplace_back().spec.id = maintenanceCheckId(kServiceName);
  return service;
}

}  // namespace

// A call works in two steps, and does not notice a restart of either server between them.
class Servers::Hooks final : public SinkPort {
 public:
  Hooks(Servers& servers, SimNode& node) : servers_(servers), node_(node), own_(servers.at(node.member())) {}

  void deliver(OutgoingEvent event, Answered answered) override {
    const PartitionId partition(static_cast<std::uint32_t>(numberAtEnd(event.local->subject)));
    const MemberId source(numberAtEnd(JsonBody(event.local->json).text("source_node").value_or("0")));
    if (!own_.calls.insert(partition).second)
      servers_.cluster_.verdict().broken("CallsDoNotOverlap", event.local->json);
    ++servers_.calls_;
    const ClusterState& state = node_.coordinator().current();
    const Call call{node_.member(),
                    source,
                    partition,
                    event.local->type == kOpenCall,
                    Epoch(event.local->epoch),
                    state.partitions->epochOf(partition),
                    state.appliedIndex};
    if (servers_.fenced_ && !source && !call.opens &&
        !servers_.calm_)  // A receiver runs the drop again, much later.
      servers_.after(10s, [&servers = servers_, call] { servers.runStep(call); });
    work(call, std::move(answered));
  }
  void stop(MonotonicTime, Task done) override { done(); }

 private:
  void work(Call call, Answered answered) {
    const Duration time = servers_.dice_.between(
        Duration(1ms), servers_.calm_ || call.opens ? Duration(20ms) : servers_.maxCopyTime_);
    node_.loop().timerAfter(time, [this, call, done = std::move(answered)]() mutable {
      if (!node_.isRunning()) return;
      const bool worked = servers_.runStep(call);
      if (worked && ++call.half == 1) return work(call, std::move(done));
      own_.calls.erase(call.partition);
      done({worked ? Status::Ok : Status::Invalid, {}, {}});
    });
  }

  Servers& servers_;
  SimNode& node_;
  Server& own_;
};

Servers::Servers(Cluster& cluster)
    : cluster_(cluster),
      dice_(cluster.plan().seed ^ 0x73727673u),
      checkInterval_(dice_.between(Duration(50ms), Duration(600ms))),
      maxCopyTime_(dice_.oneIn(2) ? 50ms : 1500ms),
      fenced_(dice_.oneIn(2)),
      startWithData_(dice_.oneIn(3)) {
  look();
}

void Servers::after(Duration most, Task task) {
  cluster_.scheduler().after(dice_.between(Duration(1ms), most), std::move(task));
}

bool Servers::runStep(const Call& call) {
  Server& own = at(call.target);
  if (!own.responds() || (!calm_ && dice_.oneIn(20))) return false;
  const bool isLate = !own.fence(call.partition, call.mapEpoch);
  if (call.opens) {
    own.openedAt[call.partition] = call.partitionEpoch;
    return true;
  }
  if (!call.source) {
    if (fenced_ && isLate) return false;
    invariants_.checkDrop(call.target, call.partition, call.known);
    own.data.erase(call.partition);
    invariants_.check();
    return true;
  }
  Server& from = at(call.source);
  if (!from.responds() || cluster_.network().isCut(call.source, call.target)) return false;
  from.fence(call.partition, call.mapEpoch);
  for (const std::uint64_t key : from.data[call.partition])
    if (key % 2 == call.half && own.data[call.partition].insert(key).second) invariants_.copied(key);
  return true;
}

// A server with data is either running already, or announces a complete start.
void Servers::create(MemberId member) {
  Server& server = at(member);
  if (startWithData_ && !dice_.oneIn(3)) {
    for (std::uint32_t p = 0; p < cluster_.plan().facts.partitionCount; ++p)
      server.prior[PartitionId(p)] = {++priorKeys_};
    server.data = server.prior;
    server.announces = StoredData::Complete;
    server.runs = dice_.oneIn(2);
  }
  if (!server.runs) start(member, 0);
  check(member);
}

void Servers::look() {
  for (const MemberId member : cluster_.members())
    if (created_.insert(member).second) create(member);
  for (SimNode* node : cluster_.running()) {
    if (std::exchange(at(node->member()).boot, node->boot()) != node->boot()) addSink(*node);
    if (node->coordinator().current().appliedIndex > newest().appliedIndex) invariants_.check();
  }
  cluster_.scheduler().after(5ms, [this] { look(); });
}

void Servers::addSink(SimNode& node) {
  at(node.member()).calls.clear();
  EventJournal::NewSink sink;
  sink.rules.name = "shards";
  sink.rules.delivery.concurrency = static_cast<std::uint32_t>(dice_.between(1, 4));
  sink.rules.delivery.backoff = 20ms;
  sink.rules.delivery.maxBackoff = 1s;
  sink.rules.delivery.types = {std::string(kCopyCall), std::string(kDropCall), std::string(kOpenCall)};
  sink.port = std::make_unique<Hooks>(*this, node);
  sink.cursors = std::make_unique<KeptCursor>(at(node.member()).cursor);
  sink.make = PartitionSink::make;
  node.sinks().journal().add(std::move(sink));
}

void Servers::check(MemberId member) {
  after(checkInterval_, [this, member] { check(member); });
  SimNode* const node = cluster_.node(member);
  if (node == nullptr || !node->isRunning() || node->coordinator().current().findNode(member) == nullptr)
    return;
  const ServiceRecord wanted = instanceOf(member, at(member).inMaintenance);
  const ServiceRecord* known = findService(node->coordinator().current(), wanted.node, kServiceName);
  const CheckStatus status = at(member).responds() ? CheckStatus::Passing : CheckStatus::Critical;
  if (status == CheckStatus::Passing) node->storeWatch().heartbeat(0);
  const auto propose = [&](CommandBody command) {
    node->coordinator().propose(std::move(command), {}, cluster_.scheduler().now() + 1s,
                                [](const WriteResult&) {});
  };
  if (known == nullptr || known->checks.size() != wanted.checks.size())
    propose(RegisterService{wanted});
  else if (known->checks.front().status != status)
    propose(SetCheckStatuses{wanted.node, {{kServiceName, status, {}}}});
}

// The announcement is repeated under one key until it is acknowledged, as by the CLI.
void Servers::start(MemberId member, std::uint64_t number) {
  if (at(member).starts != number) return;
  after(400ms, [this, member, number] { start(member, number); });
  SimNode* const node = cluster_.node(member);
  if (node == nullptr || !node->isRunning() || node->coordinator().current().findNode(member) == nullptr)
    return;
  const NodeId id = nodeSpecOf(member, 0).id;
  const auto announced = [this, member, number](const WriteResult& result) {
    if (result.fate != WriteResult::Fate::Applied || at(member).starts != number) return;
    if (!result.outcome.applied())  // The unit fails, and is started again.
      return after(400ms, [this, member, next = ++at(member).starts] { start(member, next); });
    invariants_.check();
    if (newest().appliedIndex < result.outcome.index) return;
    ++at(member).starts;
    if (at(member).wiped) at(member).wipeAnnouncedAt = result.outcome.index;
    after(50ms, [&server = at(member)] { server.runs = true, server.wiped = false; });
  };
  node->coordinator().propose(AnnounceStart{id, kServiceName, kServiceName, at(member).announces},
                              {Idempotency{id + "/" + text(number), {}}}, cluster_.scheduler().now() + 1s,
                              announced);
}

void Servers::strike() {
  const MemberId member =
      std::next(servers_.begin(), static_cast<std::ptrdiff_t>(dice_.below(servers_.size())))->first;
  Server& server = at(member);
  const Duration lasts = dice_.oneIn(2) ? 20ms : 4000ms;
  if (!server.responds()) return;
  if (dice_.oneIn(2)) {
    bool& condition = dice_.oneIn(3) ? server.inMaintenance : server.frozen;
    condition = true;
    return after(lasts, [&condition] { condition = false; });
  }
  server.runs = false;
  server.wiped = dice_.oneIn(2);
  // A first start without --complete says that the server is empty.
  const NodeRecord* node = newest().findNode(member);
  const bool isFirst = node == nullptr || node->serverData == ServerData::Unset;
  server.announces =
      !server.wiped && (isFirst || dice_.oneIn(2)) ? StoredData::Complete : StoredData::Incomplete;
  if (server.wiped) server.data.clear(), server.prior.clear(), server.fences.clear();
  invariants_.check();
  after(lasts, [this, member] { start(member, at(member).starts); });
}

bool Servers::allPass() const {
  return std::ranges::all_of(servers_, [this](const auto& item) {
    const NodeRecord* node = newest().findNode(item.first);
    return node == nullptr ||
           (item.second.responds() && !item.second.inMaintenance && node->status != NodeStatus::Down &&
            node->application == ApplicationStatus::Passing);
  });
}

bool Servers::isClosed(PartitionId partition) {
  const PartitionMap& map = *newest().partitions;
  return map.ownersOf(partition).size() == 1 &&
         at(map.primaryOf(partition)).openedAt[partition] != map.epochOf(partition);
}

std::string Servers::whatIsClosed() {
  for (std::uint32_t p = 0; p < newest().partitions->partitionCount(); ++p)
    if (isClosed(PartitionId(p))) return toString(PartitionId(p)) + " is not opened";
  return {};
}

void Servers::powerOff() {
  for (auto& [member, server] : servers_) {
    server.runs = false;
    server.announces = StoredData::Complete;
    ++server.starts;
  }
}

bool Servers::serves(PartitionId partition) {
  const std::size_t writes = invariants_.guaranteed(partition).size();
  return std::exchange(served_[partition], writes) < writes && !isClosed(partition);
}

}  // namespace clusterkit::sim
