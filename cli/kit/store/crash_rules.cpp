// Rules about what a store holds after a stop, a kill and a power cut.
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <functional>
#include <mutex>
#include <new>
#include <string>
#include <vector>

#include "cli/kit/store/disk.hpp"
#include "cli/kit/store/store_client.hpp"
#include "cli/kit/store/store_rules.hpp"
#include "cli/kit/store/store_steps.hpp"
#include "cli/kit/store/survival.hpp"

namespace clusterkit::kit::store_rules {
namespace {

namespace fs = std::filesystem;
using Form = StoreClient::Form;

constexpr std::size_t kCrashSteps = 30;

// The progress of a script, in steps: how many were begun, and how many the store has reported as durable.
// The store's threads write it, and after a kill another process reads it.
struct Progress {
  std::atomic<std::size_t> begun{0}, promised{0};
  std::array<std::atomic<std::size_t>, 2 * kCrashSteps + 2> stepOfSeq{};
};

// Runs the script on a new store. Calls `onPromise` inside each `durable` upcall and each completion of
// snap_commit.
void runScript(Trial& trial, const fs::path& directory, const Script& script, Form form, Progress& progress,
               const std::function<void()>& onPromise) {
  const auto promise = [&](std::size_t step) {
    if (step > progress.promised) progress.promised = step;
    onPromise();
  };
  StoreClient store(trial, directory);
  store.onDurable([&](std::uint64_t seq) {
    if (seq < progress.stepOfSeq.size()) promise(progress.stepOfSeq[seq]);
  });
  store.instance().onCompletion([&](std::string_view call) {
    if (call == "snap_commit") promise(progress.begun);
  });
  store.open(form);
  for (const Step& step : script.steps) {
    const std::size_t before = progress.begun++;
    progress.stepOfSeq[store.submitted() + 1] = step.snapshot ? before : before + 1;
    store.perform(step);
  }
  progress.stepOfSeq[store.submitted() + 1] = progress.begun.load();
  store.store({});
}

// Checks that the store holds the contents after some step from `promised` to `begun`, and accepts another
// batch.
void expectPrefix(Trial& trial, const fs::path& directory, const Script& script, std::size_t promised,
                  std::size_t begun) {
  StoreClient store(trial, directory);
  if (const Answer opened = store.tryOpen(); opened.status != CK_OK)
    return breach("open returned " + opened.text());
  const auto survived = survivingContents(store, script.names);
  if (!survived) return;
  const Contents& found = *survived;
  const auto fits = [&](const Contents& expected) { return difference(found, expected).empty(); };
  const auto steps = script.after.begin();
  if (std::none_of(steps + static_cast<std::ptrdiff_t>(promised),
                   steps + static_cast<std::ptrdiff_t>(begun) + 1, fits))
    return breach(difference(found, script.after[promised]));
  store.model() = found;
  store.store({.entries = entriesOf(trial.random(), found.next(), found.next(), found.hard.term)});
  store.expectModel();
}

std::string crashText(const char* crash, std::size_t promised, std::size_t begun) {
  return std::string("after ") + crash + " in step " + std::to_string(begun) + ", with step " +
         std::to_string(promised) + " reported as durable";
}

struct Victim {
  fs::path directory;
  Progress* progress;
};

// Runs in a child, which kills itself at its `count`th report of durability, or before its `count`th write or
// sync after open.
[[noreturn]] void runAndDie(Trial& trial, const Victim& victim, const Script& script, Form form,
                            bool atPromise, std::uint64_t count) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  std::atomic<std::uint64_t> left{count};
  const auto countDown = [&](bool isPromise) {
    if (isPromise == atPromise && victim.progress->begun > 0 && --left == 0) ::raise(SIGKILL);
  };
  const Disk disk(victim.directory, {.beforeChange = [&] { countDown(false); }});
  runScript(trial, victim.directory, script, form, *victim.progress, [&] { countDown(true); });
  ::raise(SIGKILL);
  ::_exit(1);
}

void awaitDeath(pid_t child) {
  int status = 0;
  if (child < 0 || ::waitpid(child, &status, 0) != child)
    conclude(Outcome::Unusable, "the kit cannot start a process");
  // The child has given the verdict, or the plugin has called exit.
  if (WIFEXITED(status)) ::_exit(WEXITSTATUS(status));
  if (WTERMSIG(status) != SIGKILL) ::raise(WTERMSIG(status));
}

struct Cut {
  DiskImage image;
  std::size_t promised, begun;
  int syncs;
};

// Returns the disk's image at each report of durability, and before each write and sync.
std::vector<Cut> cutsOf(Trial& trial, const Script& script, Form form, Disk::Loss loss) {
  const fs::path directory = trial.newDirectory();
  Progress progress;
  std::mutex mutex;
  std::vector<Cut> cuts;
  std::atomic<Disk*> seen{nullptr};
  const auto cut = [&] {
    if (progress.begun == 0) return;
    // `promised` is read before the image is taken, and `begun` after it.
    const std::size_t promised = progress.promised;
    Cut one{seen.load()->cut(), promised, progress.begun, seen.load()->syncs()};
    const std::lock_guard lock(mutex);
    cuts.push_back(std::move(one));
  };
  Disk disk(directory, {.keepsSynced = true,
                        .beforeChange = cut,
                        .loss = loss,
                        .seed = loss == Disk::Loss::Sectors ? trial.random().next() : 0});
  seen = &disk;
  runScript(trial, directory, script, form, progress, cut);
  skipIfItKeepsNothing(trial, directory);
  return cuts;
}

void tryPowerCuts(Trial& trial, Disk::Loss loss, Form form) {
  const bool tears = loss == Disk::Loss::Sectors;
  const std::size_t tried = tears ? 48 : 16;
  const Script script(trial.random(), kCrashSteps);
  const std::vector<Cut> cuts = cutsOf(trial, script, form, loss);
  // The first cut after a report of durability is the hardest, and is always tried. The others hit the
  // middle of a step, and are sampled. Only those can tear a write.
  for (std::size_t i = 0; i < cuts.size(); ++i)
    runCase([&] {
      const Cut& cut = cuts[i];
      const bool isPromise = !tears && cut.promised != (i == 0 ? 0 : cuts[i - 1].promised);
      if (!isPromise && trial.random().below(cuts.size()) >= tried) return;
      const fs::path directory = trial.newDirectory();
      cut.image.writeTo(directory);
      const Circumstance after(crashText("a power cut", cut.promised, cut.begun) + " and " +
                               std::to_string(cut.syncs) + " syncs seen");
      expectPrefix(trial, directory, script, cut.promised, cut.begun);
      fs::remove_all(directory);
    });
}

void tryPowerCuts(Trial& trial, Disk::Loss loss) {
  for (const Form form : {Form::Oldest, Form::Newest}) runCase([&] { tryPowerCuts(trial, loss, form); });
}

}  // namespace

void reopening(Trial& trial) {
  const Script script(trial.random(), 48);
  const fs::path directory = trial.newDirectory();
  bool isBehind = false;
  for (std::size_t done = 0, end = 0; done <= script.steps.size(); done = end) {
    end = done + (done < 12 ? 2 : 6);
    isBehind = !runCase([&] {
      const Circumstance after("after a stop after step " + std::to_string(done));
      if (isBehind) {
        StoreClient refilled(trial, directory);
        refilled.open();
        fillWith(refilled, script.after[done]);
        refilled.stop();
        skipIfItKeepsNothing(trial, directory);
      }
      StoreClient store(trial, directory);
      store.model() = reopened(store, script.names, done >= 24 ? Form::Newest : Form::Oldest);
      if (const std::string wrong = difference(store.model(), script.after[done]); !wrong.empty())
        fail(wrong);
      store.expectNames();
      if (done == script.steps.size()) return;
      for (std::size_t step = done; step < end; ++step) store.perform(script.steps[step]);
      store.store({});
      store.stop();
      skipIfItKeepsNothing(trial, directory);
    });
  }
}

// All children are forked first, because a library may keep threads that a later fork would lose.
void kills(Trial& trial) {
  constexpr std::size_t count = 12;
  const Script script(trial.random(), kCrashSteps);
  void* shared =
      ::mmap(nullptr, count * sizeof(Progress), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (shared == MAP_FAILED) conclude(Outcome::Unusable, "the kit has no memory");
  const fs::path directories = trial.newDirectory();
  std::vector<Victim> victims;
  for (std::size_t i = 0; i < count; ++i) {
    victims.push_back({directories / std::to_string(i), new (static_cast<Progress*>(shared) + i) Progress});
    fs::create_directory(victims.back().directory);
    const bool atPromise = i % 2 == 0;
    const std::uint64_t when = trial.random().between(1, atPromise ? 15 : 80);
    const pid_t child = ::fork();
    if (child == 0)
      runAndDie(trial, victims.back(), script, i % 4 < 2 ? Form::Oldest : Form::Newest, atPromise, when);
    awaitDeath(child);
  }
  Instance::hasStarted();
  skipIfItKeepsNothing(trial, directories);
  for (const Victim& victim : victims)
    runCase([&] {
      const Progress& progress = *victim.progress;
      const Circumstance after(crashText("SIGKILL", progress.promised, progress.begun));
      expectPrefix(trial, victim.directory, script, progress.promised, progress.begun);
    });
}

void powerLoss(Trial& trial) { tryPowerCuts(trial, Disk::Loss::Bytes); }
void tornWrites(Trial& trial) { tryPowerCuts(trial, Disk::Loss::Sectors); }
void directorySyncs(Trial& trial) { tryPowerCuts(trial, Disk::Loss::Names); }

}  // namespace clusterkit::kit::store_rules
