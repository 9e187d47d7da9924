// A store's standing with the cluster: it reports its start with its marks, sends heartbeats, and says when it cannot
// write. It reports again whenever the cluster has forgotten it or counts it as failed. [loop]
#pragma once

#include <exception>
#include <optional>
#include <string>

#include "base/lifetime.hpp"
#include "clients/cpp/sharding/backoff.hpp"
#include "clients/cpp/sharding/store_marks.hpp"

namespace clusterkit {

// Has the store every write that it ever took?
enum class StoreClaim : std::uint8_t {
  Complete,
  Incomplete,
  CompleteUnlessWiped,  // its marks tell
};

class StoreRegistration {
 public:
  // Gets the reason when the store's data is of another cluster, and nothing when the start is accepted.
  using Started = std::function<void(const std::optional<std::string>& refusal)>;
  struct Parts {
    EventLoop& loop;
    StorePorts& ports;
    const OwnershipMap& map;
    StoreMarks& marks;
    WatchedData& data;
  };

  // `serves` hears when the store may begin to act, and when it must stop. All parts outlive this object.
  StoreRegistration(const Parts& parts, MemberId self, std::uint64_t run, std::function<void(bool)> serves);

  // Tries until it is accepted; after a refusal again when the cluster has adopted the data.
  void start(StoreClaim claim, Started started);
  // The cluster of this map does not know the store's start.
  bool isForgottenIn(const OwnershipMap& map) const;
  void stopServing();
  // The store has data that a partition without a whole owner may need.
  void offer();
  void onMap();
  void tick();
  // Others are to go on without this store for a while.
  void reportFailure(const std::string& problem);

 private:
  const StoreStanding* own() const { return map_.storeOf(self_); }
  bool isRefused() const;
  void attempt();
  void attemptLater();
  void announce();
  std::optional<StartStore> describe();
  std::optional<std::string> untrackedRefusal() const;
  void answered();
  void refuse(const std::string& reason);
  bool canWrite();

  EventLoop& loop_;
  StorePorts& ports_;
  const OwnershipMap& map_;
  StoreMarks& marks_;
  WatchedData& data_;
  const MemberId self_;
  const std::uint64_t run_;
  const std::function<void(bool)> serves_;
  StoreClaim claim_ = StoreClaim::Incomplete;
  Started started_;
  bool wanted_ = false, busy_ = false;  // a start is to be reported; an attempt is under way
  bool reporting_ = false, failed_ = false, wasAccepted_ = false;
  std::optional<LogIndex> sentAfter_;  // the start that the cluster knew when this one was sent
  ClusterId sentIn_;
  std::optional<ClusterId> servesIn_, refusedIn_;
  Backoff backoff_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
