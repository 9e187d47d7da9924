#include "cli/kit/harness/trial.hpp"

#include <clusterkit/sink.h>
#include <dlfcn.h>

#include <algorithm>
#include <fstream>
#include <utility>

#include "cli/kit/harness/verdict.hpp"
#include "host/loader/plugin_entry.hpp"
#include "host/loader/plugin_kinds.hpp"
#include "host/loader/private_copy.hpp"

namespace clusterkit::kit {
namespace {

namespace fs = std::filesystem;

std::string expanded(std::string text, const std::map<std::string, std::string>& placeholders) {
  for (const auto& [name, value] : placeholders) {
    const std::string mark = "{" + name + "}";
    for (std::size_t at = text.find(mark); at != std::string::npos; at = text.find(mark, at + value.size()))
      text.replace(at, mark.size(), value);
  }
  return text;
}

}  // namespace

Trial::Trial(const Subject& subject, const Conditions& conditions, fs::path directory, int rule)
    : subject_(subject),
      conditions_(conditions),
      directory_(std::move(directory)),
      random_(Random(conditions.seed).next() + static_cast<std::uint64_t>(rule)) {}

// This bypasses PluginLibraries, which checks permissions: who may write to an author's build directory says
// nothing about the plugin.
const ck_component& Trial::load(const PluginFile& file) const {
  const InCall call("the loading of the file");
  try {
    const fs::path path = installedFile(file, subject_.bytes);
    void* library = ::dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL | RTLD_NODELETE);
    if (library == nullptr) refuse(std::string("cannot be mapped: ") + ::dlerror());
    const auto* entry = static_cast<const ck_entry*>(::dlsym(library, CK_ENTRY_SYMBOL));
    if (entry == nullptr) refuse("does not export " CK_ENTRY_SYMBOL);
    for (const ck_component* one : checkEntry(entry, file.notes.value()))
      if (subject_.note.kind == one->kind && subject_.note.id == one->id) return *one;
    refuse("lacks the component of its note");
  } catch (const PluginRefused& refusal) {
    fail(std::string("the file ") + refusal.what());
  }
}

const ck_component& Trial::component() {
  if (component_ == nullptr) component_ = &load(subject_.file);
  return *component_;
}

const ck_component& Trial::loadCopy() {
  PluginFile copy = subject_.file;
  copy.path = newDirectory() / copy.path.filename();
  fs::copy_file(subject_.file.path, copy.path);
  return load(copy);
}

Loop& Trial::loop() {
  // A sink has a thread and a receiver that run in real time.
  const bool simulated = has(CK_COMPONENT_DETERMINISTIC) && roleOf(subject_.note.kind) != "sink";
  if (!loop_)
    loop_ = std::make_unique<Loop>(simulated ? Loop::Time::Simulated : Loop::Time::Real,
                                   conditions_.timeLimit / 4);
  return *loop_;
}

fs::path Trial::newDirectory() {
  fs::path directory = directory_ / std::to_string(++directories_);
  fs::create_directories(directory);
  return directory;
}

bool Trial::mentions(std::string_view name) const {
  const std::string mark = "{" + std::string(name) + "}";
  return std::ranges::any_of(conditions_.settings,
                             [&](const Setting& one) { return one.value.find(mark) != std::string::npos; });
}

CheckedOptions Trial::options(int node, const fs::path& dataDirectory, const std::vector<Setting>& more) {
  auto placeholders = placeholders_;
  placeholders["node"] = std::to_string(node);
  placeholders.try_emplace("cluster", "none");  // The default is for an instance that is never started.
  placeholders["dir"] = dataDirectory.string();
  const std::string role(roleOf(subject_.note.kind));
  ConfigSection section{role, role == "sink" ? "check" : "", "--set", {}};
  const auto set = [&](const Setting& one) {
    section.values[one.key] = {expanded(one.value, placeholders), "--set"};
  };

  OptionRows rows = optionRows(component());
  for (const ck_option& row : rows)
    if (row.type == CK_TYPE_PATH && (row.flags & CK_OPTION_REQUIRED) != 0)
      set({row.name, std::string("{dir}/") + row.name});
  for (const int wanted : {0, node})
    for (const Setting& one : conditions_.settings)
      if (one.node == wanted) set(one);
  for (const Setting& one : more) set(one);
  CheckedOptions checked(section, std::move(rows),
                         OptionRules{fs::current_path(), dataDirectory.string(), {}});
  if (role == "sink") {
    checked.provide(CK_SINK_NODE_ID, kTestNodeId);
    checked.provide(CK_SINK_NODE_ADDRESS, conditions_.nodeAddress);
    checked.provide(CK_SINK_NODE_LOCAL_ADDRESS, conditions_.nodeAddress);
    checked.provide(CK_SINK_NODE_AUTHORITIES, "");
    checked.provide(CK_SINK_SCOPE, "every");
  }
  return checked;
}

}  // namespace clusterkit::kit
