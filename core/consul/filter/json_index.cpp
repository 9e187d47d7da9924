#include "consul/filter/json_index.hpp"

#include <stdexcept>
#include <utility>

#include "consul/filter/literals.hpp"

namespace clusterkit::consul::filter {

const JsonIndex::Value& JsonIndex::read(std::string_view json) {
  values_.clear();
  open_.clear();
  unescaped_.clear();
  std::string_view key;
  const auto add = [&](std::string_view text) { values_.push_back({std::exchange(key, {}), text}); };
  while (!json.empty()) {
    std::size_t used = 1;
    const char first = json.front();
    if (first == '{' || first == '[') {
      open_.push_back(values_.size());
      add({});
    } else if (first == '}' || first == ']') {
      const std::size_t opened = open_.at(open_.size() - 1);
      values_[opened].span = values_.size() - opened;
      open_.pop_back();
    } else if (first == '"') {
      const std::string_view text = takeString(json);
      used = json.starts_with(':') ? 1 : 0;
      if (used == 1)
        key = text;
      else
        add(text);
    } else if (first != ',') {
      const std::string_view word = json.substr(0, json.find_first_of(",]}"));
      add(word == "null" ? std::string_view() : word);
      used = word.size();
    }
    json.remove_prefix(used);
  }
  return values_.at(0);
}

// Every escape that JsonText writes means the same in Go.
std::string_view JsonIndex::takeString(std::string_view& json) {
  const auto length = quotedLength(json);
  if (!length) throw std::logic_error("a string in the JSON of an entry has no end");
  const std::string_view text = json.substr(1, *length - 2);
  json.remove_prefix(*length);
  if (text.find('\\') == std::string_view::npos) return text;
  auto plain = unescaped(text);
  if (!plain) throw std::logic_error("a string in the JSON of an entry has an unknown escape");
  return unescaped_.emplace_back(*std::move(plain));
}

}  // namespace clusterkit::consul::filter
