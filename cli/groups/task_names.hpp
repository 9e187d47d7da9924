// Parses the task names that an operator gives. Both functions throw UsageError for an invalid name.
#pragma once

#include <iosfwd>
#include <set>
#include <string>
#include <vector>

namespace clusterkit::cli {

using TaskNames = std::set<std::string>;

// A word may contain several names, separated by commas. Spaces around a name are ignored.
TaskNames tasksOfWords(const std::vector<std::string>& words);

// Reads one name per line, in UTF-8 or UTF-16, with any line endings. Empty lines and spaces around a name
// are ignored. The path "-" means `standardInput`. A file without any name is refused, because the program
// that should write it may have failed. Throws std::system_error if the file cannot be read.
TaskNames tasksOfFile(const std::string& path, std::istream& standardInput);

}  // namespace clusterkit::cli
