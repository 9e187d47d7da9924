// The values of one entry of a list. JsonBody would build a tree for each, which takes many times longer than to write it.
#pragma once

#include <cstddef>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::consul::filter {

class JsonIndex {
 public:
  // Values lie in the order of the text: what an object or an array holds follows it directly.
  struct Value {
    std::string_view key;   // in its object
    std::string_view text;  // a string without escapes, a number, true or false; otherwise empty
    std::size_t span = 1;   // this value and all within it

    const Value* begin() const { return this + 1; }
    const Value* end() const { return this + span; }  // also the next one of its object or array
  };

  // `json` is a text of JsonText. The result is valid as long as `json`, and until the next call.
  const Value& read(std::string_view json);

 private:
  std::string_view takeString(std::string_view& json);

  std::vector<Value> values_;
  std::vector<std::size_t> open_;  // objects and arrays whose end has not come
  std::deque<std::string> unescaped_;
};

}  // namespace clusterkit::consul::filter
