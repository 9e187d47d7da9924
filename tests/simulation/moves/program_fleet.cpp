#include "simulation/moves/program_fleet.hpp"

namespace clusterkit::sim {

using namespace std::chrono_literals;

struct ProgramFleet::Tool {
  Tool(MoveWorld& world, Machine& machine)
      : process(world, machine),
        kit(process, "tool",
            {[](PartitionId, const Owners&, const Respond<bool>& done) { done(true); }, [](PartitionId) {},
             [] {}}) {}

  Process process;
  ClientKit kit;
};

void ProgramFleet::beginWrites() {
  world_.cluster.scheduler().after(world_.upTo(30ms), [this] {
    sendRequests();
    beginWrites();
  });
}

// Clients reach every machine, even one that is cut off from the others.
void ProgramFleet::sendRequests() {
  const PartitionId partition(
      static_cast<std::uint32_t>(world_.dice.below(world_.plan.cluster.facts.partitionCount)));
  for (const auto& [member, machine] : world_.machines) {
    StoreProgram* const program = machine.program;
    if (program == nullptr) continue;
    if (program->kit().isPrimary(partition))
      program->process().loop.post([program, partition] { program->write(partition); });
    if (world_.dice.oneIn(30))
      program->process().loop.post([this, program, partition] {
        program->relay(std::make_shared<RelayedWrite>(RelayedWrite{partition, world_.now(), world_.now()}));
      });
  }
}

MemberId ProgramFleet::addMachine() {
  const MemberId member = world_.cluster.add();
  world_.machines.emplace(member,
                          Machine{member, std::vector<WriteSet>(world_.plan.cluster.facts.partitionCount)});
  programs_.try_emplace(member);
  return member;
}

std::vector<MemberId> ProgramFleet::members() const {
  std::vector<MemberId> all;
  for (const auto& [member, installation] : programs_)
    if (!installation.isRetired) all.push_back(member);
  return all;
}

void ProgramFleet::start(MemberId member) {
  Installation& installation = programs_.at(member);
  if (installation.run || installation.isRetired) return;
  const std::string name = "store-" + text(installation.renames);
  world_.say(member, "program_started", name);
  Machine& machine = world_.machines.at(member);
  invariants_.started(machine);
  installation.run = std::make_shared<StoreProgram>(world_, machine, invariants_, name,
                                                    world_.upTo(world_.dice.oneIn(2) ? 10ms : 1500ms));
}

void ProgramFleet::kill(MemberId member) {
  if (!std::exchange(programs_.at(member).run, nullptr)) return;
  world_.say(member, "program_ended");
  if (!world_.plan.isDurable) std::ranges::fill(world_.machines.at(member).store, WriteSet());
}

void ProgramFleet::stop(MemberId member) {
  const std::shared_ptr<StoreProgram>& run = programs_.at(member).run;
  if (!run) return;
  const auto end = [this, member, stopped = std::weak_ptr(run)] {
    if (!stopped.expired()) kill(member);
  };
  run->kit().stop([this, end] { world_.cluster.scheduler().after({}, end); });
}

bool ProgramFleet::hasRenamedAny() const {
  return std::ranges::any_of(programs_, [](const auto& item) { return item.second.renames > 0; });
}

void ProgramFleet::retire(MemberId member) {
  kill(member);
  world_.cluster.kill(member);
  programs_.at(member).isRetired = true;
  Machine& machine = world_.machines.at(member);
  std::ranges::fill(machine.store, WriteSet());
  for (std::uint32_t number = 0; number < machine.store.size(); ++number)
    invariants_.checkDrop(machine, PartitionId(number));
}

void ProgramFleet::runTool(MemberId member, Duration duration) {
  const auto tool = tools_.insert(tools_.end(), std::make_shared<Tool>(world_, world_.machines.at(member)));
  (*tool)->kit.start();
  Scheduler& scheduler = world_.cluster.scheduler();
  const auto end = [this, tool] { tools_.erase(tool); };
  if (world_.dice.oneIn(2)) return scheduler.after(duration, end);
  scheduler.after(duration, [&scheduler, tool, end] {
    (*tool)->kit.stop([&scheduler, end] { scheduler.after({}, end); });
  });
}

void ProgramFleet::powerOff() {
  for (const MemberId member : members()) kill(member);
}

bool ProgramFleet::serves(PartitionId partition) {
  const std::size_t count = invariants_.confirmations(partition);
  return std::exchange(confirmationsSeen_[partition], count) != count;
}

}  // namespace clusterkit::sim
