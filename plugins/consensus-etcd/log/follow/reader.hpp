// Keeps this node's view of the engine. One linearizable read is under way at a time, and serves all who asked
// before it began. The watch brings batches; of anything else it only tells that a read is due.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "log/follow/chain.hpp"
#include "log/node/context.hpp"
#include "log/node/replica.hpp"

namespace clusterkit::etcd {

// How the engine's data stands to this node's log.
enum class Standing : std::uint8_t {
  Unknown,  // no read has succeeded yet
  Good,
  Vacant,      // no owner, or no head
  Taken,       // another cluster or generation owns the prefix
  Rewound,     // an older or another log; this run never goes on
  Unreadable,  // `head` or `leader` is damaged, or of a newer version
};

// What the last read found that left the standing Good.
struct View {
  std::uint64_t read = 0;  // its number
  Position head;
  std::optional<Leader> leader;

  // These are as of the last survey.
  std::uint64_t survey = 0;
  MonotonicTime surveyedAt;
  bool isWhole = false;  // the leader and the epoch have not changed since
  std::optional<Successor> successor;
  std::map<std::uint64_t, Holder> holders;  // by member; zeros for a value that cannot be read
  std::optional<std::string> ownHolderBytes, manifestBytes;
  std::optional<Manifest> manifest;
};

class Reader {
 public:
  Reader(Context& context, Replica& replica, Chain& chain);

  void judgeChain();  // after the chain has advanced
  // `isCalm`: the lease is renewed and the leader replies, so it can look less often.
  void advance(bool isCalm);

  // Both return the number of a read that begins after this call. A survey reads all small keys.
  std::uint64_t askHead();
  std::uint64_t askSurvey();
  void hint(std::uint64_t index);  // the log is said to reach so far

  Standing standing() const { return standing_; }
  bool isGood() const { return standing_ == Standing::Good; }
  const View& view() const { return view_; }
  const std::optional<std::string>& owner() const { return owner_; }  // also when it is another
  std::uint64_t lastAnswered() const { return answered_; }            // whatever the standing
  std::optional<Problem> problem() const;                             // of the standing
  void contradict(std::string how);

 private:
  struct Request {
    std::uint64_t number;
    bool isSurvey, withLog;
    std::uint64_t leastIndex, leastEpoch;  // that the head must have
    MonotonicTime sentAt;
  };
  using Records = std::vector<std::vector<Record>>;

  void read();
  void take(const Request& request, const Response& response);
  bool takeHead(const Request& request, const Position& head);
  void takeBatches(const Position& head, const std::vector<Record>& records);
  void takeSurvey(const Request& request, const Records& records);
  void onChanges(const std::vector<Change>& changes);
  void onBatch(const std::string& bytes);
  bool isBehind() const;
  bool watchesHolders() const;

  Context& context_;
  Replica& replica_;
  Chain& chain_;
  Standing standing_ = Standing::Unknown;
  std::string detail_;  // of Rewound and Unreadable
  View view_;
  std::optional<std::string> owner_;

  std::uint64_t started_ = 0, answered_ = 0, hinted_ = 0;
  std::uint64_t batchesPerRead_;
  bool watching_ = false, reading_ = false, headWanted_ = false, surveyWanted_ = true, sawGap_ = false;
  MonotonicTime surveyedAt_, retryAt_;
  Duration backoff_{};
};

}  // namespace clusterkit::etcd
