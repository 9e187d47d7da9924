#include "cli/kit/consensus/cluster.hpp"

#include <algorithm>
#include <chrono>
#include <random>
#include <set>
#include <string>
#include <utility>

#include "base/text.hpp"

namespace clusterkit::kit {
namespace {

// The name does not come from the seed, because an engine keeps the data of earlier runs.
std::string unusedClusterName() {
  std::random_device device;
  return hex64(std::uint64_t{device()} << 32 | device());
}

}  // namespace

Cluster::Cluster(Trial& trial, int voters, const ck_component* component, int first)
    : trial_(trial),
      loop_(trial.loop()),
      component_(component),
      id_(trial.random().next() | 1),
      name_(unusedClusterName()),
      network_(loop_, trial.random().next(),
               [this](std::uint64_t from, std::uint64_t to, std::uint32_t lane, std::string bytes) {
                 for (const auto& [number, one] : nodes_)
                   if (one->identity().member == to) return one->receive(from, lane, std::move(bytes));
               }) {
  identity(first).firstBoot = CK_BOOT_NEW;
  awaitEngine(start(first));
  write();
  for (int number = first + 1; number < first + voters; ++number) add(number);
}

// Ends the rule as unusable if the plugin's engine does not accept writes.
void Cluster::awaitEngine(ConsensusNode& founder) {
  std::optional<ReportedEngineStatus> engine = engineOf(founder.instance());
  if (!engine) return;
  quorumOutside_ = engine->quorumOutside();
  const auto settled = [&] {
    engine = engineOf(founder.instance());
    const std::uint32_t problem = engine ? engine->raw.problem : CK_PROBLEM_NONE;
    return founder.role() == CK_ROLE_LEADER || problem == CK_PROBLEM_DENIED || problem == CK_PROBLEM_FOREIGN;
  };
  loop_.runUntil(settled, loop_.timeout() / 3);
  if (founder.role() == CK_ROLE_LEADER || !engine || !engine->stopsWrites()) return;
  const bool shared = !trial_.mentions("cluster");
  conclude(Outcome::Unusable,
           engine->text + (shared ? "; each cluster of the check needs a place of its own in the engine: "
                                    "write {cluster} in an option, such as --set 'prefix=/check/{cluster}'"
                                  : ""));
}

Cluster::~Cluster() {
  while (!nodes_.empty()) stop(nodes_.begin()->first);
}

Identity& Cluster::identity(int number) {
  Identity& known = identities_[number];
  if (known.node == 0)
    known = {.node = number,
             .member = trial_.random().next() | 1,
             .cluster = id_,
             .endpoint = "127.0.0.1:" + std::to_string(number),
             .directory = trial_.newDirectory()};
  return known;
}

std::vector<ConsensusNode*> Cluster::running() const {
  std::vector<ConsensusNode*> all;
  for (const auto& [number, one] : nodes_) all.push_back(one.get());
  return all;
}

ConsensusNode& Cluster::any() { return *running().at(trial_.random().below(nodes_.size())); }

ConsensusNode& Cluster::follower() {
  const ConsensusNode* leading = &awaitLeader();
  const auto all = running();
  return *all.at(all.front() == leading ? 1 : 0);
}

ConsensusNode& Cluster::start(int number) {
  trial_.define("cluster", name_);
  auto started = std::make_unique<ConsensusNode>(trial_, component_, identity(number), oracle_, network_);
  for (ConsensusNode* other : running()) {
    other->notifyOfPeer(started->identity().member, true);
    started->notifyOfPeer(other->identity().member, true);
  }
  return *(nodes_[number] = std::move(started));
}

// The node leaves the map first, because the loop runs while a node is destroyed.
void Cluster::stop(int number) {
  nodes_.extract(number).mapped().reset();
  for (ConsensusNode* other : running()) other->notifyOfPeer(identity(number).member, false);
}

void Cluster::cutPower(const std::vector<int>& numbers) {
  for (const int number : numbers) node(number).cutPower();
  for (const int number : numbers) stop(number);
}

void Cluster::isolate(const std::vector<int>& numbers) {
  if (!numbers.empty() && !trial_.has(CK_COMPONENT_NEEDS_TRANSPORT))
    skip("the consensus does not use the node's transport, so the kit cannot cut its network");
  isolated_ = numbers;
  std::set<std::uint64_t> members;
  for (const int number : numbers) members.insert(identity(number).member);
  network_.isolate(std::move(members));
}

ConsensusNode* Cluster::leader() const {
  ConsensusNode* best = nullptr;
  for (const auto& [number, one] : nodes_)
    if (one->role() == CK_ROLE_LEADER && std::ranges::count(isolated_, number) == 0 &&
        (best == nullptr || one->epoch() > best->epoch()))
      best = one.get();
  return best;
}

ConsensusNode& Cluster::awaitLeader() {
  ConsensusNode* found = nullptr;
  loop_.await([&] { return (found = leader()) != nullptr; }, "a node to lead");
  return *found;
}

void Cluster::change(std::uint32_t kind, int number) {
  static constexpr const char* names[] = {"ADD_LEARNER", "PROMOTE", "DEMOTE", "REMOVE", "UPDATE_PEER"};
  Answer response;
  for (const std::uint64_t end = loop_.in(loop_.timeout()); loop_.now() < end;
       loop_.runFor(std::chrono::milliseconds(20))) {
    response = awaitLeader().change(kind, identity(number));
    if (response.status == CK_OK) return;
  }
  fail(std::string("change_members returns CK_CHANGE_") + names[kind] + " of node " + std::to_string(number) +
       " with " + response.text() + " again and again");
}

void Cluster::add(int number) {
  start(number);
  change(CK_CHANGE_ADD_LEARNER, number);
  if (!quorumOutside_) change(CK_CHANGE_PROMOTE, number);
}

void Cluster::write() {
  const auto done = std::make_shared<bool>(false);
  const auto attempt = [&] {
    if (ConsensusNode* leading = leader())
      leading->propose(1, [done](const Answer& response) { *done = *done || response.status == CK_OK; });
  };
  loop_.retry(
      attempt, std::chrono::milliseconds(100), [&] { return *done; },
      "a leader that acknowledges a proposal");
}

void Cluster::load(Duration time) {
  Random& random = trial_.random();
  for (const std::uint64_t end = loop_.in(time); loop_.now() < end;) {
    ConsensusNode* leading = leader();
    ConsensusNode& chosen = leading != nullptr && random.percent(40) ? *leading : any();
    if (random.percent(70))
      chosen.propose(random.between(1, 3));
    else
      chosen.barrier();
    loop_.runFor(std::chrono::microseconds(random.between(500, 30'000)));
  }
}

void Cluster::converge() {
  isolate({});
  network_.lose(0);
  write();
  for (ConsensusNode* one : running()) {
    loop_.await([&] { return one->position() == oracle_.chosen().size(); },
                one->name() + " to commit all commands");
    if (!loop_.runUntil([&] { return one->instance().openCall() == nullptr; }, loop_.timeout()))
      breach(one->name() + " has never completed a token of " + one->instance().openCall());
  }
}

}  // namespace clusterkit::kit
