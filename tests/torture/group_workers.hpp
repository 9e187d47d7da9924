// Runs a group's workers as processes (worker.py), and kills, terminates, pauses and partitions them.
#pragma once

#include <ios>
#include <optional>
#include <string>
#include <vector>

#include "simulation/world/dice.hpp"
#include "torture/own_network.hpp"
#include "torture/worker_journal.hpp"

namespace clusterkit::test {

class GroupWorkers {
 public:
  static constexpr std::size_t kOwnHosts = 2;

  // Two workers share the hosts of the first two nodes, and are partitioned with them. The others use the
  // hosts from `firstOwnHost` onward.
  GroupWorkers(OwnNetwork& network, std::size_t firstOwnHost, std::vector<HttpServer> servers,
               std::uint64_t seed);

  void strike();
  void heal();  // Resumes or restarts the processes. The caller repairs the network.
  std::size_t strikes() const { return strikes_; }

  // Expects that all partitions are held, that the workers leave, and that their journal is correct. Call it
  // in a healed cluster. Returns one line of statistics.
  std::string expectNothingWrong();

 private:
  struct Worker {
    std::string id;
    std::size_t host = 0;
    std::optional<Process> process = {};
    bool wasEnded = false;
  };

  void start(Worker& worker);
  std::string part();
  void readJournal();
  std::filesystem::path logOf(const Worker& worker) const { return directory_.path() / (worker.id + ".log"); }

  OwnNetwork& network_;
  const std::vector<HttpServer> servers_;  // server N - 1 is on host N
  sim::Dice dice_;
  TempDir directory_;
  std::vector<Worker> workers_;
  WorkerJournal journal_;
  std::streamoff read_ = 0;  // of the journal's file
  std::size_t strikes_ = 0;
};

}  // namespace clusterkit::test
