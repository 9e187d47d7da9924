// The leader's writes: one batch at a time, and what arrives meanwhile is the next batch. The comparison with
// `head` lets a batch in once, however often it is sent. The log decides what has become of it.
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
#include "log/lead/office.hpp"
#include "log/node/context.hpp"
#include "log/node/replica.hpp"
#include "log/wire/stored.hpp"

namespace clusterkit::etcd {

class Appender {
 public:
  Appender(Context& context, const Replica& replica, Chain& chain, Reader& reader, const Office& office);

  void propose(std::string_view command, ck_token token);
  void change(MemberChange change, ck_token token);

  void advance();
  void answer();  // the commands that are applied

  bool isAppending() const { return flight_ || !queue_.empty(); }
  std::uint64_t lastIndex() const;  // with the batch under way

 private:
  struct Proposal {
    ck_token token;
    std::string command;
    std::optional<MemberChange> change;
  };
  struct Flight {
    std::uint64_t number = 0;
    Leader term;
    Batch batch;
    std::vector<ck_token> tokens;
    std::uint64_t partsWritten = 0;
    bool calling = false;
    bool mayLand = false;           // an attempt has ended Unknown, or Done
    std::uint64_t awaitedRead = 0;  // it tells whether the last attempt was done
    std::optional<std::string> full;
    int refusals = 0;  // by an engine that answered other calls in between
    std::optional<MonotonicTime> contactAt;
    MonotonicTime retryAt, giveUpAt;
  };

  bool admit(ck_token token, std::uint64_t bytes);
  void refuse(ck_token token, ck_status status, std::string_view text);
  void refuseQueue(ck_status status, std::string_view text);
  void form(const Leader& term);
  void follow(Flight& flight);
  void send(Flight& flight);
  void onResponse(Flight& flight, const Response& response);
  void onTaken(const Position& after);
  void abandon(ck_status status, std::string_view text);

  Context& context_;
  const Replica& replica_;
  Chain& chain_;
  Reader& reader_;
  const Office& office_;

  std::deque<Proposal> queue_;
  std::uint64_t queuedBytes_ = 0, lastFlight_ = 0;
  std::optional<Flight> flight_;
  std::deque<std::pair<std::uint64_t, ck_token>> committed_;  // by index; not yet applied
  ck_token changing_ = 0;
};

}  // namespace clusterkit::etcd
