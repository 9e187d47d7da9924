// A flat index of the values in one JSON entry of a list. JsonBody would build a tree for each entry, which
// takes many times longer than writing the entry. An object is not thread-safe.
#pragma once

#include <cstddef>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::consul::filter {

class JsonIndex {
 public:
  // Values are stored in the order of the text: the contents of an object or an array directly follow it.
  struct Value {
    std::string_view key;   // the value's name in its object
    std::string_view text;  // a string without escapes, a number, true or false; otherwise empty
    std::size_t span = 1;   // counts this value and all values within it

    const Value* begin() const { return this + 1; }
    const Value* end() const { return this + span; }  // this is also the next sibling
  };

  // Indexes `json`, which JsonText must have written, and returns its root. The result is valid as long as
  // `json`, and until the next call.
  const Value& read(std::string_view json);

 private:
  std::string_view takeString(std::string_view& json);

  std::vector<Value> values_;
  std::vector<std::size_t> open_;  // the objects and arrays that are not closed yet
  std::deque<std::string> unescaped_;
};

}  // namespace clusterkit::consul::filter
