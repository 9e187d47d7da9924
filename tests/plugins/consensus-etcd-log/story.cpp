#include "plugins/consensus-etcd-log/story.hpp"

#include <clusterkit/checksum.hpp>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "log/recovery.hpp"
#include "log/takeover.hpp"

namespace clusterkit::sim {
namespace {

Peer peerOf(MemberId member) { return {member, "member-" + std::to_string(member.value), ""}; }

std::string linesOf(const std::vector<std::string>& commands) {
  std::string lines = "state\n";
  for (const std::string& command : commands) lines += command + "\n";
  return lines;
}

constexpr std::uint64_t kOriginIndex = 6'000'000, kOriginTerm = 50;

Disk diskWith(const std::vector<std::string>& commands, const std::string& config) {
  const std::string state = linesOf(commands);
  const DiskSnapshot snapshot{kOriginIndex, kOriginTerm, crc64(state), config, state};
  Disk disk;
  disk.durable.set({kOriginTerm, 0, 0});
  disk.durable.take(SnapshotCommit{std::make_shared<const DiskSnapshot>(snapshot), 0});
  return disk;
}

CallHandler into(const EtcdLog::Pending& pending) {
  return [pending](CallOutcome outcome) { *pending = std::move(outcome); };
}

}  // namespace

StoryNode::StoryNode(EtcdLog& story, Directory& directory, Network& network)
    : storeParts_{directory.member, directory.disk, power_, story.dice, story.trace, witness_, 1000},
      transportParts_{network, power_, witness_, directory.disk, story.dice, Version::Ours},
      loop(story.scheduler),
      engineParts_{directory.member, &story.server, loop, power_, story.settings},
      storeConfig_(configOf(storeParts_, "store")),
      transportConfig_(configOf(transportParts_, "transport")),
      consensusConfig_(configOf(engineParts_, "consensus")),
      workers_(loop) {
  ConsensusListener& listener = *this;
  stack.emplace(StackChoices{{diskStoreComponent(), storeConfig_},
                             {networkTransportComponent(), transportConfig_},
                             {etcdComponent(), consensusConfig_}},
                StackServices{loop, workers_, log_, metrics_}, listener,
                [](const std::string& reason, PluginExit) { ADD_FAILURE() << reason; });
  stack->startStore([this, &directory](Result<StoreImage> image) {
    stack->startTransport(directory.member);
    if (directory.standby) return consensus().addStandby(etcdComponent(), consensusConfig_);
    const std::uint64_t previous = directory.boot++;
    stack->startConsensus({image.value().empty() ? directory.empty : BootKind::Restart, directory.cluster,
                           peerOf(directory.member), directory.boot, previous, directory.restored,
                           directory.rehearsal});
  });
}

bool StoryNode::commit(std::span<const Committed> entries) {
  for (const Committed& entry : entries) commands.emplace_back(entry.command);
  return true;
}

void StoryNode::role(Role role, Term term, MemberId leader) {
  reportedRole = role;
  reportedTerm = term;
  reportedLeader = leader;
}

void StoryNode::snapshot(const SnapshotMeta& meta) {
  stack->store().createSnapshot(meta, piecesOf(linesOf(commands)), [this, meta](const CallOutcome& outcome) {
    if (outcome.ok()) consensus().compact(meta);
  });
}

void StoryNode::restore(const SnapshotMeta&, Restored restored) {
  stack->store().readSnapshot([this, restored = std::move(restored)](Result<Snapshot> snapshot) mutable {
    std::istringstream lines(snapshot.value().bytes);
    commands.clear();
    for (std::string line; std::getline(lines, line);) commands.push_back(line);
    commands.erase(commands.begin());
    ++restores;
    restored({});
  });
}

Directory& EtcdLog::directory(int number) {
  Directory& found = directories[number];
  if (!found.member) found.member = MemberId(static_cast<std::uint64_t>(number));
  return found;
}

StoryNode& EtcdLog::start(int number, Network* wires) {
  nodes[number] = std::make_unique<StoryNode>(*this, directory(number), wires != nullptr ? *wires : network);
  runFor(1us);
  return node(number);
}

void EtcdLog::found(int count) {
  directory(1).empty = BootKind::New;
  start(1);
  awaitLeader();
  for (int number = 2; number <= count; ++number) add(number);
  runFor(1s);
}

void EtcdLog::add(int number) {
  start(number);
  const auto pending = std::make_shared<std::optional<CallOutcome>>();
  node(awaitLeader())
      .consensus()
      .changeMembers({ChangeKind::AddLearner, peerOf(directory(number).member)}, into(pending));
  ASSERT_EQ(await(pending).status, Status::Ok);
}

void EtcdLog::kill(int number) {
  nodes.erase(number);
  Disk& disk = directory(number).disk;
  disk.settle(disk.unsynced.size());
}

void EtcdLog::stop(int number) {
  bool stopped = false;
  node(number).stack->stop(1s, [&](const StopReport& report) {
    EXPECT_THAT(report.overdue, testing::IsEmpty());
    stopped = true;
  });
  ASSERT_TRUE(eventually([&] { return stopped; }));
  kill(number);
}

void EtcdLog::recover(int number, const std::vector<std::string>& commands, ClusterId cluster) {
  Directory& restored = directory(number);
  const Peer peer = peerOf(restored.member);
  restored.cluster = cluster;
  restored.restored = true;
  restored.disk = diskWith(commands, etcd::recovery::soleConfig(kOriginIndex, toAbi(peer)));
}

void EtcdLog::seal(int number, ClusterId log, std::uint64_t ticket) {
  Directory& sealed = directory(number);
  const Peer peer = peerOf(sealed.member);
  const ck_member member{sizeof(ck_member), CK_MEMBER_VOTER, toAbi(peer)};
  sealed.cluster = log;
  sealed.disk = diskWith({}, etcd::firstConfig({sizeof(ck_log_origin), 0, kOriginIndex, ticket, &member, 1}));
}

void EtcdLog::cutBetween(int one, const std::vector<int>& others) {
  for (const int other : others) {
    network.cut(directory(one).member, directory(other).member);
    network.cut(directory(other).member, directory(one).member);
  }
}

bool EtcdLog::eventually(const std::function<bool()>& condition, Duration limit) {
  return scheduler.runUntil(condition, limit);
}

int EtcdLog::leader() {
  int newest = 0;
  for (const auto& [number, one] : nodes)
    if (one->leads() && (newest == 0 || one->reportedTerm > node(newest).reportedTerm)) newest = number;
  return newest;
}

int EtcdLog::awaitLeader() {
  if (!eventually([this] { return leader() != 0; })) throw std::runtime_error("nobody leads");
  return leader();
}

bool EtcdLog::shows(int number, EngineProblem problem) {
  return eventually([&] { return node(number).problem() == problem; });
}

EtcdLog::Pending EtcdLog::propose(int number, std::string command) {
  const auto pending = std::make_shared<std::optional<CallOutcome>>();
  StoryNode& asked = node(number);
  asked.loop.post(
      [&asked, pending, command = std::move(command)] { asked.consensus().propose(command, into(pending)); });
  return pending;
}

EtcdLog::Pending EtcdLog::barrier(int number) {
  const auto pending = std::make_shared<std::optional<CallOutcome>>();
  StoryNode& asked = node(number);
  asked.loop.post([&asked, pending] { asked.consensus().barrier(into(pending)); });
  return pending;
}

CallOutcome EtcdLog::await(const Pending& pending) {
  eventually([&] { return pending->has_value(); });
  if (!*pending) throw std::runtime_error("a call is never completed");
  return std::move(**pending);
}

void EtcdLog::writeMany(int count, std::size_t bytes) {
  for (int i = 0; i < count; ++i) {
    std::string command = std::to_string(dice.below(1'000'000));
    command.resize(bytes, '.');
    ASSERT_EQ(write(awaitLeader(), std::move(command)), Status::Ok);
  }
}

}  // namespace clusterkit::sim
