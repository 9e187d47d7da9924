// The words and flags behind the name of a command, read by what the command declares. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::cli {

// Wrong words on the command line; exit code 2.
class UsageError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Which arguments are flags, and which are words, when a line is read literally. A line that does not fit then is read freely: flags
// count anywhere, also as "--flag=value" and "-flag", and all behind "--" is words.
enum class Words : std::uint8_t {
  Any,      // a declared flag counts anywhere; all else is a word, unless it is a misspelled flag
  First,    // as Any, but the first argument is always a word
  Keys,     // as First, and a flag counts only at the end, with its value
  OneKey,   // as Any, but an argument that stands alone is always a word
  NoFlags,  // as Any, but no word begins with "--"
  Names,  // as NoFlags; empty words before the first name are skipped, and errors say what is missing or too much
  Literal,  // A declared flag applies anywhere, and all else is a word. The line is never read freely.
};

// A syntax is what follows a command's name, such as "KEY [VALUE] [--cas VERSION]"; README.md has its rules.
// The help text has "[OPTION...]" in the place of its braces.
std::string helpOf(std::string_view syntax);

class Arguments {
 public:
  struct Given {
    std::string flag, value;  // a word has no flag
  };

  // Throws UsageError, as refuse() does. With an empty `name`, errors have no usage line.
  Arguments(std::string_view name, std::string_view syntax, Words kind,
            const std::vector<std::string>& typed);

  // Whether --help or -h stands before any "--", and is not the value of a flag.
  static bool wantHelp(std::string_view syntax, const std::vector<std::string>& typed);
  static std::vector<std::string> flagsOf(std::string_view syntax);  // "--ttl TIME", in their order

  const std::vector<std::string>& words() const { return words_; }
  const std::string& word(std::size_t at) const { return words_.at(at); }
  std::string word(std::size_t at, const char* fallback) const {
    return at < words_.size() ? words_[at] : fallback;
  }
  bool has(std::string_view flag) const { return !values(flag).empty(); }
  std::optional<std::string> value(const std::string& flag) const;  // refuses a flag that is there twice
  std::vector<std::string> values(std::string_view flag) const;
  const std::vector<Given>& inOrder() const { return given_; }

  // Throws UsageError with the problem and the usage line.
  [[noreturn]] void refuse(const std::string& problem = "") const;

 private:
  struct Declared;
  bool readLiterally(const Declared& declared, Words kind,
                     const std::vector<std::string>& typed);  // false: it does not fit
  void readFreely(const Declared& declared, Words kind, const std::vector<std::string>& typed);
  // Returns how many of the arguments from `next` on it has taken as its value.
  std::size_t takeFlag(const Declared& declared, const std::string& flag,
                       const std::vector<std::string>& typed, std::size_t next);
  void takeWord(Words kind, const std::string& word);

  std::string usage_;
  std::vector<std::string> words_;
  std::vector<Given> given_;
};

// "; did you mean plan?", or empty.
std::string didYouMean(const std::string& word, const std::vector<std::string>& allowed);

}  // namespace clusterkit::cli
