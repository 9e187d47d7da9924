// Raw configuration as it was read from a file, the environment or the command line, before any meaning is
// given to it. The daemon's readers produce it; the core's settings and the plugins' options are made from
// it.
#pragma once

#include <cstdint>
#include <map>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

namespace clusterkit {

// ValueSource says what kind of place a value comes from. Code branches on this, never on the text of an origin.
enum class ValueSource : std::uint8_t {
  Given,        // The value is from a file or the command line.
  Environment,  // The value is from an environment variable.
  Derived,      // Nobody has set the value. It follows from another setting.
};

// A value and where it came from: "clusterkit.ini:12", "environment CLUSTERKIT_NODE_ID" or "--set".
struct ConfigValue {
  std::string text;
  std::string origin;
  // The end of `text` that looks like a comment. Whether it is one depends on the key: `written_value.hpp`.
  std::string comment = {};
  // A relative path starts in this directory, which holds the value's file. If it is empty, the reader
  // decides.
  std::string directory = {};
  // This is the origin of a non-empty value that this one overrides, or empty.
  std::string overrides = {};
  ValueSource source = ValueSource::Given;
};

inline std::string originOfVariable(const std::string& name) { return "environment " + name; }

// One section: [http], or [sink.audit] with kind "sink" and instance "audit".
struct ConfigSection {
  std::string kind;
  std::string instance;  // empty for unnamed sections
  std::string origin;
  std::map<std::string, ConfigValue> values;

  // Sets a key from a source with higher precedence.
  void set(const std::string& key, ConfigValue value) {
    ConfigValue& present = values[key];
    value.overrides = present.text.empty() ? present.overrides : present.origin;
    present = std::move(value);
  }
};

// A configuration that cannot be used: one line that names file, line, key, value and what is allowed. Exit
// code 2.
class ConfigError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

}  // namespace clusterkit
