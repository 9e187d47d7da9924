// Checks the invariants of a log in an engine. It sees every transaction that the engine applies, and
// therefore knows the true log.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "host/ports/consensus_port.hpp"
#include "log/wire/keys.hpp"
#include "simulation/engine/fake_etcd.hpp"
#include "simulation/invariants/verdict.hpp"

namespace clusterkit::sim {

class EngineInvariants {
 public:
  struct Command {
    std::uint64_t index = 0, epoch = 0, digest = 0;  // index 0: none
  };

  EngineInvariants(FakeEtcd& etcd, etcd::Keys keys, Verdict& verdict);
  EngineInvariants(const EngineInvariants&) = delete;
  EngineInvariants& operator=(const EngineInvariants&) = delete;

  void committed(MemberId member, std::span<const Committed> entries);
  // Records that a start or a snapshot has replaced the member's state.
  void replaced(MemberId member) { lastApplied_.erase(member); }
  void rewound();  // Records that the engine was restored from a backup.

  bool hasRewound() const { return rewoundTo_.has_value(); }
  Command lastAppliedAt(MemberId member) const;
  bool isInLog(const Command& command) const;

 private:
  void written(const etcd::Transaction& transaction);
  void append(const std::string& bytes);
  void checkWholeness();

  FakeEtcd& etcd_;
  const etcd::Keys keys_;
  Verdict& verdict_;
  std::vector<Command> log_{Command()}, beforeRewind_;  // by index
  std::optional<std::uint64_t> rewoundTo_;
  std::map<MemberId, Command> lastApplied_;
};

}  // namespace clusterkit::sim
