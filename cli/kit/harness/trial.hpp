// The environment in which one rule runs.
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

// The most nodes that a rule runs, and so the highest node number that --set accepts.
inline constexpr int kMaxTrialNodes = 4;

// The ID of the node that a sink may call, and the name of that node's only service.
inline constexpr const char *kTestNodeId = "check", *kTestService = "web";

// One plugin option, as given by --set or --wrong-key.
struct Setting {
  std::string key, value;
  int node = 0;  // The node that gets the option; 0 means every node.
};

// The settings for the whole run.
struct Conditions {
  // The options of --set, and those of --wrong-key.
  std::vector<Setting> settings, wrongKey;
  std::uint64_t seed = 1;
  Duration timeLimit = std::chrono::minutes(2);  // The limit applies to each rule.
  std::string nodeAddress = {};                  // The HOST:PORT of the node that a sink may call.
};

// The component under test, in a plugin file that has been read but not loaded.
struct Subject {
  PluginFile file;
  // The content of the file.
  std::vector<std::uint8_t> bytes;
  ComponentNote note;
};

// Trial gives a rule the plugin, its options, directories, a loop and random numbers. Use it on the rule's
// thread. The Subject and the Conditions must outlive it.
class Trial {
 public:
  // The trial creates its directories below `directory`. Its random numbers depend on the user's seed and on
  // `rule`, the rule's number.
  Trial(const Subject& subject, const Conditions& conditions, std::filesystem::path directory, int rule);

  const Subject& subject() const { return subject_; }
  const Conditions& conditions() const { return conditions_; }
  // Returns whether the component declares this CK_COMPONENT_ flag.
  bool has(std::uint32_t componentFlag) const { return (subject_.note.flags & componentFlag) != 0; }
  Random& random() { return random_; }

  // Returns the component. The first call loads the file, and fails the rule if it cannot. The loop is also
  // created by the first call of loop(), so a rule may fork before it calls either.
  const ck_component& component();
  // Returns the loop. Its time is simulated for a DETERMINISTIC plugin, unless the plugin is a sink.
  Loop& loop();
  // Loads the file again under another path, as a node does for a reload. Fails the rule if it cannot.
  const ck_component& loadCopy();

  // Creates an empty directory, and returns its path.
  std::filesystem::path newDirectory();
  // Returns a new trial with a loop of its own. All trials made this way draw the same random numbers.
  Trial again() { return {subject_, conditions_, newDirectory(), 0}; }

  // Returns whether the value of any --set option contains the placeholder "{name}".
  bool mentions(std::string_view name) const;
  // Makes options() replace the placeholder "{name}" by `value` from now on.
  void define(const std::string& name, std::string value) { placeholders_[name] = std::move(value); }
  // Builds the options of one node: the user's for all nodes, then the user's for this node, then `more`; the
  // last value of a key wins. A required path that is not set becomes a file in `dataDirectory`. A sink
  // also gets the values that a node provides. Throws ConfigError if the result does not fit the plugin's
  // declarations.
  CheckedOptions options(int node, const std::filesystem::path& dataDirectory,
                         const std::vector<Setting>& more);

 private:
  const ck_component& load(const PluginFile& file) const;

  const Subject& subject_;
  const Conditions& conditions_;
  const std::filesystem::path directory_;
  Random random_;
  const ck_component* component_ = nullptr;
  std::unique_ptr<Loop> loop_;
  std::map<std::string, std::string> placeholders_;
  int directories_ = 0;
};

}  // namespace clusterkit::kit
