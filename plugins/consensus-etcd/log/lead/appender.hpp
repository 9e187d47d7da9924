// The leader's writes. One batch is in flight at a time, and the commands that arrive meanwhile form the
// next. The condition on `head` admits a batch only once, however often it is sent. After a lost response,
// the log itself shows whether the batch was committed.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "log/follow/chain.hpp"
#include "log/follow/reader.hpp"
#include "log/lead/leadership.hpp"
#include "log/node/context.hpp"
#include "log/node/replica.hpp"
#include "log/wire/stored.hpp"

namespace clusterkit::etcd {

// Runs on the node loop. The constructor's arguments must outlive it. It sets Chain::onTaken.
class Appender {
 public:
  Appender(Context& context, const Replica& replica, Chain& chain, Reader& reader,
           const Leadership& leadership);

  // Queues a copy of the command. The token completes with the command's index once it is applied here.
  // CK_UNKNOWN means that the command may be committed; after any other failure it is not.
  void propose(std::string_view command, ck_token token);
  // Queues a membership change, like propose(). Fails with CK_CONFLICT if another change is in progress, or
  // if the change does not fit the members.
  void change(MemberChange change, ck_token token);

  // Retries or abandons the batch in flight, and sends the next one. Fails the queued commands if this node
  // does not lead or the engine is full.
  void advance();
  // Completes the tokens of the commands that have been applied.
  void respond();

  bool isAppending() const { return flight_ || !queue_.empty(); }
  // Returns the last index of the log, including the batch in flight.
  std::uint64_t lastIndex() const;

 private:
  struct Proposal {
    ck_token token;
    std::string command;
    std::optional<MemberChange> change;
  };
  // The batch that is being written, with one token for each entry.
  struct Flight {
    std::uint64_t number = 0;
    Leader leaderValue;
    Batch batch;
    std::vector<ck_token> tokens;
    std::uint64_t partsWritten = 0;
    bool calling = false;             // A write is waiting for its response.
    bool mayLand = false;             // An attempt to move `head` has ended as Unknown or Done.
    std::uint64_t awaitedRead = 0;    // The read that shows whether the last attempt took effect; 0 = none.
    std::optional<std::string> full;  // The engine's message, if it was out of space.
    int refusals = 0;  // Counts refused attempts between which the engine answered other calls.
    std::optional<MonotonicTime> contactAt;
    MonotonicTime retryAt, giveUpAt;
  };

  bool admit(ck_token token, std::uint64_t bytes);
  void refuse(ck_token token, ck_status status, std::string_view text);
  void refuseQueue(ck_status status, std::string_view text);
  void form(const Leader& leaderValue);
  void follow(Flight& flight);
  void send(Flight& flight);
  void onResponse(Flight& flight, const Response& response);
  void onTaken(const Position& after);
  void abandon(ck_status status, std::string_view text);

  Context& context_;
  const Replica& replica_;
  Chain& chain_;
  Reader& reader_;
  const Leadership& leadership_;

  std::deque<Proposal> queue_;
  std::uint64_t queuedBytes_ = 0, lastFlight_ = 0;
  std::optional<Flight> flight_;
  std::deque<std::pair<std::uint64_t, ck_token>> committed_;  // Not yet applied; sorted by index.
  ck_token changing_ = 0;  // The token of the membership change in progress; 0 = none.
};

}  // namespace clusterkit::etcd
