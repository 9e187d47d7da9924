// Rules about instances in use. The strict host finds most of these faults, in every other rule too.
#include <chrono>
#include <memory>

#include "cli/kit/common/common_rules.hpp"
#include "cli/kit/common/leaks.hpp"

namespace clusterkit::kit::common_rules {
namespace {

constexpr Duration kLinger = std::chrono::milliseconds(100);

std::unique_ptr<PluginSession> sessionOf(Trial& trial, const ck_component& component, int number = 1) {
  return kindOf(trial.subject().note).begin(trial, component, number);
}

void workSideBySide(Trial& trial, const ck_component& other) {
  auto first = sessionOf(trial, trial.component());
  first->work();
  const Circumstance beside("with a second instance");
  const auto second = sessionOf(trial, other, 2);
  for (int round = 0; round < 2; ++round) {
    second->work();
    first->work();
  }
  first.reset();
  second->work();
}

}  // namespace

void threads(Trial& trial) {
  const auto session = sessionOf(trial, trial.component());
  for (int round = 0; round < 5; ++round) session->work();
  trial.loop().runFor(kLinger);
}

void tokens(Trial& trial) {
  for (int round = 0; round < 3; ++round)
    runCase([&] {
      const auto session = sessionOf(trial, trial.component());
      if (round > 0) session->work();
      session->beginWork();
      if (round > 1) trial.loop().runFor(std::chrono::microseconds(trial.random().below(2000)));
      session->stop();
    });
}

void quietEnd(Trial& trial) {
  auto session = sessionOf(trial, trial.component());
  session->work();
  session->beginWork();
  session->stop();
  trial.loop().runFor(kLinger);
  session.reset();
  trial.loop().runFor(kLinger);
}

void leaks(Trial& trial) {
  expectNoLeak(trial, 15, 256 << 10, "start, work and stop",
               [&] { sessionOf(trial, trial.component())->work(); });
}

void twoInstances(Trial& trial) { workSideBySide(trial, trial.component()); }

void twoCopies(Trial& trial) { workSideBySide(trial, trial.loadCopy()); }

}  // namespace clusterkit::kit::common_rules
