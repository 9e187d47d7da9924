// What people type who know consul or etcdctl, or who guess. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::cli {

struct Alias {
  std::string_view typed;  // one word or more
  std::string_view ours;   // the name of a command
};

// These run our command.
std::span<const Alias> otherNames();
// These are refused with the name of ours: it takes other arguments, or does something that has to be meant.
std::span<const Alias> relatedNames();

// How many of the first words are `name`; 0: they are not.
std::size_t wordsNaming(std::string_view name, const std::vector<std::string>& words);

// With our name for another one, and our flags for foreign ones. Words that name a command of ours as they are stay.
std::vector<std::string> inOurWords(std::vector<std::string> words);
// For words that name no command: what to do instead. Empty: they are no known habit.
std::string adviceFor(const std::vector<std::string>& words);

}  // namespace clusterkit::cli
