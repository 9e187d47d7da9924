// Other names of commands: those of consul and etcdctl, and common guesses. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::cli {

struct Alias {
  std::string_view typed;  // One or more words.
  std::string_view ours;   // The name of our command.
};

// Returns the aliases that run our command.
std::span<const Alias> otherNames();

// Returns the number of words in `name` if `words` begins with them, and otherwise 0.
std::size_t wordsNaming(std::string_view name, const std::vector<std::string>& words);

// Replaces an alias by our command's name, and foreign flags by ours. Our own command names stay as they are.
std::vector<std::string> inOurWords(std::vector<std::string> words);
// Returns advice for words that name no command, or "" if they are not a known name.
std::string adviceFor(const std::vector<std::string>& words);

}  // namespace clusterkit::cli
