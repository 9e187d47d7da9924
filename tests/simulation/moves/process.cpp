#include "simulation/moves/process.hpp"

#include "simulation/moves/store_program.hpp"

namespace clusterkit::sim {

using namespace std::chrono_literals;

bool Process::isOpen(Link link) const {
  if (link.to == machine.member) return link.peer == Peer::Program || !machine.isMute;
  return !machine.isCutOff && !world.machines.at(link.to).isCutOff;
}

Duration Process::delayOf(Link link) {
  return world.dice.between(Duration(100us), Duration(link.peer == Peer::Node ? 2ms : 20ms));
}

void Process::sendToNode(MemberId node, std::function<void(ProgramHost&)> request,
                         std::function<void()> refuse) {
  if (!isOpen({node, Peer::Node})) return;
  SimNode* const target = world.cluster.node(node);
  if (target == nullptr || !target->isRunning()) return refuse();
  target->loop().timerAfter(delayOf({node, Peer::Node}),
                            [target, handle = std::move(request), fail = std::move(refuse)] {
                              target->programs().isReady() ? handle(target->programs()) : fail();
                            });
}

void Process::sendToProgram(MemberId other, std::function<void(StoreProgram&)> request,
                            const std::function<void()>& refuse) {
  if (!isOpen({other, Peer::Program})) return;
  StoreProgram* const target = world.machines.at(other).program;
  if (target == nullptr) return refuse();
  target->process().loop.timerAfter(delayOf({other, Peer::Program}),
                                    [target, handle = std::move(request)] { handle(*target); });
}

}  // namespace clusterkit::sim
