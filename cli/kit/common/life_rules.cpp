// Instances in use. The strict host finds most of these faults, and does so in every other rule, too.
#include <chrono>
#include <memory>

#include "cli/kit/common/common_rules.hpp"
#include "cli/kit/common/leaks.hpp"

namespace clusterkit::kit::common_rules {
namespace {

constexpr Duration kLinger = std::chrono::milliseconds(100);

std::unique_ptr<PluginSession> lifeOf(Trial& trial, const ck_component& component, int number = 1) {
  return kindOf(trial.subject().note).begin(trial, component, number);
}

void workSideBySide(Trial& trial, const ck_component& other) {
  auto first = lifeOf(trial, trial.component());
  first->work();
  const Circumstance beside("with a second instance");
  const auto second = lifeOf(trial, other, 2);
  for (int round = 0; round < 2; ++round) {
    second->work();
    first->work();
  }
  first.reset();
  second->work();
}

}  // namespace

void threads(Trial& trial) {
  const auto life = lifeOf(trial, trial.component());
  for (int round = 0; round < 5; ++round) life->work();
  trial.loop().runFor(kLinger);
}

void tokens(Trial& trial) {
  for (int round = 0; round < 3; ++round) {
    const auto life = lifeOf(trial, trial.component());
    if (round > 0) life->work();
    life->beginWork();
    if (round > 1) trial.loop().runFor(std::chrono::microseconds(trial.dice().below(2000)));
    life->stop();
  }
}

void quietEnd(Trial& trial) {
  auto life = lifeOf(trial, trial.component());
  life->work();
  life->beginWork();
  life->stop();
  trial.loop().runFor(kLinger);
  life.reset();
  trial.loop().runFor(kLinger);
}

void leaks(Trial& trial) {
  expectNoLeak(trial, 15, 256 << 10, "start, work and stop",
               [&] { lifeOf(trial, trial.component())->work(); });
}

void twoInstances(Trial& trial) { workSideBySide(trial, trial.component()); }

void twoCopies(Trial& trial) { workSideBySide(trial, trial.loadCopy()); }

}  // namespace clusterkit::kit::common_rules
