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
    work(partition, source, 0, std::move(answered));
  }
  void stop(MonotonicTime, Task done) override { done(); }

 private:
  void work(PartitionId partition, MemberId source, std::uint64_t half, Answered answered) {
    const Duration time =
        servers_.dice_.between(Duration(1ms), servers_.calm_ ? Duration(20ms) : servers_.maxCopyTime_);
    node_.loop().timerAfter(time, [this, partition, source, half, done = std::move(answered)]() mutable {
      if (!node_.isRunning()) return;
      const bool worked = step(partition, source, half);
      servers_.judge();
      if (worked && half == 0) return work(partition, source, 1, std::move(done));
      own_.calls.erase(partition);
      done({worked ? Status::Ok : Status::Invalid, {}, {}});
    });
  }

  bool step(PartitionId partition, MemberId source, std::uint64_t half) {
    if (!own_.responds() || (!servers_.calm_ && servers_.dice_.oneIn(20))) return false;
    if (!source) {
      own_.data.erase(partition);
      return true;
    }
    Server& from = servers_.at(source);
    if (!from.responds() || servers_.cluster_.network().isCut(source, node_.member())) return false;
    for (const std::uint64_t key : from.data[partition])
      if (key % 2 == half) own_.data[partition].insert(key);
    return true;
  }

  Servers& servers_;
  SimNode& node_;
  Server& own_;
};

Servers::Servers(Cluster& cluster)
    : cluster_(cluster),
      dice_(cluster.plan().seed ^ 0x73727673u),
      checkInterval_(dice_.between(Duration(50ms), Duration(600ms))),
      maxCopyTime_(dice_.oneIn(2) ? 50ms : 1500ms) {
  look();
}

void Servers::after(Duration most, Task task) {
  cluster_.scheduler().after(dice_.between(Duration(1ms), most), std::move(task));
}

void Servers::look() {
  for (const MemberId member : cluster_.members()) {
    if (!servers_.try_emplace(member).second) continue;
    start(member, 0);
    check(member);
  }
  for (SimNode* node : cluster_.running()) {
    if (std::exchange(at(node->member()).boot, node->boot()) != node->boot()) addSink(*node);
    if (node->coordinator().current().appliedIndex > newest_.appliedIndex) judge();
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
  sink.rules.delivery.types = {std::string(kCopyCall), std::string(kDropCall)};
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
  const StoredData data = at(member).wiped ? StoredData::Incomplete : StoredData::Complete;
  const auto announced = [this, member, number](const WriteResult& result) {
    if (result.fate != WriteResult::Fate::Applied || !result.outcome.applied() || at(member).starts != number)
      return;
    judge();
    if (newest_.appliedIndex < result.outcome.index) return;
    ++at(member).starts;
    after(50ms, [&server = at(member)] { server.runs = true, server.wiped = false; });
  };
  node->coordinator().propose(AnnounceStart{id, kServiceName, kServiceName, data},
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
  server.wiped = !dice_.oneIn(4);
  if (server.wiped) server.data.clear();
  judge();
  after(lasts, [this, member] { start(member, at(member).starts); });
}

bool Servers::allPass() const {
  return std::ranges::all_of(servers_, [this](const auto& item) {
    const NodeRecord* node = newest_.findNode(item.first);
    return node == nullptr ||
           (item.second.responds() && !item.second.inMaintenance && node->status != NodeStatus::Down &&
            node->application == ApplicationStatus::Passing);
  });
}

void Servers::acknowledge(PartitionId partition, std::uint64_t key) {
  acknowledged_[partition].insert(key);
  judge();
}

void Servers::judge() {
  for (const MemberId member : cluster_.members())
    if (SimNode* node = cluster_.node(member);
        node && node->coordinator().current().appliedIndex > newest_.appliedIndex)
      newest_ = node->coordinator().current();
  const auto isWiped = [this](MemberId member) { return at(member).wiped; };
  for (std::uint32_t p = 0; p < newest_.partitions->partitionCount(); ++p) {
    const PartitionId partition(p);
    WrittenKeys& keys = acknowledged_[partition];
    const PartitionCopies copies = newest_.copiesOf(partition);
    // The guarantee ends for the writes so far when no in-sync owner has survived.
    if (std::ranges::all_of(copies.whole(), isWiped) && std::ranges::any_of(copies.owners(), isWiped) &&
        !copies.isUnwritten()) {
      keys.clear();
      ++losses_[partition];
    }
    for (const MemberId owner : copies.whole())
      if (!isWiped(owner) && !std::ranges::includes(at(owner).data[partition], keys))
        cluster_.verdict().broken("InSyncOwnersHaveAllWrites",
                                  "member " + text(owner.value) + " lacks a write of " + toString(partition) +
                                      " at index " + text(newest_.appliedIndex.value));
  }
}

}  // namespace clusterkit::sim
