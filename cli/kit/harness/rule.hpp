// The type of a conformance rule, and what each kind of plugin provides to the rules that all kinds share.
#pragma once

#include <cstdint>
#include <memory>
#include <span>

#include "cli/kit/harness/instance.hpp"
#include "cli/kit/harness/trial.hpp"

namespace clusterkit::kit {

// What a rule needs: only the file, an instance, or an instance that does its work.
enum class Needs : std::uint8_t { File, Instance, Work };

struct Rule {
  int number;  // Numbers and names never change, and are never reused.
  const char* name;
  const char* demand;  // The requirement in one sentence, as --list prints it.
  // Checks the rule in a process of its own. The rule has passed if this function returns.
  void (*run)(Trial& trial);
  Needs needs = Needs::Work;
};

// PluginSession is a started plugin in ordinary use. It lets the shared rules exercise any kind of plugin.
// Its destructor stops and destroys the plugin. Use it on the loop's thread; the Trial must outlive it.
class PluginSession {
 public:
  virtual ~PluginSession() = default;
  virtual void work() = 0;  // Does a little of everything that this kind of plugin does, and waits for it.
  virtual void beginWork() = 0;  // Starts calls, and returns while they are outstanding.
  // Stops the plugin and waits for that, but does not destroy it.
  virtual void stop() = 0;
};

// Describes a kind of plugin: store, transport, consensus or sink.
struct Kind {
  const char* role;  // The kind's name, such as "store".
  // The rules that apply only to this kind.
  std::span<const Rule> rules;
  // Fails the rule unless the instance offers the complete table of its kind, and its extensions are
  // complete.
  void (*checkTables)(const Instance& instance);
  // Starts a session. `number` is 1, or 2 for a session that runs beside another one.
  std::unique_ptr<PluginSession> (*begin)(Trial& trial, const ck_component& component, int number);
  // Sets up what the placeholders in the options name, for an instance that is created without a session. The
  // caller keeps the result while the instance exists. The pointer is null if the kind needs nothing.
  std::shared_ptr<void> (*surroundings)(Trial& trial) = nullptr;
  // This rule runs before those that need work, and can block them; see failAndBlock(). It may be null.
  const Rule* prerequisite = nullptr;
  bool needsNode = false;  // If it is true, the instances get the address of a running node.
};

}  // namespace clusterkit::kit
