#include "cli/local/new_plugin.hpp"

#include <algorithm>
#include <array>
#include <fstream>
#include <stdexcept>

#include "cli/common/commands.hpp"

namespace clusterkit::cli {
namespace {

namespace fs = std::filesystem;

// The name is used for a directory, a CMake target and a plugin.
void checkName(const std::string& kind, const std::string& name) {
  const std::string asked = "new " + kind + " '" + name + "': ";
  const auto allowed = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-'; };
  if (name.empty() || name.size() > 32 || name.starts_with('-') ||
      !std::all_of(name.begin(), name.end(), allowed))
    throw UsageError(asked + "expected a name of 1 to 32 of a-z, 0-9 and -, not - first");
  static constexpr std::array<std::string_view, 7> targets = {"all",     "clean",      "help", "install",
                                                              "package", "preinstall", "test"};
  if (std::find(targets.begin(), targets.end(), name) != targets.end())
    throw UsageError(asked + "CMake keeps that name for itself; choose another");
  static constexpr std::array<std::string_view, 5> shipped = {"sink.script", "sink.webhook", "store.memory",
                                                              "store.rocksdb", "store.sqlite"};
  if (std::find(shipped.begin(), shipped.end(), kind + "." + name) != shipped.end())
    throw UsageError(asked + "a " + kind + " of that name comes with ClusterKit; choose another");
}

std::string renamed(std::string_view text, std::string_view placeholder, const std::string& name) {
  std::string out(text);
  for (std::size_t at = 0; (at = out.find(placeholder, at)) != std::string::npos; at += name.size())
    out.replace(at, placeholder.size(), name);
  return out;
}

void writeProjectHere(const Session& session, std::string_view example, const std::string& name) {
  for (const std::string& file : writePluginProject(pluginTemplate(example), name, "."))
    session.out.line(name + "/" + file);
}

}  // namespace

std::vector<std::string> writePluginProject(const PluginTemplate& project, const std::string& name,
                                            const fs::path& parent) {
  const std::string kind(project.placeholder.substr(0, project.placeholder.find('-')));
  checkName(kind, name);
  const fs::path folder = parent / name;
  if (fs::exists(fs::symlink_status(folder)))
    throw UsageError("new " + kind + " '" + name + "': " + folder.string() + " exists already");
  fs::create_directory(folder);
  std::vector<std::string> written;
  for (const TemplateFile& file : project.files) {
    written.push_back(renamed(file.name, project.placeholder, name));
    const fs::path path = folder / written.back();
    fs::create_directories(path.parent_path());
    std::ofstream out(path, std::ios::binary);
    out << renamed(file.text, project.placeholder, name) << std::flush;
    if (!out) throw std::runtime_error(path.string() + ": cannot be written");
  }
  return written;
}

void newSink(const Session& session, const Arguments& arguments) {
  const bool inC = arguments.value("--c").has_value(), inRust = arguments.value("--rust").has_value();
  if (inC && inRust) throw UsageError("new sink: expected one of --c and --rust");
  writeProjectHere(session, inC ? "sink-file-c" : inRust ? "sink-file-rust" : "sink-file", arguments.word(0));
}

void newStore(const Session& session, const Arguments& arguments) {
  writeProjectHere(session, "store-lmdb", arguments.word(0));
}

}  // namespace clusterkit::cli
