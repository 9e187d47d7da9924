// Maintains this node's view of the engine. One linearizable read runs at a time, and serves every request
// that was made before it began. The watch delivers batches; any other change only triggers a read.
//
// Every read fetches `owner`, `head` and `leader`. A survey is a read that also fetches `next`, the keys in
// `alive`, and the manifest.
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

// How the engine's data relates to this node's log.
enum class Standing : std::uint8_t {
  Unknown,     // No read has succeeded yet.
  Good,        // The engine has this cluster's log, and does not contradict this node.
  Vacant,      // The key `owner` or `head` is missing.
  Taken,       // Another cluster or generation owns the prefix.
  Rewound,     // The engine has an older or a different log. This is final until the node restarts.
  Unreadable,  // `head` or `leader` is damaged, or was written by a newer version.
};

// The result of the last read that ended with the standing Good.
struct View {
  std::uint64_t read = 0;  // The number of that read. Reads are numbered from 1.
  Position head;
  std::optional<Leader> leader;

  // The number of the last survey. The fields below are as of that survey.
  std::uint64_t survey = 0;
  MonotonicTime surveyedAt;
  bool isWhole = false;  // False if the leader or the epoch may have changed since the survey.
  std::optional<Successor> successor;
  std::map<std::uint64_t, Holder> holders;  // By member id. An unreadable value is all zeros.
  // The raw values of this member's `alive` key and of the manifest, for conditions. Unset if the key is
  // absent.
  std::optional<std::string> ownHolderBytes, manifestBytes;
  std::optional<Manifest> manifest;
};

// Runs on the node loop. The constructor's arguments must outlive it.
class Reader {
 public:
  Reader(Context& context, Replica& replica, Chain& chain);

  // Sets the standing Rewound if the chain has found a contradiction, and ends a dispute once the replica has
  // reached the engine's head. Call it after Chain::advance().
  void verifyChain();
  // Starts the watch, and a read if one is due. `isSteady` says that the lease is held and the leader
  // replies, so surveys can be less frequent.
  void advance(bool isSteady);

  // These ask for a read or a survey that begins after this call, and return its number. Wait until
  // View::read or View::survey has reached that number.
  std::uint64_t askHead();
  std::uint64_t askSurvey();
  // Notes that the log reportedly reaches `index`. A read follows if this node is behind that.
  void hint(std::uint64_t index);

  Standing standing() const { return standing_; }
  bool isGood() const { return standing_ == Standing::Good; }
  const View& view() const { return view_; }
  // Returns the raw value of `owner` from the last successful read, even if it names another cluster.
  const std::optional<std::string>& owner() const { return owner_; }
  // Returns the number of the last read that the engine has answered, whatever the standing is.
  std::uint64_t lastCompleted() const { return answered_; }
  // Describes the standing for the operator. Returns nothing for Good and Unknown.
  std::optional<Problem> problem() const;
  // Sets the standing Rewound, and marks the replica as disputed. `how` continues the sentence "the log in
  // etcd".
  void contradict(std::string how);

 private:
  struct Request {
    std::uint64_t number;
    bool isSurvey, withLog;
    std::uint64_t minIndex, minEpoch;  // The head must have at least these, or the engine was rewound.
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
  std::string detail_;  // For Rewound, how the logs differ. For Unreadable, the key.
  View view_;
  std::optional<std::string> owner_;

  std::uint64_t started_ = 0, answered_ = 0, hinted_ = 0;
  std::uint64_t batchesPerRead_;
  bool watching_ = false, reading_ = false, headWanted_ = false, surveyWanted_ = true, sawGap_ = false;
  MonotonicTime surveyedAt_, retryAt_;
  Duration backoff_{};
};

}  // namespace clusterkit::etcd
