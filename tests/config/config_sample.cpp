#include "config/config_sample.hpp"

#include <algorithm>

#include "config/settings_schema.hpp"
#include "host/loader/plugin_help.hpp"

namespace clusterkit {
namespace {

// What a single node on this machine would set; everything else shows its default.
std::string givenValue(const std::string& kind, const std::string& key) {
  if (kind == "node" && key == "id") return "node-1";
  if (kind == "http" && key == "listen") return "127.0.0.1:8080";
  if (kind == "sink" && key == "plugin") return "script";
  if (kind == "service" && key == "address") return ":7000";
  if (kind == "check" && key == "service") return "example";
  if (kind == "check" && key == "check") return "tcp";
  return "";
}

// No comment of XML may hold two dashes.
constexpr std::string_view helpInIni = "clusterkitd --plugin-help";
constexpr std::string_view helpInXml = "the option plugin-help of clusterkitd, with";

std::string nameOf(TakenBy way) {
  switch (way) {
    case TakenBy::Reload: return "reload";
    case TakenBy::Restart: return "restart";
    case TakenBy::Cluster: return "cluster";
  }
  return "restart";
}

SectionSample sampleOf(const SectionSchema& schema, std::string_view pluginHelp) {
  SectionSample sample;
  sample.kind = schema.kind;
  sample.instance = schema.named ? "example" : "";
  sample.about = schema.about;
  if (schema.owner != SectionOwner::Core)
    sample.about += " For the plugin's own keys, see " + std::string(pluginHelp) + " " + schema.kind + "." +
                    (schema.kind == "sink" ? "script" : "<id>");
  sample.rows = schema.rows;
  sample.required = [kind = schema.kind](const std::string& key) { return givenValue(kind, key); };
  sample.takenBy = [&schema](const ck_option& row) { return nameOf(schema.takenBy(row)); };
  // A sink or a service is only there if somebody wants one.
  sample.style = schema.named ? SampleStyle::AllCommented : SampleStyle::RequiredActive;
  return sample;
}

// Most keys of [check.NAME] are those of [service.NAME], so the reference only names them.
std::string checkTable(const SectionSchema& schema) {
  SectionSample sample = sampleOf(schema, helpInIni);
  const auto& ofService = findSection("service")->rows;
  sample.rows.clear();
  std::string shared;
  for (const ck_option& row : schema.rows) {
    const bool isShared = std::ranges::any_of(ofService, [&](const ck_option& other) {
      return std::string_view(other.name) == row.name && std::string_view(other.help) == row.help;
    });
    if (isShared)
      shared += (shared.empty() ? "`" : ", `") + std::string(row.name) + "`";
    else
      sample.rows.push_back(row);
  }
  return markdownTable(sample) + "\nThese keys are as in [`[service.NAME]`](#servicename): " + shared + ".\n";
}

}  // namespace

std::string sampleIni() {
  std::string out =
      "; Every key of clusterkitd with its default. A line that starts with ; is a comment; remove the ; to "
      "set the key.\n"
      "; Each key can also be set by an environment variable (CLUSTERKIT_NODE_ID for id in [node]) or with\n"
      "; --set node.id=node-1. Precedence: command line, environment, this file, default.\n"
      "; ${env:NAME} in a value is expanded. Relative paths start at the directory of this file.\n"
      "; A number, path, address or keyword may be followed by a space and a comment. Free text, secrets "
      "and\n"
      "; command arguments are taken literally, including ; # and quotes.\n";
  for (const auto& schema : settingsSchema()) out += "\n" + iniSample(sampleOf(schema, helpInIni));
  return out;
}

std::string sampleXml() {
  std::string out =
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
      "<!-- Every key of clusterkitd with its default. Keys in comments are not set. The rules are those of\n"
      "     clusterkit.ini, which says more. -->\n"
      "<clusterkit>\n";
  for (const auto& schema : settingsSchema()) out += xmlSample(sampleOf(schema, helpInXml)) + "\n";
  out.pop_back();
  return out + "</clusterkit>\n";
}

std::string referencePage() {
  std::string out =
      "# Configuration reference\n\n"
      "This page lists every key of `clusterkitd` and the [options of its plugins](#plugin-options).\n"
      "[Configure](../operate/configure.md) explains files, variables and flags.\n\n"
      "The column *Change* says how a new value takes effect:\n\n"
      "* `reload`: with [`clusterkit reload`](../operate/configure.md#reload), while the node runs.\n"
      "* `restart`: when the node restarts.\n"
      "* `cluster`: only in a new cluster. A running cluster keeps\n"
      "  [its own settings](../operate/manage.md#cluster-settings).\n";
  for (const auto& schema : settingsSchema()) {
    if (schema.rows.empty()) continue;
    out += "\n" + (schema.kind == "check" ? checkTable(schema) : markdownTable(sampleOf(schema, helpInIni)));
  }
  return out;
}

}  // namespace clusterkit
