// What a node and the process of a sink tell each other, and the frames on their channel. Pure.
//
// A frame is a mark of three bytes, the kind of its message, its length in four bytes, and the message as protobuf.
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

// Rises with every change that the other side cannot pass over.
inline constexpr std::uint32_t kProtocol = 1;

// The descriptors of the program, behind its standard streams.
inline constexpr int kChannel = 3, kLifeline = 4, kPluginFile = 5;

struct Text {
  std::string text;
};

// ---- From the node. Each but Deliver gets one Reply, and the next one waits for it.

struct Load {
  std::uint32_t protocol = kProtocol;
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
};
struct Probe {};
struct Start {};
struct Deliver : FlatEvent {
  std::uint64_t delivery = 0;
  std::uint32_t logLevel = 0;  // a reload may have changed it
};
struct Stop {
  MonotonicTime deadline{};
};

// ---- From the process

struct Reply {
  struct Option {
    std::string name, fallback, choices, help;
    std::uint32_t type = 0, flags = 0;
    bool hasFallback = false;
    std::int64_t min = 0, max = 0;
  };
  std::int32_t status = 0;  // ck_status
  std::string text = {};
  bool ofConfiguration = false;  // the text is that of a ConfigError
  // To Load:
  std::uint64_t pid = 0;
  std::vector<Option> options = {};
};
struct Answer {
  std::uint64_t delivery = 0;
  std::int32_t status = 0;
  std::string text;
  Duration retryAfter{};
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
struct Measure {
  struct Label {
    std::string name, value;
  };
  std::int32_t kind = 0;  // CK_METRIC_*
  std::string name, help;
  std::vector<Label> labels;
  std::uint64_t bits = 0;  // of a double
};
struct Fatal {
  std::string text;
};

using Message =
    std::variant<Load, Create, Probe, Start, Deliver, Stop, Reply, Answer, LogLine, Measure, Fatal>;

// The process of a sink is of no more use. The text says why.
class ProcessEnded : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

[[noreturn]] void refuseGarbage();  // throws ProcessEnded

std::string frameOf(const Message& message);

class FrameReader {
 public:
  explicit FrameReader(std::size_t largest) : largest_(largest) {}

  void add(std::string_view bytes);
  // Nothing while the next frame is not whole. Throws ProcessEnded for bytes that are no frame.
  std::optional<Message> next();

 private:
  const std::size_t largest_;
  std::string bytes_;
  std::size_t taken_ = 0;
};

}  // namespace clusterkit::isolation
