#include "host/loader/plugin_list.hpp"

#include <clusterkit/plugin.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/json_text.hpp"
#include "base/text.hpp"
#include "host/loader/plugin_kinds.hpp"

namespace clusterkit {
namespace {

const std::string kHostAbi = std::to_string(CK_ABI_MAJOR) + "." + std::to_string(CK_ABI_MINOR);

std::vector<std::string> flagNames(std::uint32_t flags) {
  static constexpr std::array<std::pair<std::uint32_t, const char*>, 5> names{
      {{CK_COMPONENT_DETERMINISTIC, "deterministic"},
       {CK_COMPONENT_SINGLETON, "singleton"},
       {CK_COMPONENT_NEEDS_STORE, "needs-store"},
       {CK_COMPONENT_NEEDS_TRANSPORT, "needs-transport"},
       {CK_COMPONENT_CONCURRENT, "concurrent"}}};
  std::vector<std::string> out;
  for (const auto& [bit, name] : names)
    if ((flags & bit) != 0) out.emplace_back(name);
  return out;
}

std::string builtAbi(const LibraryNote& library) {
  return std::to_string(library.abiMajor) + "." + std::to_string(library.abiMinor);
}

using Row = std::array<std::string, 5>;

std::string table(const std::vector<Row>& rows) {
  std::array<std::size_t, 5> widths{};
  for (const Row& row : rows)
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  std::string out;
  for (const Row& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i)
      line += row[i] + std::string(widths[i] - row[i].size() + 2, ' ');
    out += std::string(line, 0, line.find_last_not_of(' ') + 1) + "\n";
  }
  return out;
}

void writeComponent(JsonText& json, const ComponentNote& component) {
  json.beginObject().field("kind", component.kind).field("id", component.id);
  json.field("version", component.version).field("summary", component.summary);
  json.flag("known", !roleOf(component.kind).empty()).key("flags").beginArray();
  for (const auto& flag : flagNames(component.flags)) json.string(flag);
  json.endArray().endObject();
}

void writeFile(JsonText& json, const PluginFile& file) {
  json.beginObject().field("file", oneLine(file.path.string())).field("size", file.size);
  if (!file.sha256.empty()) json.field("sha256", file.sha256);
  json.field("state", file.ok() ? "ok" : "refused");
  if (!file.ok()) json.field("reason", file.refusal);
  if (file.notes) {
    const LibraryNote& library = file.notes->library;
    json.field("abi", builtAbi(library));
    json.field("need", std::to_string(library.abiMajor) + "." + std::to_string(library.needMinor));
    json.field("library", library.library).field("version", library.version).key("components").beginArray();
    for (const ComponentNote& component : file.notes->components) writeComponent(json, component);
    json.endArray();
  }
  json.endObject();
}

}  // namespace

std::string listPluginsText(const PluginCatalog& catalog) {
  std::vector<Row> rows{{"PLUGIN", "VERSION", "ABI", "FILE", "SUMMARY"}};
  std::string refused;
  for (const PluginFile& file : catalog.files()) {
    if (!file.ok()) {
      refused += "refused  " + oneLine(file.path.string()) + "  " + file.refusal + "\n";
      continue;
    }
    for (const ComponentNote& c : file.notes->components) {
      const auto role = roleOf(c.kind);
      const std::string plugin =
          role.empty() ? c.kind + " " + c.id + " (unknown kind)" : std::string(role) + "." + c.id;
      rows.push_back({oneLine(plugin), oneLine(c.version), builtAbi(file.notes->library),
                      oneLine(file.path.string()), oneLine(c.summary)});
    }
  }
  std::string places;
  for (const auto& place : catalog.places()) places += "looked in  " + place + "\n";
  return table(rows) + refused + places + "host ABI  " + kHostAbi + "\n";
}

std::string listPluginsJson(const PluginCatalog& catalog) {
  JsonText json;
  json.beginObject().field("host_abi", kHostAbi).key("places").beginArray();
  for (const auto& place : catalog.places()) json.string(place);
  json.endArray().key("plugins").beginArray();
  for (const PluginFile& file : catalog.files()) writeFile(json, file);
  return json.endArray().endObject().take() + "\n";
}

}  // namespace clusterkit
