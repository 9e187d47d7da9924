// A state that a node has reported through the API, such as the status of a node or of a sink. It is compared
// with the enumeration from which the server wrote it, so a misspelled state does not compile.
//
// A newer node may report a state that this version does not know. That state equals no enumerator, and keeps
// its text so that it can be shown. This is a plain value, which any thread may use.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "base/json_body.hpp"

namespace clusterkit {

// `Enum` needs a function in its namespace that returns its names: toString(), wordOf() or name().
template <typename Enum>
class ReportedState {
 public:
  ReportedState() = default;
  ReportedState(std::string text) : text_(std::move(text)) {}
  ReportedState(const char* text) : text_(text) {}

  bool operator==(Enum state) const {
    if constexpr (requires { toString(state); })
      return text_ == toString(state);
    else if constexpr (requires { wordOf(state); })
      return text_ == wordOf(state);
    else
      return text_ == name(state);
  }
  // Returns true if the node has reported no state. An unknown state is not empty.
  bool empty() const { return text_.empty(); }
  const std::string& text() const { return text_; }

 private:
  std::string text_;
};

// Reads a state, which is empty if the field is absent or null. Throws JsonError if it is not a string.
template <typename Enum>
ReportedState<Enum> stateIn(const JsonBody& object, std::string_view field) {
  return object.text(field).value_or("");
}

}  // namespace clusterkit
