// Responds to the requests of other stores and of clients.
#pragma once

#include <deque>

#include "base/lifetime.hpp"
#include "clients/cpp/sharding/local_partitions.hpp"
#include "clients/cpp/sharding/primary_writer.hpp"

namespace clusterkit {

// StoreServer handles the requests that protocol.md lists under "Requests between stores". It holds back a
// request whose epoch the store does not know yet, for a limited time. If the application throws, the reply
// is NotReady, except that a copy's requests ignore a failure to write the mark. Use the object on the
// store's loop.
class StoreServer {
 public:
  using Reply = UniqueFunction<void(StoreReply)>;
  struct Dependencies {
    EventLoop& loop;
    const StoreView& view;
    const LocalPartitions& local;
    StoreData& data;
    StoreMarks& marks;
    InSyncWatch& inSync;
    PrimaryWriter& writer;
  };

  // A request waits this long for the node to learn its epoch, and a Finish or Settle then for the owners.
  static constexpr Duration kMaxWait = std::chrono::seconds(2);
  static constexpr std::size_t kMaxEarlyRequests = 10'000;

  // All dependencies must outlive this object. `run` must differ after each start of the store.
  StoreServer(const Dependencies& dependencies, std::uint64_t run);

  // `reply` is called once, possibly inside this call, unless the store is destroyed first.
  void receive(StoreRequest request, Reply reply);
  // Responds to the requests that need not wait any longer. Call it when the store has entered new epochs.
  void retryEarlyRequests();

 private:
  struct EarlyRequest {
    StoreRequest request;
    Reply reply;
    MonotonicTime until;
  };

  bool isEarly(const StoreRequest& request) const;
  void respond(StoreRequest request, Reply reply);
  void respondAsPrimary(StoreRequest request, Reply reply);
  StoreReply replyAsOwner(const StoreRequest& request);
  StoreReply replyAsSource(PartitionId partition);

  EventLoop& loop_;
  const StoreView& view_;
  const LocalPartitions& local_;
  StoreData& data_;
  StoreMarks& marks_;
  InSyncWatch& inSync_;
  PrimaryWriter& writer_;
  const std::uint64_t run_;
  std::deque<EarlyRequest> early_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
