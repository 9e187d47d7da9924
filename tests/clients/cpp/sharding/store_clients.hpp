// Clients of simulated stores. They contact any store and follow its redirect, or write to all owners
// themselves. The responses are recorded as the history of each key.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "clients/cpp/sharding/client_rules.hpp"
#include "clients/cpp/sharding/simulated_store.hpp"
#include "simulation/invariants/history.hpp"

namespace clusterkit {

class StoreClients {
 public:
  enum class Way : std::uint8_t { ByPrimary, ToAllOwners };

  StoreClients(StoreSurroundings& around, std::vector<MemberId> members, Way way);
  ~StoreClients();

  void addMember(MemberId member) { members_.push_back(member); }
  void useLongDeadlines() { usesLongDeadlines_ = true; }
  // Answered is called for each write that a primary acknowledges, with that store and the write's start.
  using Answered =
      std::function<void(const SimulatedStore&, const std::string& key, const WriteVersion&, MonotonicTime)>;
  void onAnswer(Answered answered) { onResponse_ = std::move(answered); }
  void write(const std::string& key);
  void read(const std::string& key);

  const std::map<std::string, sim::History>& histories() const { return histories_; }
  std::uint64_t answered() const { return answered_; }  // Counts the acknowledged writes.
  // Counts the writes that failed, but may have taken effect.
  std::uint64_t unknown() const { return unknown_; }
  // Counts the reads that show an unacknowledged write in place of a later, acknowledged one.
  std::uint64_t overruled() const { return overruled_; }
  std::uint64_t readsServed() const { return read_; }

 private:
  class Writer;
  struct Call {
    std::string key;
    std::uint64_t value = 0;  // 0 means a read.
    std::uint64_t started = 0;
    int redirects = 3;
    std::size_t number = 0;  // of the operation, for a write
  };

  void begin(Call call);
  void ask(const Call& call, MemberId member);
  bool overrules(const Call& read, std::uint64_t value) const;
  void end(const Call& call, const std::optional<VersionedValue>& value);
  MemberId anybody();

  StoreSurroundings& around_;
  std::vector<MemberId> members_;
  const Way way_;
  bool usesLongDeadlines_ = false;
  Answered onResponse_;
  std::vector<std::unique_ptr<Writer>> writers_;
  std::map<std::string, sim::History> histories_;
  std::uint64_t clock_ = 0, lastValue_ = 0, answered_ = 0, unknown_ = 0, read_ = 0, overruled_ = 0;
  std::map<std::uint64_t, std::uint64_t> givenUp_;  // value of a write: when
};

}  // namespace clusterkit
