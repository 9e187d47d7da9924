// All sections of the configuration; sections/ has the keys of each.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "config/sections/section_schema.hpp"

namespace clusterkit {

// In the order of the sample.
const std::vector<SectionSchema>& settingsSchema();

// Null for a kind that does not exist.
const SectionSchema* findSection(std::string_view kind);

std::vector<std::string> sectionKinds();
std::vector<std::string> keysOf(const SectionSchema& schema);

}  // namespace clusterkit
