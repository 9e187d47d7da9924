// [sink.NAME]: the keys of the host, beside those of the plugin.
#pragma once

#include <cstdint>
#include <string>

#include "config/sections/section_schema.hpp"
#include "events/sink_rules.hpp"

namespace clusterkit {

enum class SinkIsolation { Inline, Process };

struct SinkSettings {
  std::string plugin;  // id
  SinkRules rules;
  SinkIsolation isolation = SinkIsolation::Inline;
  std::uint64_t isolationMemory = 0, isolationFiles = 0;  // limits of its process; 0: none
  ConfigSection section;                                  // raw, for the plugin's own options
};

SectionSchema sinkSection();
SinkSettings readSink(const CheckedOptions& options, const ConfigSection& section);

}  // namespace clusterkit
