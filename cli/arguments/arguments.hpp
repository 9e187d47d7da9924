// Parses the words and flags after a command's name, according to the command's syntax. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::cli {

// An invalid command line. The program exits with code 2.
class UsageError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// A word resembles a flag of the command, and the message suggests that flag.
class MisspelledFlag : public UsageError {
 public:
  using UsageError::UsageError;
};

// Says what a command's words are. With every kind, flags apply anywhere before "--", also as "--flag=value"
// and "-flag", and everything after "--" is a word.
enum class Words : std::uint8_t {
  Any,
  Names,     // Leading empty words are skipped, and errors say what is missing or extra.
  KeyValue,  // An absent last word is read from elsewhere, so a value that is taken for a flag must not pass.
};

// Returns the syntax for the help text, with "[OPTION...]" in place of the part in braces. A syntax is what
// follows a command's name, such as "KEY [VALUE] [--cas VERSION]"; cli/README.md has its rules.
std::string helpOf(std::string_view syntax);

// Returns whether the word is --help, -h, or consul's -help.
bool isHelp(std::string_view word);

struct HelpRequest {
  std::string word;
  std::string flag = {};  // It is set if the word is in the place of this flag's value.
};

// Arguments holds the parsed words and flags of one command. Flag names include their dashes.
class Arguments {
 public:
  struct Given {
    std::string flag, value;  // For a word, `flag` is empty. After the "--" of a syntax, it is "--".
  };

  // Parses `typed`. Throws UsageError, as refuse() does, if it does not fit the syntax. With an empty `name`,
  // errors have no usage line.
  Arguments(std::string_view name, std::string_view syntax, Words kind,
            const std::vector<std::string>& typed);

  // Returns the first word before any "--" that asks for help, even in the place of a key or a flag's value.
  static std::optional<HelpRequest> findHelp(std::string_view syntax, const std::vector<std::string>& typed);
  // Returns the declared flags in their order, each in a form such as "--ttl TIME".
  static std::vector<std::string> flagsOf(std::string_view syntax);

  const std::vector<std::string>& words() const { return words_; }
  const std::string& word(std::size_t at) const { return words_.at(at); }
  std::string word(std::size_t at, const char* fallback) const {
    return at < words_.size() ? words_[at] : fallback;
  }
  bool has(std::string_view flag) const { return !values(flag).empty(); }
  // Returns the flag's value, which is empty for a flag without one, or nothing if the flag is absent. Throws
  // UsageError if the flag is given twice.
  std::optional<std::string> value(const std::string& flag) const;
  std::vector<std::string> values(std::string_view flag) const;
  // Returns all words and flags in the order in which they were typed.
  const std::vector<Given>& inOrder() const { return given_; }

  // Throws UsageError if a command of the kind KeyValue has no value, because `flag` may be meant as that.
  void refuseInPlaceOfValue(const std::string& flag) const;
  // Throws UsageError with the problem and the usage line.
  [[noreturn]] void refuse(const std::string& problem = "") const;

 private:
  struct Declared;
  void read(const Declared& declared, const std::vector<std::string>& typed);
  void refuseIfMisspelled(const Declared& declared, const std::string& word) const;
  // Records the flag, and returns how many arguments from `next` on it has consumed as its value.
  std::size_t takeFlag(const Declared& declared, const std::string& flag,
                       const std::vector<std::string>& typed, std::size_t next);
  void takeWord(const std::string& word);

  Words kind_;
  std::string usage_;
  std::vector<std::string> words_;
  std::vector<Given> given_;
};

// Returns a hint such as "; did you mean plan?", or "" if no allowed word is similar.
std::string didYouMean(const std::string& word, const std::vector<std::string>& allowed);

}  // namespace clusterkit::cli
