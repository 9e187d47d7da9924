// What is meant by the text of a value: quotes around it and a comment behind it belong to it or not, depending
// on the key. [ctl]
//
// | key                                              | quotes around it | comment behind it                      |
// | number, duration, choice, …, and withoutBlanks() | removed          | removed                                |
// | path                                             | removed          | removed, or refused where in doubt     |
// | secret, other strings and lists                  | part of the text | part of the text                       |
#pragma once

#include <clusterkit/plugin.h>

#include <cstdint>
#include <filesystem>
#include <string>

#include "options/section.hpp"

namespace clusterkit {

// A string whose values never hold a blank, or a list of such, as names and addresses are. Rows of plugins cannot say
// so: the flag is the host's own.
constexpr std::uint32_t kOptionWithoutBlanks = 1u << 31;
constexpr ck_option withoutBlanks(ck_option row) {
  row.flags |= kOptionWithoutBlanks;
  return row;
}

// Throws std::invalid_argument with "what is wrong; allowed: what is allowed".
std::string meantText(const ck_option& row, const ConfigValue& value,
                      const std::filesystem::path& baseFolder);

// Of a path. Looks whether there is a file or folder with the text as it is written for its name: version 0.1.0
// has made such data folders, and their data must be found again.
std::string meantPath(const ConfigValue& value, const std::filesystem::path& baseFolder);

// Whether quotes or a comment stay in a text that may not have been meant with them.
bool keepsDecoration(const ck_option& row, const ConfigValue& value);

}  // namespace clusterkit
