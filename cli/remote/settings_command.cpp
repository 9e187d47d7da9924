// `clusterkit settings` and `clusterkit rebalance settings`: show and change the settings of the whole
// cluster.
#include <algorithm>
#include <map>

#include "base/json_text.hpp"
#include "base/reported_state.hpp"
#include "cli/common/answers.hpp"
#include "cluster/model/rebalance.hpp"
#include "cluster/settings/settings_group.hpp"

namespace clusterkit::cli {
namespace {

// The node validates the names and values.
std::string changeOf(const SettingsGroup& group, const std::vector<std::string>& arguments) {
  std::map<std::string, std::string> values;
  for (const std::string& argument : arguments) {
    const std::size_t equals = argument.find('=');
    if (equals == 0 || equals == std::string::npos)
      throw UsageError("'" + argument + "': expected NAME=VALUE, such as " + group.options[1].name + "=" +
                       group.options[1].fallback);
    if (!values.emplace(argument.substr(0, equals), argument.substr(equals + 1)).second)
      throw UsageError("'" + argument.substr(0, equals) + "' is given twice");
  }
  JsonText json;
  json.beginObject();
  for (const auto& [name, value] : values) json.field(name, value);
  json.endObject();
  return json.take();
}

void settings(const Session& session, const SettingsGroup& group, const Arguments& arguments) {
  const auto& changes = arguments.words();
  if (changes.size() > group.options.size()) arguments.refuse();
  const auto response = changes.empty() ? session.client.get(group.target)
                                        : session.client.patch(group.target, changeOf(group, changes));
  const auto values = shown(session, checked(response));
  if (!values) return;
  Table table({"SETTING", "VALUE"});
  for (const ck_option& option : group.options)
    if (values->has(option.name)) table.add({option.name, cell(*values, option.name)});
  session.out.table(table);
}

// Returns whether the command changes a followed service from immediate to safe handoff. Only the operator
// knows whether the servers had data when their partitions last moved.
bool enablesCopyHooks(const Session& session, const Arguments& arguments) {
  if (std::ranges::count(arguments.words(), "handoff=safe") == 0) return false;
  const auto response = session.client.get(rebalanceSettings().target);
  if (response.status != 200) return false;  // The change itself reports the error, or needs no such read.
  const JsonBody before = answerIn(response.body);
  std::string followed = before.text("follow").value_or("");
  for (const std::string& word : arguments.words())
    if (word.starts_with("follow=")) followed = word.substr(word.find('=') + 1);
  return stateIn<HandoffMode>(before, "handoff") == HandoffMode::Immediate && !followed.empty();
}

}  // namespace

void changeClusterSettings(const Session& session, const Arguments& arguments) {
  settings(session, clusterSettings(), arguments);
}

void changeRebalanceSettings(const Session& session, const Arguments& arguments) {
  const bool warns = session.forPeople() && enablesCopyHooks(session, arguments);
  settings(session, rebalanceSettings(), arguments);
  if (!warns) return;
  session.out.line();
  session.out.line(
      {"until now, partitions moved without their data: if you use copy hooks and the servers already have "
       "data, run clusterkit adopt (partitions are offline meanwhile)",
       Tone::Warning});
}

}  // namespace clusterkit::cli
