// The names of tasks, as an operator gives them. All throw UsageError for a name that no task may have.
#pragma once

#include <iosfwd>
#include <set>
#include <string>
#include <vector>

namespace clusterkit::cli {

using TaskNames = std::set<std::string>;

// A word may have several names, with commas between them. Blanks around a name do not count.
TaskNames tasksOfWords(const std::vector<std::string>& words);

// One name a line, in UTF-8 or UTF-16, with any line ends. Empty lines, and blanks around a name, do not count.
// The path "-" is `standardInput`. A file without a name is refused: the program that should write it may have failed.
// Throws std::system_error for a file that cannot be read.
TaskNames tasksOfFile(const std::string& path, std::istream& standardInput);

}  // namespace clusterkit::cli
