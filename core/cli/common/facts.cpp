#include "cli/common/facts.hpp"

#include <algorithm>
#include <ostream>

#include "cli/common/table.hpp"

namespace clusterkit::cli {

void Facts::put(Fact fact) {
  const auto known = std::ranges::find(facts_, fact.name, &Fact::name);
  (known != facts_.end() ? *known : facts_.emplace_back()) = std::move(fact);
}

void Facts::print(const Session& session) const {
  Table table({"FIELD", "VALUE"});
  JsonText json;
  json.beginObject();
  for (const Fact& fact : facts_) {
    table.add({fact.name, fact.text.empty() ? "-" : fact.text});
    json.key(fact.name).raw(fact.json);
  }
  session.out << (session.output == Output::Json ? json.endObject().take() + "\n" : table.text());
}

}  // namespace clusterkit::cli
