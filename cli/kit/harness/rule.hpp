// A rule, and what each kind of plugin gives to the rules that all kinds share.
#pragma once

#include <cstdint>
#include <memory>
#include <span>

#include "cli/kit/harness/instance.hpp"
#include "cli/kit/harness/trial.hpp"

namespace clusterkit::kit {

// Later: the headers of the first releases did not state it, and --lenient skips it.
enum class Stated : std::uint8_t { Always, Later };

struct Rule {
  int number;  // numbers and names never change, and are never used again
  const char* name;
  const char* demand;  // one sentence, as --list prints it
  void (*run)(Trial& trial);
  Stated stated = Stated::Always;
};

// A started plugin in ordinary use. Destruction stops and destroys it.
class PluginSession {
 public:
  virtual ~PluginSession() = default;
  virtual void work() = 0;       // a little of all that the kind does, to its end
  virtual void beginWork() = 0;  // leaves calls under way
  virtual void stop() = 0;
};

struct Kind {
  const char* role;  // "store"
  std::span<const Rule> rules;
  // Fails unless the instance offers the whole table of its kind, and whole extensions.
  void (*checkTables)(const Instance& instance);
  // `number` is 1, or 2 for a life beside another one.
  std::unique_ptr<PluginSession> (*begin)(Trial& trial, const ck_component& component, int number);
  // What the options may name, for an instance without a life. Null: nothing.
  std::shared_ptr<void> (*surroundings)(Trial& trial) = nullptr;
};

}  // namespace clusterkit::kit
