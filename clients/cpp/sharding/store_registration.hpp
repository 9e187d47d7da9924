// A store's registration with the cluster.
#pragma once

#include <exception>
#include <optional>
#include <string>

#include "base/lifetime.hpp"
#include "clients/cpp/sharding/backoff.hpp"
#include "clients/cpp/sharding/store_marks.hpp"

namespace clusterkit {

// StoreClaim says whether the store still has every write that it ever accepted.
enum class StoreClaim : std::uint8_t {
  Complete,
  Incomplete,
  CompleteUnlessWiped,  // The store is complete if it has a mark of its own.
};

// StoreExit says how a store ends.
enum class StoreExit : std::uint8_t {
  Stop,   // The store leaves the in-sync set at once.
  Close,  // The store hands its primaries over, and stays in sync until a write needs it.
};

// StoreRegistration reports the store's start with its marks, sends heartbeats, and reports when the store
// cannot write. It reports the start again whenever the cluster has forgotten the store or considers it
// failed. Use it on the store's loop.
class StoreRegistration {
 public:
  // The argument is the reason if the store's data belongs to another cluster, and empty if the start is
  // accepted.
  using Started = std::function<void(const std::optional<std::string>& refusal)>;
  struct Parts {
    EventLoop& loop;
    StorePorts& ports;
    const OwnershipMap& map;
    StoreMarks& marks;
    WatchedData& data;
  };

  // `onServing` is called with true when the store may begin to serve, and with false when it must stop. All
  // parts must outlive this object.
  StoreRegistration(const Parts& parts, MemberId self, std::uint64_t run,
                    std::function<void(bool)> onServing);

  // Reports the start until it is accepted or refused. After a refusal, it tries again once the cluster has
  // adopted the data, and calls `started` again.
  void start(StoreClaim claim, Started started);
  // Reports the store as failing, so that the other owners take over. It reports no start until start() is
  // called again. A Stop is reported until the cluster knows it, and a Close only once.
  void stop(StoreExit exit);
  // Returns how the store ends, or nullopt if stop() has not been called since start().
  std::optional<StoreExit> exit() const { return exit_; }
  // Returns true if the report of a Close has failed.
  bool isCloseRefused() const { return isCloseRefused_; }
  // Returns true if the cluster regards this run of the store as working.
  bool isRunning() const;
  // Returns true if the store serves, but the cluster of `map` does not know its start.
  bool isForgottenIn(const OwnershipMap& map) const;
  // Stops serving until the start has been reported and accepted again.
  void stopServing();
  // Reports the marks again, because the store has data that a partition without an in-sync owner may need.
  void offer();
  // Call this after each change of the map.
  void onMap();
  // Sends a heartbeat, and checks the store's health. Call it every kStoreTick.
  void tick();
  // Tells the cluster to continue without this store for a while.
  void reportFailure(const std::string& problem);

 private:
  const StoreStatus* own() const { return map_.storeOf(self_); }
  bool isRefused() const;
  void attempt();
  void attemptLater();
  void reportStart();
  std::optional<StoredData> claimFromMarks();
  void onStartDecided();
  void refuse(const std::string& reason);
  bool canWrite();

  EventLoop& loop_;
  StorePorts& ports_;
  const OwnershipMap& map_;
  StoreMarks& marks_;
  WatchedData& data_;
  const MemberId self_;
  const std::uint64_t run_;
  const std::function<void(bool)> onServing_;
  StoreClaim claim_ = StoreClaim::Incomplete;
  Started started_;
  bool mustReportStart_ = false, isAttempting_ = false;
  bool isReportingFailure_ = false, failed_ = false, wasAccepted_ = false, isCloseRefused_ = false;
  std::optional<StoreExit> exit_;
  // This is the latest start that the cluster knew when the pending one was sent.
  std::optional<LogIndex> sentAfter_;
  ClusterId sentIn_;
  std::optional<ClusterId> servesIn_, refusedIn_;
  Backoff backoff_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
