#include "clients/cpp/sharding/store_clients.hpp"

#include <algorithm>

namespace clusterkit {

using namespace std::chrono_literals;

// Reads and writes at all owners itself, with the map of any node, which may be old.
class StoreClients::Writer final : public ClientPorts {
 public:
  Writer(StoreClients& clients, std::string name) : clients_(clients), rules_(*this, std::move(name)) {}
  ClientRules& rules() { return rules_; }
  void begin() { until_ = now() + 5s; }

  void ownersOf(const std::string& key, Owners onOwners) override {
    auto response = std::make_shared<Owners>(std::move(onOwners));
    around().scheduler().after(around().delay(), [this, key, response] {
      SimulatedStore* store = around().storeOf(clients_.anybody());
      if (store == nullptr || store->map().partitions.empty()) return (*response)(std::nullopt);
      const auto& partitions = store->map().partitions;
      const PartitionId partition = partitionOfKey(key, static_cast<std::uint32_t>(partitions.size()));
      const PartitionOwnership& known = partitions[partition.value];
      OwnersOfKey owners{partition, known.epoch, {}};
      for (const MemberId member : known.whole) owners.nodes.push_back(std::to_string(member.value));
      for (const FillingOwner& copier : known.filling)
        owners.nodes.push_back(std::to_string(copier.member.value));
      (*response)(std::move(owners));
    });
  }

  void ask(const std::vector<std::string>& nodes, const StoreRequest& request, Replies replied) override {
    struct Asked {
      std::vector<std::optional<StoreReply>> replies;
      std::size_t missing;
      Replies replied;
    };
    auto asked = std::make_shared<Asked>(Asked{{}, nodes.size(), std::move(replied)});
    asked->replies.resize(nodes.size());
    const auto end = [asked] {
      if (Replies once = std::exchange(asked->replied, nullptr)) once(std::move(asked->replies));
    };
    around().scheduler().after(400ms, end);
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      const MemberId member(std::stoull(nodes[i]));
      if (!around().arrives(member, member)) continue;
      around().scheduler().after(around().delay(), [this, asked, end, i, member, request] {
        SimulatedStore* store = around().storeOf(member);
        if (store == nullptr) return;
        store->rules().receive(request, [this, asked, end, i](const StoreReply& reply) {
          around().scheduler().after(around().delay(), [asked, end, i, reply] {
            if (!asked->replied) return;
            asked->replies[i] = reply;
            if (--asked->missing == 0) end();
          });
        });
      });
    }
  }

  void retry(UniqueFunction<void(bool)> again) override {
    auto next = std::make_shared<UniqueFunction<void(bool)>>(std::move(again));
    around().scheduler().after(50ms, [this, next] { (*next)(now() < until_); });
  }

 private:
  StoreSurroundings& around() { return clients_.around_; }
  MonotonicTime now() { return around().scheduler().now(); }

  StoreClients& clients_;
  ClientRules rules_;
  MonotonicTime until_{};
};

StoreClients::StoreClients(StoreSurroundings& around, std::vector<MemberId> members, Way way)
    : around_(around), members_(std::move(members)), way_(way) {
  for (int n = 0; n < 3; ++n)
    writers_.push_back(std::make_unique<Writer>(*this, "writer-" + std::to_string(n)));
}

StoreClients::~StoreClients() = default;

MemberId StoreClients::anybody() { return members_[around_.scheduler().randomness()() % members_.size()]; }

void StoreClients::write(const std::string& key) {
  Call call{key, ++lastValue_, ++clock_};
  call.number = histories_[key].size();
  // Open until an answer says more: what a dead store was asked for may have happened.
  histories_[key].push_back({sim::Kind::Write, 0, call.value, call.started});
  begin(std::move(call));
}

void StoreClients::read(const std::string& key) { begin({key, 0, ++clock_}); }

void StoreClients::begin(Call call) {
  if (way_ == Way::ByPrimary) return ask(call, anybody());
  Writer& writer = *writers_[call.started % writers_.size()];
  writer.begin();
  const auto done = [this, call](const ClientRules::Result& result) {
    if (result.done) end(call, result.value);
  };
  if (call.value != 0)
    writer.rules().write(call.key, std::to_string(call.value), done);
  else
    writer.rules().read(call.key, done);
}

void StoreClients::ask(const Call& call, MemberId member) {
  SimulatedStore* store = around_.storeOf(member);
  if (store == nullptr) return;
  const auto done = [this, call, store, began = around_.scheduler().now()](const StoreResult& result) {
    if (result.code == StoreResult::Code::Done && call.value != 0 && onResponse_)
      onResponse_(*store, call.key, result.value->version, began);
    if (result.code == StoreResult::Code::Done) return end(call, result.value);
    if (result.code == StoreResult::Code::Unknown) {
      ++unknown_;
      if (call.value != 0) givenUp_[call.value] = ++clock_;
    }
    if (result.code == StoreResult::Code::Unknown || !result.primary || call.redirects == 0) return;
    Call next = call;
    --next.redirects;
    ask(next, result.primary);
  };
  // Some writes are given up half way.
  const bool isLong = usesLongDeadlines_ || call.value == 0 || around_.scheduler().randomness()() % 4 != 0;
  const MonotonicTime deadline = around_.scheduler().now() + (isLong ? Duration(5s) : Duration(100ms));
  if (call.value != 0)
    store->rules().write(call.key, std::to_string(call.value), deadline, done);
  else
    store->rules().read(call.key, deadline, done);
}

// Returns whether a write without a response overwrote a later, acknowledged write. Linearizability may allow
// that, but the primary's guarantee does not.
bool StoreClients::overrules(const Call& read, std::uint64_t value) const {
  const auto end = givenUp_.find(value);
  if (end == givenUp_.end()) return false;
  const sim::History& history = histories_.at(read.key);
  return std::any_of(history.begin(), history.end(), [&](const sim::Operation& op) {
    return op.kind == sim::Kind::Write && op.invoked > end->second && op.returned < read.started;
  });
}

void StoreClients::end(const Call& call, const std::optional<VersionedValue>& value) {
  ++clock_;
  if (call.value != 0) {
    histories_[call.key][call.number].returned = clock_;
    ++answered_;
    return;
  }
  const std::uint64_t read = value && value->bytes ? std::stoull(*value->bytes) : 0;
  if (overrules(call, read)) ++overruled_;
  histories_[call.key].push_back({sim::Kind::Read, read, 0, call.started, clock_});
  ++read_;
}

}  // namespace clusterkit
