#include "cli/kit/consensus/node.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <vector>

namespace clusterkit::kit {
namespace {

bool holdsNothing(const Contents& disk) {
  return disk.hard.term == 0 && disk.entries.empty() && disk.snapshot.index == 0 && disk.values.empty();
}

std::string endedText(const char* text, std::size_t capacity, const char* field) {
  if (std::memchr(text, 0, capacity) == nullptr)
    breach(std::string("the ") + field + " of the engine's status has no end");
  return {text, ::strnlen(text, capacity)};
}

}  // namespace

std::optional<ReportedEngineStatus> engineOf(const Instance& instance) {
  if (instance.find(CK_CONSENSUS_ENGINE) == nullptr) return std::nullopt;
  const auto& table = instance.table<ck_consensus_engine_1>(CK_CONSENSUS_ENGINE);
  std::array<std::uint64_t, 2 * std::size_t{kMaxTrialNodes}> holders{};
  ReportedEngineStatus reported;
  ck_engine_status& raw = reported.raw;
  raw.size = sizeof raw;
  raw.holders_out = holders.data();
  raw.holders_capacity = holders.size();
  const InCall call("status of the engine");
  expectStatus(table.status(instance.self(), &raw), CK_OK, "status of the engine");
  raw.holders_out = nullptr;
  reported.name = endedText(raw.name, sizeof raw.name, "name");
  reported.text = endedText(raw.text, sizeof raw.text, "text");
  if ((raw.flags & CK_ENGINE_HOLDERS_KNOWN) != 0)
    reported.holders.emplace(holders.data(),
                             holders.data() + std::min<std::size_t>(raw.holders_count, holders.size()));
  return reported;
}

std::string stateBytes(std::size_t position) { return Random(position).bytes(3000); }

struct ConsensusNode::Upcalls {
  static ConsensusNode* of(void* cx, const char* upcall) {
    return Instance::ownerOf<ConsensusNode>(cx, upcall, Thread::Loop);
  }
  static ConsensusNode* powered(void* cx, const char* upcall) {
    ConsensusNode* node = of(cx, upcall);
    return node != nullptr && node->powered_ ? node : nullptr;
  }

  static const ck_store_1* store(void* cx, void** self) noexcept {
    ConsensusNode* node = of(cx, "store");
    if (node == nullptr || (node->needs_ & CK_COMPONENT_NEEDS_STORE) == 0) return nullptr;
    *self = &node->store_;
    return &NodeStore::table();
  }
  static const ck_transport_1* transport(void* cx, void** self) noexcept {
    ConsensusNode* node = of(cx, "transport");
    if (node == nullptr || (node->needs_ & CK_COMPONENT_NEEDS_TRANSPORT) == 0) return nullptr;
    *self = &node->port_;
    return &Network::table();
  }
  static ck_status commit(void* cx, const ck_committed* entries, std::uint64_t count) noexcept {
    ConsensusNode* node = powered(cx, "commit");
    return node != nullptr ? node->commit(entries, count) : CK_OK;
  }
  static void role(void* cx, std::uint32_t role, std::uint64_t epoch, std::uint64_t leader) noexcept {
    if (ConsensusNode* node = powered(cx, "role")) node->takeRole(role, epoch, leader);
  }
  static void members(void* cx, const ck_member* members, std::uint64_t count, std::uint64_t) noexcept {
    ConsensusNode* node = powered(cx, "members");
    if (node == nullptr) return;
    node->members_.clear();
    for (const ck_member* member = members; member != members + count; ++member) {
      if (member->size < sizeof(ck_member) || member->kind > CK_MEMBER_LEARNER || member->peer.member == 0)
        fail(node->name() +
             " told of a member whose size is too small, of an unknown kind, or with the id 0");
      node->members_[member->peer.member] = member->kind;
    }
  }
  static void snapshot(void* cx, const ck_snap_meta* meta) noexcept {
    if (ConsensusNode* node = powered(cx, "snapshot")) node->writeSnapshot(*meta);
  }
  static void restore(void* cx, const ck_snap_meta* meta, ck_token token) noexcept {
    if (ConsensusNode* node = of(cx, "restore")) node->restore(*meta, token);
  }
  static ck_token expect(void* cx, void (*done)(void*, const ck_result*) noexcept, void* arg) noexcept {
    ConsensusNode* node = of(cx, "expect");
    if (node == nullptr) return 0;
    node->expected_[++node->lastExpected_] = {done, arg};
    return node->lastExpected_;
  }

  static ck_status localRun(void* cx, ck_local_run* out) noexcept {
    const ConsensusNode* node = of(cx, "local_run");
    if (node == nullptr) return CK_UNAVAILABLE;
    if (node->run_.size == 0) fail("the consensus called local_run before start");
    if (out == nullptr || out->size < sizeof *out)
      fail("the consensus called local_run with a size that is too small");
    *out = node->run_;
    return CK_OK;
  }

  static constexpr ck_consensus_engine_host_1 engineTable{sizeof(ck_consensus_engine_host_1), 0, localRun};
  static constexpr ck_consensus_host_1 table{
      sizeof(ck_consensus_host_1), 0, store, transport, commit, role, members, snapshot, restore, expect};
};

ConsensusNode::ConsensusNode(Trial& trial, const ck_component* component, Identity& identity, Oracle& oracle,
                             Network& network)
    : identity_(identity),
      oracle_(oracle),
      needs_(trial.subject().note.flags),
      port_{network, identity.member},
      instance_(trial, {.node = identity.node,
                        .directory = identity.directory,
                        .component = component,
                        .upcallsId = CK_CONSENSUS_HOST,
                        .upcalls = &Upcalls::table,
                        .moreUpcallsId = CK_CONSENSUS_ENGINE_HOST,
                        .moreUpcalls = &Upcalls::engineTable,
                        .owner = this}),
      table_(instance_.table<ck_consensus_1>(CK_CONSENSUS_KIND)),
      store_(instance_, identity.disk, trial.random().next(), storeListener()) {
  start();
}

ConsensusNode::~ConsensusNode() {
  if (!instance_.stopped()) stop();
}

void ConsensusNode::start() {
  const ck_store_image image = store_.image();
  // A consensus that needs no store restarts whenever it has run before.
  const bool isFirst =
      (needs_ & CK_COMPONENT_NEEDS_STORE) != 0 ? holdsNothing(identity_.disk) : identity_.boot == 0;
  run_ = {sizeof run_, std::exchange(identity_.restored, false) ? CK_RUN_RESTORED : 0U, identity_.boot + 10,
          identity_.boot};
  identity_.boot = run_.boot;
  mustRestore_ = image.snapshot.index != 0;
  const ck_cluster_boot boot{sizeof boot, isFirst ? identity_.firstBoot : CK_BOOT_RESTART, identity_.cluster,
                             identity_.peer(), &image};
  ck_error error = makeError(CK_OK, "");
  const InCall call("start");
  if (const ck_status status = table_.start(instance_.self(), &boot, &error); status != CK_OK)
    Instance::cannotStart("start returned " + statusName(status) + " (" + messageOf(error) + ")");
  Instance::hasStarted();
}

void ConsensusNode::stop() {
  const Answer response = instance_.stop([&](ck_token token) { table_.stop(instance_.self(), token); });
  if (response.status != CK_OK) breach("stop returned " + response.text());
  if (powered_) identity_.disk = store_.contents();
}

void ConsensusNode::cutPower() {
  identity_.disk = store_.afterPowerCut();
  powered_ = port_.plugged = false;
  store_.resume();  // The plugin's `stop` may wait for the store.
}

void ConsensusNode::later(const char* call, Task task) {
  instance_.post([this, call, task = std::move(task)]() mutable {
    const InCall inCall(call);
    if (!instance_.stopped()) task();
  });
}

NodeStore::Listener ConsensusNode::storeListener() {
  return {[this](ck_token token, Answer response) { completeExpected(token, std::move(response)); },
          [this](std::uint64_t seq) {
            later("on_durable", [this, seq] { table_.on_durable(instance_.self(), seq, nullptr); });
          },
          [this] { later("on_store_writable", [this] { table_.on_store_writable(instance_.self()); }); }};
}

void ConsensusNode::completeExpected(ck_token token, Answer response) {
  const auto found = expected_.extract(token);
  if (found.empty()) return breach(name() + " used a token that expect has not made, or used it twice");
  later("the done of expect", [done = found.mapped(), response = std::move(response)]() mutable {
    const ck_result result{sizeof result,
                           response.status,
                           response.value0,
                           0,
                           response.payload.release(),
                           makeError(response.status, "")};
    done.first(done.second, &result);
  });
}

ck_status ConsensusNode::commit(const ck_committed* entries, std::uint64_t count) {
  if (entries == nullptr || count == 0) {
    breach(name() + " called commit without entries");
    return CK_OK;
  }
  if (mustRestore_) breach(name() + " started with a snapshot, and called commit before restore");
  if (busy_) return CK_AGAIN;
  for (std::uint64_t i = 0; i < count; ++i) oracle_.committed(identity_.node, position_++, entries[i]);
  oracle_.trace(instance_.loop().now() + position_);
  return CK_OK;
}

void ConsensusNode::setBusy(bool busy) {
  if (!std::exchange(busy_, busy) || busy) return;
  const InCall call("applied");
  table_.applied(instance_.self(), position_ == 0 ? 0 : oracle_.chosen()[position_ - 1].index);
}

void ConsensusNode::takeRole(std::uint32_t role, std::uint64_t epoch, std::uint64_t leader) {
  if (role > CK_ROLE_REMOVED) return breach(name() + " told the unknown role " + std::to_string(role));
  if (epoch < epoch_)
    breach("the epoch of " + name() + " fell from " + std::to_string(epoch_) + " to " +
           std::to_string(epoch));
  if (role == CK_ROLE_LEADER) oracle_.leads(identity_.node, epoch);
  role_ = role;
  epoch_ = epoch;
  leader_ = leader;
  oracle_.trace(instance_.loop().now() + epoch);
}

void ConsensusNode::writeSnapshot(const ck_snap_meta& meta) {
  if (oracle_.countUpTo(meta.index) != position_)
    return breach(name() + " asked for a snapshot at index " + std::to_string(meta.index) +
                  ", where its state is not");
  later("compact", [this, snapshot = Snapshot{meta.index, meta.term, std::string(view(meta.config)),
                                              stateBytes(position_)}] {
    if (!store_.install(snapshot)) return;
    const ck_store_image image = store_.image();
    table_.compact(instance_.self(), &image.snapshot);
  });
}

void ConsensusNode::restore(const ck_snap_meta& meta, ck_token token) {
  const Snapshot& stored = store_.contents().snapshot;
  const std::string what = name() + " restored a snapshot at index " + std::to_string(meta.index);
  const std::size_t position = oracle_.countUpTo(meta.index);
  if (stored.index != meta.index)
    fail(what + ", and the newest in its store is at " + std::to_string(stored.index));
  if (powered_ && position < position_) fail(what + ", which is older than its state");
  if (stored.data != stateBytes(position))
    breach(what + " with other bytes than the host has written for this index");
  position_ = position;
  mustRestore_ = false;
  ++restores_;
  completeExpected(token, {});
}

ck_consensus_status ConsensusNode::status() {
  ck_consensus_status reported{};
  reported.size = sizeof reported;
  const InCall call("status");
  expectStatus(table_.status(instance_.self(), &reported), CK_OK, "status");
  return reported;
}

void ConsensusNode::propose(std::size_t count, const Then& then) {
  std::vector<std::string> commands;
  ck_token last = 0;
  for (std::size_t i = 0; i < count; ++i)
    last = instance_.issue(
        "propose", [this, then, command = commands.emplace_back(oracle_.newCommand())](Answer response) {
          if (powered_) oracle_.answered(identity_.node, position_, command, response);
          if (then) then(response);
        });
  std::vector<ck_span> spans;
  for (const std::string& command : commands) spans.push_back(span(command));
  const InCall call("propose");
  table_.propose(instance_.self(), spans.data(), count, last - count + 1);
  for (std::string& command : commands) command.assign(command.size(), '#');
}

void ConsensusNode::barrier(const Then& then) {
  const ck_token token =
      instance_.issue("barrier", [this, then, before = oracle_.acknowledged()](Answer response) {
        if (powered_ && response.status == CK_OK) {
          const std::string what =
              "a barrier on " + name() + " returned the index " + std::to_string(response.value0);
          if (response.value0 < before)
            breach(what + ", and a write at index " + std::to_string(before) +
                   " was acknowledged before it began");
          if (position_ < oracle_.countUpTo(response.value0))
            breach(what + " before commit had taken all commands up to it");
        }
        if (then) then(response);
      });
  const InCall call("barrier");
  table_.barrier(instance_.self(), token);
}

Answer ConsensusNode::change(std::uint32_t kind, const Identity& member) {
  const ck_member_change wanted{sizeof wanted, kind, member.peer()};
  return instance_.await("change_members",
                         [&](ck_token token) { table_.change_members(instance_.self(), &wanted, token); });
}

Answer ConsensusNode::stepDown(std::uint64_t to) {
  return instance_.await("step_down", [&](ck_token token) { table_.step_down(instance_.self(), to, token); });
}

void ConsensusNode::receive(std::uint64_t from, std::uint32_t lane, std::string bytes) {
  if (!powered_ || instance_.stopped()) return;
  oracle_.trace(instance_.loop().now() + std::hash<std::string>()(bytes));
  ck_buf message = instance_.lend(std::move(bytes));
  const InCall call("on_message");
  table_.on_message(instance_.self(), from, lane, &message);
}

void ConsensusNode::notifyOfPeer(std::uint64_t member, bool up) {
  later("on_peer", [this, member, up] { table_.on_peer(instance_.self(), member, up ? 1 : 0); });
}

}  // namespace clusterkit::kit
