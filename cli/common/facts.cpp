#include "cli/common/facts.hpp"

#include <algorithm>

namespace clusterkit::cli {

void Facts::put(Fact fact) {
  const auto known = std::ranges::find(facts_, fact.name, &Fact::name);
  (known != facts_.end() ? *known : facts_.emplace_back()) = std::move(fact);
}

void Facts::print(const Session& session) const {
  Table table = session.forPeople() ? Table() : Table({"FIELD", "VALUE"});
  JsonText json;
  json.beginObject();
  for (const Fact& fact : facts_) {
    std::string words = fact.name;
    std::replace(words.begin(), words.end(), '_', ' ');
    if (words.ends_with("bytes")) words.replace(words.rfind("bytes"), std::string::npos, "size");
    if (words == "folder") words = "directory";
    if (words == "values") words = "keys";
    table.add({{fact.name, Tone::Strong, words}, fact.value.text.empty() ? Span("-") : fact.value});
    json.key(fact.name).raw(fact.json);
  }
  session.output == Output::Json ? session.out.json(json.endObject().text()) : session.out.table(table);
}

}  // namespace clusterkit::cli
