// The section [health].
#pragma once

#include <cstdint>

#include "config/sections/section_schema.hpp"

namespace clusterkit {

struct HealthSettings {
  bool enabled = true;
  Duration interval{}, timeout{};
  std::uint32_t threshold = 0;
};

SectionSchema healthSection();
HealthSettings readHealth(const CheckedOptions& options);

}  // namespace clusterkit
