#include "cli/local/new_plugin.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <fstream>
#include <stdexcept>

#include "cli/common/commands.hpp"
#include "host/loader/plugin_catalog.hpp"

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

std::string pathForShell(const fs::path& path) {
  const auto isPlain = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '/' || c == '.' || c == '-' || c == '_';
  };
  if (std::ranges::all_of(path.native(), isPlain)) return path;
  return "'" + renamed(path.native(), "'", R"('\'')") + "'";
}

enum class BuildTool : std::uint8_t { CMake, Cargo };

// A build directory has the same layout as an installation.
void printSinkSteps(Printer out, const std::string& name, BuildTool tool) {
  const fs::path prefix = builtinPluginFolder().parent_path().parent_path().parent_path();
  const bool cargo = tool == BuildTool::Cargo;
  out.line();
  if (!cargo && !fs::exists(prefix / "lib/cmake/ClusterKit"))
    out.line(
        {"This installation lacks the plugin SDK: install libclusterkit-dev, or the component development.",
         Tone::Warning});
  out.line("To build and test the sink, and run a node that delivers to " + name + "/events.jsonl:");
  out.line("  cd " + name);
  if (cargo) {
    out.line("  cargo build --release");
    out.line("  " + pathForShell(prefix / "bin/clusterkit") +
             " check-plugin target/release/lib*.so --set 'path={file}'");
  } else {
    // The scripts install Ninja, and not make.
    const std::string generator = fs::exists(prefix / "build.ninja") ? " -G Ninja" : "";
    out.line("  cmake -B build" + generator + " -DCMAKE_PREFIX_PATH=" + pathForShell(prefix));
    out.line("  cmake --build build");
    out.line("  ctest --test-dir build --output-on-failure");
  }
  out.line("  " + pathForShell(prefix / "bin/clusterkitd") + " --config " + name + ".ini --plugin-path " +
           (cargo ? "target/release" : "build"));
}

}  // namespace

std::vector<std::string> writePluginProject(const PluginTemplate& project, const std::string& name,
                                            const fs::path& parent) {
  const std::string kind(project.placeholder.substr(0, project.placeholder.find('-')));
  checkName(kind, name);
  const fs::path directory = parent / name;
  if (fs::exists(fs::symlink_status(directory)))
    throw UsageError("new " + kind + " '" + name + "': " + directory.string() + " exists already");
  fs::create_directory(directory);
  std::vector<std::string> written;
  for (const TemplateFile& file : project.files) {
    written.push_back(renamed(file.name, project.placeholder, name));
    const fs::path path = directory / written.back();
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
  // Scripts read the list of files from standard output.
  session.out.flush();
  printSinkSteps(session.forPeople() ? session.out : standardError(), arguments.word(0),
                 inRust ? BuildTool::Cargo : BuildTool::CMake);
}

void newStore(const Session& session, const Arguments& arguments) {
  writeProjectHere(session, "store-lmdb", arguments.word(0));
}

}  // namespace clusterkit::cli
