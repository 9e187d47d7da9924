// The messages between a node and the process of an isolated sink, and their framing. Everything is pure.
//
// A frame consists of a three-byte marker, one byte for the kind of message, a four-byte length, and the
// message in protobuf encoding.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "events/abi_event.hpp"

namespace clusterkit::isolation {

// Increment the protocol version for every change that the other side cannot ignore.
inline constexpr std::uint32_t kProtocol = 1;

// The program inherits these descriptors, after its standard streams. It exchanges messages on the channel.
// The lifeline connects the node with the guard process.
inline constexpr int kChannel = 3, kLifeline = 4, kPluginFile = 5;

struct Text {
  std::string text;
};

// ---- Messages from the node. Each gets one Reply, which the node awaits before the next request. Deliver is
// an exception: it gets an Answer, and several may be outstanding. A Trial that has run gets a TrialResult.

struct Load {
  std::uint32_t protocol = 0;  // The node sends kProtocol.
  std::string kind, id;
};
struct Create {
  struct Value {
    std::string key, text, origin, comment;
  };
  std::string sink, origin;
  std::vector<Value> values;
  std::string baseFolder, dataDir;
  std::vector<Text> hostKeys;
  std::uint32_t concurrency = 0;
  std::uint32_t logLevel = 0;
  std::vector<Value> provided = {};  // See CheckedOptions::provide().
};
struct Probe {};
struct Start {};
struct Deliver : FlatEvent {
  std::uint64_t delivery = 0;
  std::uint32_t logLevel = 0;  // Each event carries the log level, because a reload may change it.
};
// DeliverBatch gets one Answer, with the `delivery` of its first event. Only a process that has reported a
// `maxBatch` above 1 receives it.
struct DeliverBatch {
  std::vector<Deliver> events;
};
struct Stop {
  MonotonicTime deadline{};
};
// Trial runs the loaded consensus plugin once, on the log `log`; see node/swap/README.md.
struct Trial {
  struct Option {
    std::string name, text;
    std::int64_t number = 0;
    std::vector<Text> items;
  };
  std::vector<Option> options;  // The node has already checked them.
  std::string instance, dataDir;
  std::uint64_t log = 0;
  std::uint64_t maxMessage = 0;  // 0 means unknown.
  std::uint64_t member = 0;      // 0 stands for a random one.
  bool bootstraps = false;       // If this is false, the instance joins.
  bool toLead = false;           // If this is false, the instance only reads.
  // If `node` is not 0, the elected instance makes it a member, with this address and key.
  std::uint64_t node = 0;
  std::string endpoint, key;
  bool nodesVote = false;  // The placeholder is a learner, and the node that bootstraps is the only voter.
};

// ---- Messages from the process

struct Reply {
  struct Option {
    std::string name, fallback, choices, help;
    std::uint32_t type = 0, flags = 0;
    bool hasFallback = false;
    std::int64_t min = 0, max = 0;
  };
  std::int32_t status = 0;  // This is a ck_status.
  std::string text = {};
  bool ofConfiguration = false;  // If this is true, `text` is the message of a ConfigError.
  // Only the reply to Load sets the next two fields.
  std::uint64_t pid = 0;
  std::vector<Option> options = {};
  std::uint64_t maxBatch = 0;      // Only the reply to Create sets this.
  std::string whyNotCreated = {};  // See PluginError::whyNotCreated().
};
// Answer is the result of the Deliver that has the same `delivery` number.
struct Answer {
  std::uint64_t delivery = 0;
  std::int32_t status = 0;
  std::string text;
  Duration retryAfter{};
  std::uint64_t done = 0;
};
struct LogLine {
  struct Field {
    enum Type : std::uint32_t { kText, kSigned, kUnsigned, kDouble, kFlag };
    std::string key, text;
    std::uint32_t type = kText;
    std::uint64_t bits = 0;
  };
  std::uint32_t level = 0;
  std::string event;
  std::vector<Field> fields;
};
// Measure is one update of a metric.
struct Measure {
  struct Label {
    std::string name, value;
  };
  std::int32_t kind = 0;  // This is one of CK_METRIC_*.
  std::string name, help;
  std::vector<Label> labels;
  std::uint64_t bits = 0;  // These are the bits of the value, a double.
};
// Fatal says that the plugin has reported a fatal error.
struct Fatal {
  std::string text;
};
// TrialResult is the result of a Trial.
struct TrialResult {
  std::uint64_t member = 0;  // This is the log's placeholder, or 0 if the instance has not seen the log.
  bool wrote = false;        // The instance was elected, and has made its changes of members.
  bool reachedEngine = false;
  std::uint32_t problem = 0;  // This is one of CK_PROBLEM_*.
  std::string text = {};      // It describes `problem`, or a failure of the plugin with CK_PROBLEM_OTHER.
  std::uint64_t voter = 0;  // An instance must join as this member to be elected. It is 0 if there is no log.
};

// The index of an alternative is the kind in a frame, so the order is part of the protocol.
using Message = std::variant<Load, Create, Probe, Start, Deliver, Stop, Reply, Answer, LogLine, Measure,
                             Fatal, Trial, TrialResult, DeliverBatch>;

// ProcessEnded means that the sink's process has died, hangs or has broken the protocol. what() says which.
class ProcessEnded : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

[[noreturn]] void refuseGarbage();  // Throws ProcessEnded for a violation of the protocol.

std::string frameOf(const Message& message);

// FrameReader splits a byte stream into messages. `largest` is the size limit of one message, in bytes.
class FrameReader {
 public:
  explicit FrameReader(std::size_t largest) : largest_(largest) {}

  void add(std::string_view bytes);
  // Returns the next message, or nothing if its frame is incomplete. Throws ProcessEnded if the bytes are not
  // a valid frame or exceed the limit.
  std::optional<Message> next();

 private:
  const std::size_t largest_;
  std::string bytes_;
  std::size_t taken_ = 0;
};

}  // namespace clusterkit::isolation
