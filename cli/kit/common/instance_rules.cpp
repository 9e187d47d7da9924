// Rules about instances that are created and never started, as in `clusterkitd --check-config`.
#include <algorithm>
#include <filesystem>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/kit/common/common_rules.hpp"
#include "cli/kit/common/leaks.hpp"

namespace clusterkit::kit::common_rules {
namespace {

std::shared_ptr<void> surroundingsOf(Trial& trial) {
  const Kind& kind = kindOf(trial.subject().note);
  return kind.surroundings != nullptr ? kind.surroundings(trial) : nullptr;
}

std::string writtenNumber(const ck_option& row, std::int64_t number) {
  if (row.type == CK_TYPE_DURATION) return formatDuration(Duration(number));
  return row.type == CK_TYPE_SIZE ? formatSize(number) : std::to_string(number);
}

// Returns difficult values that the host passes on to `create`. The host itself refuses wrong types and
// numbers out of range.
std::vector<std::string> hardValuesOf(const ck_option& row) {
  const std::string garbage = "%s%n ?\t\xff", endless(5000, '?');
  switch (row.type) {
    case CK_TYPE_BOOL: return {"true", "false"};
    case CK_TYPE_ENUM: return choicesOf(row);
    case CK_TYPE_PATH: return {"{dir}/missing/file", "{dir}"};
    case CK_TYPE_STRING:
    case CK_TYPE_SECRET:
    case CK_TYPE_LIST: return {"", garbage, endless};
    default: break;
  }
  if (row.min != 0 || row.max != 0) return {writtenNumber(row, row.min), writtenNumber(row, row.max)};
  return {"0", row.type == CK_TYPE_INT ? "-1" : writtenNumber(row, 1)};
}

}  // namespace

void tables(Trial& trial) {
  const auto surroundings = surroundingsOf(trial);
  const Instance instance(trial, {});
  runCase([&] { kindOf(trial.subject().note).checkTables(instance); });
  const char* kind = trial.subject().note.kind.c_str();
  const void* first = instance.find(kind);
  if (instance.find(kind) != first) breach("iface gave another table at its second call");
  if (instance.find("clusterkit.no-such-table/1") != nullptr) breach("iface gave a table for an unknown id");
}

void createCalls(Trial& trial) {
  const auto surroundings = surroundingsOf(trial);
  const Instance instance(trial, {});
  if (const char* service = instance.forbiddenInCreate())
    breach(std::string("create called ") + service + " of the host");
}

void createAndDestroy(Trial& trial) {
  const auto surroundings = surroundingsOf(trial);
  const std::filesystem::path directory = trial.newDirectory();
  expectNoLeak(trial, 1000, 16, "create and destroy", [&] {
    const Instance instance(trial, {.directory = directory});
    Instance::hasStarted();
  });
}

void options(Trial& trial) {
  const auto surroundings = surroundingsOf(trial);
  const OptionRows rows = optionRows(trial.component());
  std::set<int> nodes{1};
  for (const Setting& one : trial.conditions().settings) nodes.insert(std::max(one.node, 1));
  for (const int node : nodes) const Instance asGiven(trial, {.node = node});
  if (rows.empty()) skip("the component has no options");
  for (const ck_option& row : rows)
    for (const std::string& value : hardValuesOf(row))
      runCase([&] {
        const Circumstance with(std::string("with ") + row.name + " = " + inQuotes(value));
        const Instance instance(trial, {.settings = {{row.name, value}}, .mayRefuse = true});
        if (!instance.created() && messageOf(instance.refusal()).empty())
          breach("create returned " + statusName(instance.refusal().code) + " without a text");
      });
}

}  // namespace clusterkit::kit::common_rules
