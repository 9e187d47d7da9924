#include "torture/group_workers.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>

#include <fstream>
#include <iostream>
#include <utility>

namespace clusterkit::test {
namespace {

constexpr std::size_t kGroupPartitions = 8;  // as in worker.py

std::int64_t nanosecondsNow() {
  return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
}

}  // namespace

GroupWorkers::GroupWorkers(OwnNetwork& network, std::size_t firstOwnHost, std::vector<HttpServer> servers,
                           std::uint64_t seed)
    : network_(network), servers_(std::move(servers)), dice_(seed ^ 0x776f726bu) {
  for (const std::size_t host : {firstOwnHost, firstOwnHost + 1, std::size_t{1}, std::size_t{2}})
    start(workers_.emplace_back(Worker{"worker-" + std::to_string(workers_.size() + 1), host}));
}

void GroupWorkers::start(Worker& worker) {
  std::vector<std::string> arguments = network_.host(worker.host).launcher;
  arguments.insert(arguments.end(),
                   {"/usr/bin/python3", "-B", CLUSTERKIT_SOURCE_DIR "/tests/torture/worker.py", worker.id,
                    (directory_.path() / "journal").string()});
  for (const HttpServer& server : servers_)
    arguments.push_back(server.host + ":" + std::to_string(server.port));
  worker.process.emplace(Process::Command{
      arguments, logOf(worker), {{"PYTHONPATH", CLUSTERKIT_SOURCE_DIR "/clients/python/src"}}});
  worker.wasEnded = false;
}

void GroupWorkers::strike() {
  ++strikes_;
  const std::uint64_t kind = dice_.below(6);
  if (kind >= 4) {
    std::cout << "    then " << part() << std::endl;
    return;
  }
  Worker& worker = workers_[dice_.below(workers_.size())];
  const int signal = kind == 0 ? SIGKILL : kind == 1 ? SIGTERM : SIGSTOP;
  worker.process->signal(signal);
  worker.wasEnded = signal != SIGSTOP;
  std::cout << "    then "
            << (kind == 0   ? "kill -9 of "
                : kind == 1 ? "SIGTERM to "
                            : "SIGSTOP of ")
            << worker.id << std::endl;
}

std::string GroupWorkers::part() {
  const Worker& worker = workers_[dice_.below(kOwnHosts)];
  const std::size_t spared = dice_.oneIn(3) ? dice_.between(std::uint64_t(1), servers_.size()) : 0;
  const bool onlyResponses = dice_.oneIn(3);
  for (std::size_t node = 1; node <= servers_.size(); ++node) {
    if (node == spared) continue;
    network_.cut(node, worker.host);
    if (!onlyResponses) network_.cut(worker.host, node);
  }
  return worker.id + (onlyResponses ? " does not hear the nodes" : " cut off from the nodes") +
         (spared != 0 ? " but node-" + std::to_string(spared) : "");
}

// A worker that is still leaving is killed: without a leader its leave takes long.
void GroupWorkers::heal() {
  for (Worker& worker : workers_) {
    worker.process->signal(SIGCONT);
    if (worker.process->running() && !worker.wasEnded) continue;
    worker.process->kill9();
    const int code = worker.process->waitExit(0ms).value_or(-1);
    EXPECT_TRUE(worker.wasEnded && (code == 0 || code == 128 + SIGKILL || code == 128 + SIGTERM))
        << worker.id << " ended with " << code << ":\n"
        << readFile(logOf(worker));
    start(worker);
  }
}

// The last line may be incomplete.
void GroupWorkers::readJournal() {
  std::ifstream file(directory_.path() / "journal");
  file.seekg(read_);
  for (std::string line; std::getline(file, line) && !file.eof(); read_ += std::ssize(line) + 1)
    journal_.add(line);
}

std::string GroupWorkers::expectNothingWrong() {
  const auto allAreHeld = [this, healed = nanosecondsNow()] {
    readJournal();
    return journal_.heldAfter(healed) == kGroupPartitions;
  };
  EXPECT_TRUE(eventually(allAreHeld, 60s)) << "a partition stays without a worker";
  for (Worker& worker : workers_) worker.process->signal(SIGTERM);
  for (Worker& worker : workers_) {
    const int code = worker.process->waitExit(20s).value_or(-1);
    // One that is only just starting does not handle the signal yet.
    EXPECT_TRUE(code == 0 || code == 128 + SIGTERM) << worker.id << " ended with " << code << ":\n"
                                                    << readFile(logOf(worker));
  }
  readJournal();
  EXPECT_THAT(journal_.wrong(), testing::IsEmpty());
  EXPECT_GT(journal_.checkpoints(), 0u);
  return journal_.figures();
}

}  // namespace clusterkit::test
