#include "node/reload/settings_change.hpp"

#include <algorithm>
#include <utility>

#include "config/settings_schema.hpp"
#include "options/option_value.hpp"
#include "options/secrecy.hpp"

namespace clusterkit {
namespace {

const ConfigSection* sectionIn(const Settings& settings, const std::string& kind, const std::string& name) {
  for (const ConfigSection& section : settings.sections)
    if (section.kind == kind && section.instance == name) return &section;
  return nullptr;
}

// Returns the unnamed section of this kind. If the configuration omits it, the result is an empty section.
ConfigSection unnamedIn(const Settings& settings, const std::string& kind) {
  const ConfigSection* given = sectionIn(settings, kind, "");
  return given != nullptr ? *given : ConfigSection{kind, "", settings.folders.origin, {}};
}

const ChosenPlugin* pluginOf(const Settings& settings, const ChosenPlugins& plugins, const std::string& kind,
                             const std::string& name) {
  if (kind == "store") return &plugins.store;
  if (kind == "transport") return &plugins.transport;
  if (kind == "consensus") return &plugins.consensus;
  for (std::size_t i = 0; kind == "sink" && i < settings.sinks.size(); ++i)
    if (settings.sinks[i].rules.name == name) return &plugins.sinks[i];
  return nullptr;
}

// A transport that was moved to a second port does not run with the options of the configuration.
const CheckedOptions* configuredOptionsOf(const ChosenPlugin* plugin, const ChosenPlugins& plugins) {
  if (plugin == &plugins.transport && plugins.ownPortOptions) return &*plugins.ownPortOptions;
  return plugin != nullptr ? &plugin->options : nullptr;
}

// Returns the rows of the schema, except one that belongs to the section's former or new plugin.
OptionRows coreRowsBeside(const SectionSchema& schema, const ChosenPlugin* old, const ChosenPlugin* now) {
  OptionRows rows = schema.rows;
  for (const ChosenPlugin* plugin : {old, now})
    if (plugin != nullptr && pluginOwnsSubjects(plugin->options.rows()))
      std::erase_if(rows, [](const ck_option& row) { return std::string_view(row.name) == "subjects"; });
  return rows;
}

bool isNumber(const ck_option& row) {
  return row.type == CK_TYPE_INT || row.type == CK_TYPE_BOOL || row.type == CK_TYPE_DURATION ||
         row.type == CK_TYPE_SIZE;
}

// "1s" and "1000ms" mean the same.
bool sameMeaning(const ck_option& row, const std::optional<OptionValue>& a,
                 const std::optional<OptionValue>& b) {
  if (!a || !b) return !a && !b;
  if (isNumber(row)) return a->number == b->number;
  return row.type == CK_TYPE_LIST ? a->items == b->items : a->text == b->text;
}

// Returns the value of `row`. Null `options` stand for an absent section, which has the defaults.
std::optional<OptionValue> optionIn(const CheckedOptions* options, const ck_option& row) {
  if (options == nullptr)
    return row.fallback != nullptr ? std::optional(parseOption(row, row.fallback, {})) : std::nullopt;
  const auto isRow = [&row](const ck_option& other) { return std::string_view(other.name) == row.name; };
  const bool known = std::any_of(options->rows().begin(), options->rows().end(), isRow);
  return known && options->has(row.name) ? std::optional(options->value(row.name)) : std::nullopt;
}

class Comparison {
 public:
  facade::ReloadView changed;

  // `before` or `after` is null if the section is absent there.
  template <class Way>
  void compare(const std::string& section, const OptionRows& rows, const CheckedOptions* before,
               const CheckedOptions* after, const Way& takenBy) {
    for (const ck_option& row : rows) {
      const auto old = optionIn(before, row), now = optionIn(after, row);
      const TakenBy way = takenBy(row);
      if (way == TakenBy::Cluster || sameMeaning(row, old, now)) continue;
      auto& key = (way == TakenBy::Reload ? changed.taken : changed.restart).emplace_back();
      key.key = section + "." + row.name;
      const std::string kind = section.substr(0, section.find('.'));
      const auto oldText = visibleValue(kind, row, old ? old->text : ""),
                 newText = visibleValue(kind, row, now ? now->text : "");
      key.secret = !oldText || !newText;
      if (key.secret) continue;
      if (before != nullptr && old) key.before = oldText;
      if (after != nullptr && now) key.after = newText;
    }
  }

  // The secrets in the file may have changed although its path has not.
  void noteSecrets(const Settings& running, const Settings& fresh) {
    constexpr const char* name = "cluster.secret_file";
    const auto isNamed = [](const facade::ReloadView::Key& key) { return key.key == name; };
    if (running.cluster.secrets == fresh.cluster.secrets ||
        std::any_of(changed.taken.begin(), changed.taken.end(), isNamed))
      return;
    auto& key = changed.taken.emplace_back();
    key.key = name;
    key.secret = true;
  }
};

std::vector<std::string> namesOf(const std::string& kind, const Settings& running, const Settings& fresh) {
  std::vector<std::string> names;
  for (const Settings* settings : {&running, &fresh})
    for (const ConfigSection& section : settings->sections)
      if (section.kind == kind && std::find(names.begin(), names.end(), section.instance) == names.end())
        names.push_back(section.instance);
  return names;
}

// Takes the values of `running` for what only a restart changes.
ConfigSection merged(const SectionSchema& schema, const ConfigSection& running, const ConfigSection& fresh) {
  if (schema.owner == SectionOwner::Plugin) return running;
  ConfigSection out = fresh;
  for (const ck_option& row : schema.rows) {
    if (schema.takenBy(row) == TakenBy::Reload) continue;
    out.values.erase(row.name);
    const auto kept = running.values.find(row.name);
    if (kept != running.values.end()) out.values.insert(*kept);
  }
  return out;
}

}  // namespace

facade::ReloadView changedKeys(const Settings& running, const ChosenPlugins& plugins,
                               const Configuration& fresh) {
  Comparison comparison;
  const auto optionsOf = [](const Settings& settings, const SectionSchema& schema, const std::string& name) {
    const ConfigSection* section = sectionIn(settings, schema.kind, name);
    if (schema.named && section == nullptr) return std::optional<CheckedOptions>();
    return std::optional(coreOptions(settings, schema.named ? *section : unnamedIn(settings, schema.kind)));
  };
  for (const SectionSchema& schema : settingsSchema()) {
    const auto names =
        schema.named ? namesOf(schema.kind, running, fresh.settings) : std::vector{std::string()};
    for (const std::string& name : names) {
      const std::string title = schema.kind + (name.empty() ? "" : "." + name);
      const auto before = optionsOf(running, schema, name), after = optionsOf(fresh.settings, schema, name);
      // A section that is added or removed takes effect as a whole.
      const auto takenBy = [&](const ck_option& row) {
        return before && after ? schema.takenBy(row) : TakenBy::Reload;
      };
      const ChosenPlugin* old = pluginOf(running, plugins, schema.kind, name);
      const ChosenPlugin* now = pluginOf(fresh.settings, fresh.plugins, schema.kind, name);
      comparison.compare(title, coreRowsBeside(schema, old, now), before ? &*before : nullptr,
                         after ? &*after : nullptr, takenBy);
      const ChosenPlugin* known = now != nullptr ? now : old;
      if (known == nullptr) continue;  // The section has no plugin.
      // The options of two different plugins cannot be compared.
      if (old != nullptr && std::string_view(old->component.id) != known->component.id) old = nullptr;
      // A reload creates a sink again with all its options. See also consensus_reload.hpp.
      const TakenBy way = schema.kind == "sink" ? TakenBy::Reload : TakenBy::Restart;
      comparison.compare(title, known->options.rows(), configuredOptionsOf(old, plugins),
                         configuredOptionsOf(now, fresh.plugins), [way](const ck_option&) { return way; });
    }
  }
  comparison.noteSecrets(running, fresh.settings);
  return std::move(comparison.changed);
}

std::vector<facade::ReloadView::Key> changedOptions(const std::string& section, const CheckedOptions& running,
                                                    const CheckedOptions& fresh) {
  Comparison comparison;
  comparison.compare(section, running.rows(), &running, &fresh,
                     [](const ck_option&) { return TakenBy::Reload; });
  return std::move(comparison.changed.taken);
}

Settings settingsAfterReload(const Settings& running, const Settings& fresh) {
  std::vector<ConfigSection> sections;
  for (const SectionSchema& schema : settingsSchema()) {
    if (!schema.named) {
      sections.push_back(merged(schema, unnamedIn(running, schema.kind), unnamedIn(fresh, schema.kind)));
      for (const ConfigSection& section : running.sections)
        if (section.kind == schema.kind && !section.instance.empty()) sections.push_back(section);
      continue;
    }
    for (const ConfigSection& section : fresh.sections) {
      if (section.kind != schema.kind) continue;
      const ConfigSection* before = sectionIn(running, section.kind, section.instance);
      sections.push_back(before != nullptr ? merged(schema, *before, section) : section);
    }
  }
  return readSettings(sections, running.folders);
}

}  // namespace clusterkit
