// The host's keys in a section [sink.NAME]. The section also holds the keys of the sink's plugin.
#pragma once

#include <cstdint>
#include <string>

#include "config/sections/section_schema.hpp"
#include "events/sink_rules.hpp"

namespace clusterkit {

enum class SinkIsolation { Inline, Process };

struct SinkSettings {
  // This is the plugin's id.
  std::string plugin;
  SinkRules rules;
  SinkIsolation isolation = SinkIsolation::Inline;
  // These limit the process of an isolated sink. 0 means no limit.
  std::uint64_t isolationMemory = 0, isolationFiles = 0;
  // The plugin's own options are read from this raw section.
  ConfigSection section;
};

SectionSchema sinkSection();
// Returns whether a plugin has its own option named `subjects`. The key then belongs to the plugin, and may
// be a secret.
bool pluginOwnsSubjects(const OptionRows& pluginRows);
SinkSettings readSink(const CheckedOptions& options, const ConfigSection& section);
// Returns `sink.rules` narrowed by the key `subjects`. readSink() leaves that key alone, because a plugin may
// have an option of the same name. Throws ConfigError.
SinkRules rulesWithSubjects(const SinkSettings& sink);
// Throws ConfigError if several sinks have the copy hook.
void checkCopyHooks(const std::vector<SinkSettings>& sinks);

}  // namespace clusterkit
