// What a rule is given: the plugin, its options, a folder, a loop and dice.
#pragma once

#include <clusterkit/plugin.h>

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cli/kit/harness/loop.hpp"
#include "cli/kit/harness/random.hpp"
#include "host/loader/plugin_catalog.hpp"
#include "options/options.hpp"

namespace clusterkit::kit {

inline constexpr int kMaxTrialNodes = 4;

// One --set.
struct Setting {
  std::string key, value;
  int node = 0;  // 0: every node
};

// What the user has said about the run.
struct Conditions {
  std::vector<Setting> settings, wrongKey;
  std::uint64_t seed = 1;
  Duration timeLimit = std::chrono::minutes(2);  // of one rule
  bool lenient = false;                          // demand only what the headers of the first releases state
};

// One component of a file that is not loaded yet.
struct Subject {
  PluginFile file;
  std::vector<std::uint8_t> bytes;
  ComponentNote note;
};

class Trial {
 public:
  Trial(const Subject& subject, const Conditions& conditions, std::filesystem::path folder, int rule);

  const Subject& subject() const { return subject_; }
  const Conditions& conditions() const { return conditions_; }
  bool has(std::uint32_t componentFlag) const { return (subject_.note.flags & componentFlag) != 0; }
  Random& random() { return random_; }

  // These two begin at their first use, so a rule may fork before it.
  const ck_component& component();
  Loop& loop();
  // Loads the file once more under another name, as a node does for a reload.
  const ck_component& loadCopy();

  std::filesystem::path newFolder();
  // A trial at its beginning, with the same seed and a loop of its own.
  Trial again() { return {subject_, conditions_, newFolder(), 0}; }

  // Whether an option has "{name}", and what stands for it from now on.
  bool mentions(std::string_view name) const;
  void define(const std::string& name, std::string value) { placeholders_[name] = std::move(value); }
  // The user's options for one node, then `more`. Throws ConfigError.
  CheckedOptions options(int node, const std::filesystem::path& dataFolder, const std::vector<Setting>& more);

 private:
  const ck_component& load(const PluginFile& file) const;

  const Subject& subject_;
  const Conditions& conditions_;
  const std::filesystem::path folder_;
  Random random_;
  const ck_component* component_ = nullptr;
  std::unique_ptr<Loop> loop_;
  std::map<std::string, std::string> placeholders_;
  int folders_ = 0;
};

}  // namespace clusterkit::kit
