// What a command found out, as one JSON object or as a table of fields.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/json_text.hpp"
#include "cli/common/commands.hpp"
#include "cli/output/words.hpp"

namespace clusterkit::cli {

// In the order in which they were first set.
class Facts {
 public:
  void set(const std::string& name, const Span& value) {
    put({name, value, JsonText().string(value.text).take()});
  }
  void setSize(const std::string& name, std::uint64_t bytes) {
    put({name, sizeSpan(bytes), std::to_string(bytes)});
  }
  void set(const std::string& name, std::uint64_t number) { setJson(name, std::to_string(number)); }
  void setJson(const std::string& name, const std::string& json) { put({name, json, json}); }

  void print(const Session& session) const;

 private:
  struct Fact {
    std::string name;
    Span value;
    std::string json;
  };
  void put(Fact fact);

  std::vector<Fact> facts_;
};

}  // namespace clusterkit::cli
