// Compares random expressions, in random spellings and on random entries, with a model without text or JSON.
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <random>
#include <string>
#include <vector>

#include "base/json_text.hpp"
#include "consul/filter/filter.hpp"

namespace clusterkit::consul::filter {
namespace {

struct ModelEntry {
  std::string id;
  std::uint64_t port = 0;
  std::vector<std::string> tags, statuses;
  std::map<std::string, std::string> meta;
};

// Empty fields are left out, as Go may do.
std::string jsonOf(const ModelEntry& entry) {
  JsonText json;
  json.beginObject().key("Checks").beginArray();
  for (const std::string& status : entry.statuses) json.beginObject().field("Status", status).endObject();
  json.endArray().key("Service").beginObject().key("Meta").beginObject();
  for (const auto& [name, value] : entry.meta) json.field(name, value);
  json.endObject().key("Tags").beginArray();
  for (const std::string& tag : entry.tags) json.string(tag);
  json.endArray();
  if (!entry.id.empty()) json.field("ID", entry.id);
  if (entry.port != 0) json.field("Port", entry.port);
  return json.endObject().endObject().take();
}

struct ModelFilter {
  enum Binding : std::uint8_t { Or, And, Tight };
  std::string text;
  std::function<bool(const ModelEntry&)> holds;
  Binding binding = Tight;
};

class ModelDice {
 public:
  explicit ModelDice(unsigned seed) : dice_(seed) {}

  ModelEntry entry() {
    ModelEntry one{word(), below(3), {}, {}, {}};
    for (std::size_t i = below(3); i > 0; --i) one.tags.push_back(word());
    for (std::size_t i = below(3); i > 0; --i) one.statuses.push_back(word());
    for (std::size_t i = below(6); i > 0; --i) one.meta.emplace(word(), word());
    return one;
  }

  ModelFilter formula(int depth) {
    const std::size_t kind = depth == 0 ? 3 : below(4);
    if (kind == 3) return condition();
    const ModelFilter a = formula(depth - 1);
    if (kind == 2) return {"not " + within(a, ModelFilter::Tight), std::not_fn(a.holds)};
    const ModelFilter b = formula(depth - 1);
    const bool both = kind == 1;
    const auto binding = both ? ModelFilter::And : ModelFilter::Or;
    return {within(a, binding) + (both ? " and\t" : "\nor ") + within(b, binding),
            [=](const ModelEntry& e) { return both ? a.holds(e) && b.holds(e) : a.holds(e) || b.holds(e); },
            binding};
  }

 private:
  std::size_t below(std::size_t limit) { return dice_() % limit; }

  std::string word() {
    static const std::vector<std::string> words = {
        "", "a", "ab", "Ab", "0", "false", "null", "a\"b", "\\", "}],:", "\n\x01", "\xc3\xa9", "ID"};
    return words[below(words.size())];
  }

  std::string spelled(const std::string& value) {
    if (below(2) == 0) return "`" + value + "`";
    std::string quoted;
    appendJsonString(quoted, value);
    return quoted;
  }

  std::string within(const ModelFilter& part, ModelFilter::Binding outside) {
    return part.binding < outside || below(5) == 0 ? "(" + part.text + ")" : part.text;
  }

  std::string membership(const std::string& selector, const std::string& value, bool no) {
    const std::string between = no ? " not " : " ";
    return below(2) == 0 ? selector + between + "contains " + spelled(value)
                         : spelled(value) + between + "in " + selector;
  }

  ModelFilter condition() {
    using E = const ModelEntry&;
    const bool no = below(2) == 0;
    const std::string value = word(), key = word(), equals = no ? " != " : "==";
    const std::uint64_t port = below(3);
    switch (below(8)) {
      case 0: return {"Service.ID" + equals + spelled(value), [=](E e) { return (e.id == value) != no; }};
      case 1:
        return {"Service.Port" + equals + std::to_string(port), [=](E e) { return (e.port == port) != no; }};
      case 2:
        return {membership("Service.ID", value, no),
                [=](E e) { return (e.id.find(value) != std::string::npos) != no; }};
      case 3:
        return {membership("Service[\"Tags\"]", value, no),
                [=](E e) { return (std::count(e.tags.begin(), e.tags.end(), value) > 0) != no; }};
      case 4: return {membership("Service.Meta", key, no), [=](E e) { return e.meta.contains(key) != no; }};
      case 5:
        return {"Service.Meta[" + spelled(key) + "]" + equals + spelled(value),
                [=](E e) { return (e.meta.contains(key) && e.meta.at(key) == value) != no; }};
      case 6:
        return {no ? "Checks is not empty" : "Checks is empty",
                [=](E e) { return e.statuses.empty() != no; }};
      default:
        return {no ? "Checks.Status not matches `^a`" : "Checks.Status matches `^a`", [=](E e) {
                  return std::any_of(e.statuses.begin(), e.statuses.end(), [no](const std::string& status) {
                    return status.starts_with('a') != no;
                  });
                }};
    }
  }

  std::mt19937 dice_;
};

TEST(FilterModel, RandomExpressionsSelectWhatTheModelSelects) {
  int accepted = 0;
  for (unsigned seed = 1; seed <= 1000; ++seed) {
    ModelDice dice(seed);
    const ModelFilter model = dice.formula(4);
    Filter filter(model.text, healthFields());
    for (int i = 0; i < 10; ++i) {
      const ModelEntry entry = dice.entry();
      ASSERT_EQ(filter.accepts(jsonOf(entry)), model.holds(entry))
          << "seed " << seed << ": " << model.text << " on " << jsonOf(entry);
      accepted += model.holds(entry) ? 1 : 0;
    }
  }
  EXPECT_NEAR(accepted, 5000, 2000) << "the expressions tell entries apart";
}

}  // namespace
}  // namespace clusterkit::consul::filter
